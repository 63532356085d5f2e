// What is known of the ways between hosts. One host after the other tries its own, for as long as somebody looks.

import { ask, pause, seen } from './daemon.js';
import { names } from './dom.js';

/** The daemon gives an answer again that is younger. */
const RoundMilliseconds = 60_000;

/** What may be lost between two hosts: what the host that tried says of it, whether that was on the way to it, and the words. */
const Losses = [
  { isLost: row => !row.VxlanIn, isIn: true, what: 'Containers’ packets' },
  { isLost: row => row.VxlanOut === false, isIn: false, what: 'Containers’ packets' },
  { isLost: row => !row.DatagramIn, isIn: true, what: 'Gossip datagrams' },
  { isLost: row => row.DatagramOut === false, isIn: false, what: 'Gossip datagrams' },
];

export class Ways {
  /** Of each pair of hosts whose way was tried: { one, other, isEncrypted, lost: [{ what, from, to }] }, as it was the last time. */
  #tried = new Map();

  /** Rises with every try. */
  version = 0;

  get count() {
    return this.#tried.size;
  }

  get broken() {
    return [...this.#tried.values()].filter(way => way.lost.length > 0);
  }

  /** "open", "encrypted" (and open), "broken", or "untried". */
  stateOf(one, other) {
    const way = this.#tried.get(keyOf(one, other));
    return way ? (way.lost.length > 0 ? 'broken' : way.isEncrypted ? 'encrypted' : 'open') : 'untried';
  }

  /** @param hosts gives those that answer the mesh at the moment */
  async survey(hosts, changed) {
    for (;;) {
      const began = performance.now();
      const asked = hosts();
      for (const host of asked) {
        await seen();
        // A host that gives no answer is a problem of its own, and the list of problems has it.
        this.#take(host.Id, await ask(`survey/ways/${host.Id}`).catch(() => []), new Set(hosts().map(other => other.Id)));
        changed();
      }

      // Nobody is known yet when the page opens.
      await pause(Math.max(1_000, asked.length && RoundMilliseconds - (performance.now() - began)));
    }
  }

  /** A sentence for each host that something does not reach. */
  problems(nameOf) {
    const losses = this.broken.flatMap(way => way.lost);
    return [...Map.groupBy(losses, loss => `${loss.what} ${loss.to}`).values()].map(same => ({
      Text: `${same[0].what} from ${names(same.map(loss => nameOf(loss.from)).sort())} do not arrive at ${nameOf(same[0].to)}`,
      Hosts: [nameOf(same[0].to)],
      Command: 'meshnet doctor',
    }));
  }

  /** The ways to hosts that do not answer are nobody's fault but theirs. */
  #take(host, rows, answering) {
    for (const [key, { one, other }] of this.#tried) {
      if (!answering.has(one) || !answering.has(other)) {
        this.#tried.delete(key);
      }
    }

    for (const row of rows.filter(row => answering.has(row.Id))) {
      const lost = row.Stream
        ? Losses.filter(loss => loss.isLost(row)).map(({ isIn, what }) => ({ what, from: isIn ? row.Id : host, to: isIn ? host : row.Id }))
        : [{ what: 'Connections', from: host, to: row.Id }];
      this.#tried.set(keyOf(host, row.Id), { one: host, other: row.Id, isEncrypted: row.Encryption === 'WireGuard', lost });
    }

    this.version++;
  }
}

const keyOf = (one, other) => (one < other ? `${one} ${other}` : `${other} ${one}`);
