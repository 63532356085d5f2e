// What is known of the ways between hosts. One host after the other tries its own, for as long as somebody looks.

import { ask, pause, seen } from './daemon.js';
import { names } from './dom.js';

/** How often a host tries its ways while nothing changes. */
const RoundMilliseconds = 60_000;

/** The daemon gives an answer again that is younger. */
const CacheMilliseconds = 5_000;

/** What may be lost between two hosts: what the host that tried says of it, whether that was on the way to it, and the words. */
const Losses = [
  { isLost: row => !row.VxlanIn, isIn: true, what: 'Containers’ packets' },
  { isLost: row => row.VxlanOut === false, isIn: false, what: 'Containers’ packets' },
  ...['encrypted', 'direct'].flatMap(kind => [
    { isLost: row => row.BlockedIn.includes(kind), isIn: true, what: `Packets of ${kind} networks` },
    { isLost: row => row.BlockedOut.includes(kind), isIn: false, what: `Packets of ${kind} networks` },
  ]),
  { isLost: row => !row.DatagramIn, isIn: true, what: 'Gossip datagrams' },
  { isLost: row => row.DatagramOut === false, isIn: false, what: 'Gossip datagrams' },
];

export class Ways {
  /** Of each pair of hosts whose way was tried: { one, other, isEncrypted, lost: [{ what, from, to }] }, as it was the last time. */
  #tried = new Map();

  /** The same of the ways that this host's daemon knows to be down. That is newer than any try. */
  #down = new Map();

  /** By host: when it last tried its ways. */
  #triedAt = new Map();

  /** The hosts whose ways may have changed since. */
  #doubted = new Set();

  /** What last stood for the state of each host's ways. */
  #signs = new Map();

  /** The host that serves the page. */
  #self;

  /** Rises with every try. */
  version = 0;

  get count() {
    return new Set([...this.#tried.keys(), ...this.#down.keys()]).size;
  }

  get broken() {
    return [...new Map([...this.#tried, ...this.#down]).values()].filter(way => way.lost.length > 0);
  }

  /** @param nodes as /meshnet/nodes lists them, and `meshnet node ls` shows them */
  follow(nodes) {
    const self = nodes.find(node => node.Self)?.Id;
    this.#self = self;
    const peers = nodes.filter(node => self && !node.Self && node.Status === 'alive');
    this.#down = new Map(peers.filter(peer => peer.Path === 'none').map(({ Id }) =>
      [keyOf(self, Id), { one: self, other: Id, lost: [{ what: 'Containers’ packets', from: self, to: Id }] }]));
    this.#doubtIfChanged(self, 'paths', peers.map(peer => [peer.Id, peer.Path, peer.Relay, peer.Encryption]));
  }

  /** A host whose problems have changed may have lost or regained a way. */
  followProblems(problems, nodes) {
    for (const { Id, Name } of nodes) {
      const own = problems.filter(problem => problem.Hosts.includes(Name));
      const signs = own.map(({ Code, Text }) => (Code.endsWith('-blocked') ? Text : Code));
      this.#doubtIfChanged(Id, 'problems', signs.sort());
    }
  }

  /** "open", "encrypted" (and open), "broken", or "untried". */
  stateOf(one, other) {
    const way = this.#down.get(keyOf(one, other)) ?? this.#tried.get(keyOf(one, other));
    return way ? (way.lost.length > 0 ? 'broken' : way.isEncrypted ? 'encrypted' : 'open') : 'untried';
  }

  /** @param hosts gives those that answer the mesh at the moment */
  async survey(hosts, changed) {
    for (;;) {
      await seen();
      const host = this.#next(hosts());
      if (!host) {
        await pause(500);
        continue;
      }

      this.#doubted.delete(host);
      // A host that gives no answer is a problem of its own, and the list of problems has it.
      const rows = await ask(`survey/ways/${host}`).catch(() => []);
      this.#triedAt.set(host, performance.now());
      if (rows.length === 0 && hosts().length > 1) {
        // The fault may be on the way from here, which only this host can try.
        this.#doubted.add(host).add(this.#self);
      }

      this.#take(host, rows, new Set(hosts().map(other => other.Id)));
      if ([...this.#tried.values()].some(way => way.one === host && way.lost.length > 0)) {
        // A short fault may end before any host reports it, and then no report says that it has ended.
        this.#doubted.add(host);
      }

      changed();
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

  /** A doubt counts as most of a round's age, so that doubted hosts go first but cannot keep the others waiting. */
  #next(hosts) {
    const bonus = id => (this.#doubted.has(id) ? RoundMilliseconds - CacheMilliseconds : 0);
    const ageOf = id => performance.now() - (this.#triedAt.get(id) ?? -RoundMilliseconds) + bonus(id);
    return hosts.map(host => host.Id).filter(id => ageOf(id) >= RoundMilliseconds)
      .sort((one, other) => ageOf(other) - ageOf(one))[0];
  }

  #doubtIfChanged(host, subject, state) {
    const [key, sign] = [`${host} ${subject}`, JSON.stringify(state)];
    if (this.#signs.get(key) !== sign) {
      this.#signs.set(key, sign);
      this.#doubted.add(host);
      this.version++;
    }
  }

  /** The ways to hosts that do not answer are nobody's fault but theirs. */
  #take(host, rows, answering) {
    for (const [key, { one, other }] of this.#tried) {
      if (one === host || !answering.has(one) || !answering.has(other)) {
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
