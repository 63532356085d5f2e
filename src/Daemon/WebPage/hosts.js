// The hosts as a picture and as a list, what is wrong first.

import { byId, differs, element, number, plural } from './dom.js';
import { faultOf } from './edges.js';
import { replaceKeepingFocus } from './focus.js';
import { isUp, ring } from './ring.js';
import { Rows } from './rows.js';

export class Hosts {
  #hosts = [];
  #edges = [];
  #chosen = null;
  #lost = new Map();

  /** False while the daemon does not answer, when the list of hosts is only the last one known. */
  isKnown = true;

  /** @param showContainers is told the host whose containers somebody wants to see */
  constructor(ways, showContainers) {
    this.ways = ways;
    this.showContainers = showContainers;
    this.list = new Rows(byId('host-list'), host => this.#row(host), id => this.#choose(id));
  }

  get answering() {
    return this.#hosts.filter(isUp);
  }

  nameOf(id) {
    return this.#hosts.find(host => host.Id === id)?.Name ?? id.slice(0, 8);
  }

  /** @param nodes as /meshnet/nodes lists them */
  show(nodes, edges) {
    this.#edges = edges.map(edge => ({ Name: edge.Name, Hosts: edge.Hosts, State: edge.State, Fault: faultOf(edge) }));
    this.#hosts = nodes.filter(node => node.Status !== 'left' && node.Status !== 'removed')
      .sort((one, other) => one.Name.localeCompare(other.Name, 'en', { numeric: true }));
  }

  draw() {
    const shown = this.#hosts.map(host => ({ ...host, RoundTripMs: path(host) }));
    if (!differs(byId('ring'), [shown, this.#edges, this.#chosen, this.ways.version, this.isKnown])) {
      return;
    }

    this.#lost = new Map(this.#hosts.map(host => [host.Id, 0]));
    for (const { one, other } of this.ways.broken) {
      [one, other].forEach(id => this.#lost.set(id, this.#lost.get(id) + 1));
    }

    this.list.show(this.#hosts.toSorted((one, other) => isUp(one) - isUp(other) || this.#lost.get(other.Id) - this.#lost.get(one.Id)));
    byId('ring').replaceChildren(ring(this.#hosts, this.#edges, this.ways, this.#chosen, id => this.#choose(id)));
    byId('ways').textContent = this.isKnown ? this.#describeWays() : 'The state of the paths is unknown';
    byId('way-legend').hidden = this.answering.length < 2;
    const details = this.#details();
    if (differs(byId('host-details'), details.map(part => part.textContent))) {
      replaceKeepingFocus(byId('host-details'), details);
    }
  }

  #choose(id) {
    this.#chosen = id === this.#chosen ? null : id;
    this.draw();
  }

  #row(host) {
    const lost = this.#lost.get(host.Id);
    const silence = host.Drain === 'shutdown' ? 'shut down' : 'unreachable';
    const absence = host.BeingRemoved ? 'being removed' : silence;
    const marks = [host.Drain && 'drained', lost > 0 && plural(lost, 'broken path')].filter(Boolean).join(', ');
    const state = isUp(host) ? marks || 'reachable' : absence;
    const address = host.Address.replace(/^\[?(.*?)]?:\d+$/, '$1');
    const [shown, route, seen] = this.isKnown ? [state, path(host), lastSeen(host)] : ['unknown', '', ''];
    return {
      key: host.Id,
      cells: [host.Name, shown, address, route, host.Version || 'unknown', seen, number(host.Containers)],
      broken: isUp(host) && lost === 0 ? -1 : 1,
      pressed: host.Id === this.#chosen,
    };
  }

  #describeWays() {
    const hosts = this.answering.length;
    const all = (hosts * (hosts - 1)) / 2;
    const broken = this.ways.broken.length;
    const tried = this.ways.count < all ? `; ${number(this.ways.count)} of ${number(all)} probed so far` : '';
    const down = this.#hosts.length - hosts;
    const between = down > 0 ? ' between the other hosts' : '';
    const open = all === 1 ? `The path${between} is open` : `All ${number(all)} paths${between} are open`;
    return [
      down > 0 ? `${plural(down, 'host is', 'hosts are')} unreachable` : '',
      all === 0 ? '' : broken === 0 && tried === '' ? open : `${plural(broken, 'broken path')}${between}${tried}`,
      ...this.#edges.map(edge => edge.Fault && `Edge ${edge.Name}: ${edge.Fault}`),
    ].filter(Boolean).join('. ');
  }

  #details() {
    const host = this.#hosts.find(known => known.Id === this.#chosen);
    return !host ? [] : [
      element('p', {}, `${host.Name}: MeshNet ${host.Version || 'of an unknown version'}, gossip at ${host.Address}${host.Voter ? ', voter' : ''}`),
      element('button', { type: 'button', click: () => this.showContainers(host.Name) }, 'Show its containers'),
    ];
  }
}

/** From the host that serves this page. */
function path(host) {
  const route = host.Self ? 'this host' : host.Relay ? `relayed by ${host.Relay}` : { lan: 'LAN' }[host.Path] ?? (host.Path || 'unknown');
  const kind = host.Encryption ? `${route}, ${host.Encryption === 'clear' ? 'unencrypted' : host.Encryption}` : route;
  // Whole milliseconds, so that jitter does not redraw the list at every refresh.
  return typeof host.RoundTripMs !== 'number' ? kind : `${kind}, ${host.RoundTripMs < 1 ? '<1' : number(Math.round(host.RoundTripMs))} ms`;
}

function lastSeen(host) {
  const seconds = host.LastSeenSecondsAgo;
  if (isUp(host) || seconds === undefined) {
    return isUp(host) ? 'now' : 'before this daemon started';
  }

  const [length, unit] = [[86_400, 'd'], [3_600, 'h'], [60, 'min']].find(([least]) => seconds >= 2 * least) ?? [1, 's'];
  return `${number(Math.floor(seconds / length))} ${unit} ago`;
}
