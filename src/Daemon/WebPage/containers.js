// All containers of the mesh, a page at a time, and a box that finds any of them.

import { healthOf, isContainer, keyOf } from './attachments.js';
import { both, byId, number, plural } from './dom.js';
import { portsOf } from './ports.js';
import { Rows } from './rows.js';
import { matcherOf, textOf } from './search.js';

const PageSize = 50;
const PortsMost = 8;

export class Containers {
  #containers = [];
  #texts = [];
  #network = '';
  #page = 0;

  /**
   * @param trace takes the containers that are chosen
   * @param leaveNetwork ends the choice of a network
   */
  constructor(trace, leaveNetwork) {
    this.trace = trace;
    this.leaveNetwork = leaveNetwork;
    byId('show-all').addEventListener('click', () => this.find(''));
    this.list = new Rows(byId('container-list'), endpoints => this.#row(endpoints), key => {
      trace.choose(this.#containers.filter(endpoint => keyOf(endpoint) === key));
      this.draw();
    });
    this.filter = byId('filter');
    this.filter.addEventListener('input', () => {
      this.#turn(-Infinity);
      trace.uncover(byId('container-list').firstElementChild, this.filter);
    });
    byId('page-back').addEventListener('click', () => this.#turn(-1));
    byId('page-on').addEventListener('click', () => this.#turn(1));
  }

  /** @param endpoints as /meshnet/endpoints lists them */
  show(endpoints) {
    this.#containers = endpoints;
    this.#texts = endpoints.map(textOf);
    this.draw();
  }

  ofNetwork(network) {
    this.#network = network;
    this.trace.prefer(network);
    byId('containers-title').textContent = network === '' ? 'Containers' : `Containers of ${network}`;
    this.#turn(-Infinity);
  }

  find(text) {
    this.filter.value = text;
    this.leaveNetwork();
    this.#turn(-Infinity);
    this.filter.focus();
  }

  draw() {
    const matchers = this.filter.value.toLowerCase().split(/\s+/).map(matcherOf);
    const matches = new Set(this.#containers.filter((container, index) =>
      matchers.every(isMatch => isMatch(container, this.#texts[index]))));
    const found = [...Map.groupBy(this.#listed(), keyOf).values()].filter(endpoints => endpoints.some(endpoint => matches.has(endpoint)))
      .sort(([one], [other]) => isContainer(other) - isContainer(one));
    const last = Math.max(0, Math.ceil(found.length / PageSize) - 1);
    this.#page = Math.min(this.#page, last);
    const first = this.#page * PageSize;
    const shown = found.slice(first, first + PageSize);
    this.list.show(shown);
    byId('page-range').textContent = describeRange(found, first, shown);
    byId('show-all').hidden = this.#network === '' && this.filter.value === '';
    byId('page-back').disabled = this.#page === 0;
    byId('page-on').disabled = this.#page === last;
  }

  /** The endpoints on the chosen network, or on all. */
  #listed() {
    return this.#containers.filter(container => this.#network === '' || container.Network === this.#network);
  }

  #turn(pages) {
    this.#page = Math.max(0, this.#page + pages);
    this.draw();
  }

  /** One row for a container, with a line for each of its networks. */
  #row(endpoints) {
    const [container] = endpoints;
    const health = healthOf(container);
    const kind = container.IsHost ? ' (host)' : container.IsClient ? ' (client)' : '';
    const lines = describe => endpoints.map(describe).join('\n');
    return {
      key: keyOf(container),
      cells: [
        nameOf(container) + kind,
        lines(one => both(one.Address, one.IPv6Address)),
        container.Node,
        lines(one => one.Network),
        health === 'none' ? '' : health,
        listPorts(portsOf(container)),
      ],
      broken: container.NodeDead || health === 'unhealthy' ? 4 : -1,
      pressed: this.trace.has(container),
    };
  }
}

/** Hosts and clients are listed last, so that they can be traced, but are not counted as containers. */
function describeRange(found, first, shown) {
  const [all, here] = [found, shown].map(rows => rows.filter(([endpoint]) => isContainer(endpoint)).length);
  return [
    here > 0 ? `${number(first + 1)}–${number(first + here)} of ${number(all)}` : '',
    shown.length > here ? plural(shown.length - here, 'host or client address', 'host or client addresses') : '',
  ].filter(Boolean).join(', and ') || 'None';
}

const nameOf = container => container.Name || container.Container.slice(0, 12);

const listPorts = ports => (ports.length > PortsMost
  ? [...ports.slice(0, PortsMost - 1), `and ${number(ports.length - PortsMost + 1)} more`] : ports).join('\n');
