// All containers of the mesh, a page at a time, and a box that finds any of them.

import { both, byId, number } from './dom.js';
import { Rows } from './rows.js';

const PageSize = 50;
const HostDead = 'host dead';

export class Containers {
  #containers = [];
  #texts = [];
  #network = '';
  #page = 0;

  /** @param trace takes the containers that are chosen */
  constructor(trace) {
    this.trace = trace;
    this.list = new Rows(byId('container-list'), container => this.#row(container), id => {
      trace.choose(this.#containers.find(container => container.Id === id));
      this.draw();
    });
    this.filter = byId('filter');
    this.filter.addEventListener('input', () => this.#turn(-Infinity));
    byId('page-back').addEventListener('click', () => this.#turn(-1));
    byId('page-on').addEventListener('click', () => this.#turn(1));
  }

  /** @param endpoints as /meshnet/endpoints lists them */
  show(endpoints) {
    this.#containers = endpoints;
    this.#texts = endpoints.map(container =>
      `${container.Name} ${container.Address} ${container.IPv6Address} ${container.Node} ${container.Network} ${container.NodeDead ? HostDead : container.Health} ${container.Container}`.toLowerCase());
    this.draw();
  }

  ofNetwork(network) {
    this.#network = network;
    byId('containers-title').textContent = network === '' ? 'Containers' : `Containers of ${network}`;
    this.#turn(-Infinity);
  }

  find(text) {
    this.filter.value = text;
    this.#turn(-Infinity);
    this.filter.focus();
  }

  draw() {
    const words = this.filter.value.toLowerCase().split(/\s+/);
    const found = this.#containers.filter((container, index) =>
      (this.#network === '' || container.Network === this.#network) && words.every(word => this.#texts[index].includes(word)));
    const last = Math.max(0, Math.ceil(found.length / PageSize) - 1);
    this.#page = Math.min(this.#page, last);
    const first = this.#page * PageSize;
    const shown = found.slice(first, first + PageSize);
    this.list.show(shown);
    byId('page-range').textContent = found.length === 0 ? 'None' : `${number(first + 1)}–${number(first + shown.length)} of ${number(found.length)}`;
    byId('page-back').disabled = this.#page === 0;
    byId('page-on').disabled = this.#page === last;
  }

  #turn(pages) {
    this.#page = Math.max(0, this.#page + pages);
    this.draw();
  }

  #row(container) {
    const health = container.NodeDead ? HostDead : container.Health;
    return {
      key: container.Id,
      cells: [container.Name || container.Container.slice(0, 12), both(container.Address, container.IPv6Address), container.Node, container.Network, health === 'none' ? '' : health],
      state: container.NodeDead || health === 'unhealthy' ? 'broken' : '',
      pressed: this.trace.has(container),
    };
  }
}
