// All containers of the mesh, a page at a time, and a box that finds any of them. Also the services that they form.

import { both, byId, names, number } from './dom.js';
import { Rows } from './rows.js';

const PageSize = 50;
const HostDead = 'host dead';
const ServicesMost = 100;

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
    this.services = new Rows(byId('service-list'), serviceRow, words => this.find(words));
    this.filter = byId('filter');
    this.filter.addEventListener('input', () => this.#turn(-Infinity));
    byId('page-back').addEventListener('click', () => this.#turn(-1));
    byId('page-on').addEventListener('click', () => this.#turn(1));
  }

  /** @param endpoints as /meshnet/endpoints lists them */
  show(endpoints) {
    this.#containers = endpoints;
    this.#texts = endpoints.map(container =>
      `${container.Name} ${container.Address} ${container.IPv6Address} ${container.Node} ${container.Network} ${healthOf(container)} ${container.Container} ${container.Services.join(' ')}`.toLowerCase());
    this.#showServices();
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
      (this.#network === '' || container.Network === this.#network) && words.every(word => isExactly(container, word) || this.#texts[index].includes(word)));
    const last = Math.max(0, Math.ceil(found.length / PageSize) - 1);
    this.#page = Math.min(this.#page, last);
    const first = this.#page * PageSize;
    const shown = found.slice(first, first + PageSize);
    this.list.show(shown);
    byId('page-range').textContent = found.length === 0 ? 'None' : `${number(first + 1)}–${number(first + shown.length)} of ${number(found.length)}`;
    byId('page-back').disabled = this.#page === 0;
    byId('page-on').disabled = this.#page === last;
  }

  /** Those that lack replicas come first. */
  #showServices() {
    const all = this.#containers.flatMap(container => container.Services.map(name => ({ name, container })));
    const services = [...Map.groupBy(all, ({ name, container }) => `service:${name} network:${container.Network}`)].map(([key, members]) => {
      const replicas = members.map(member => member.container).sort((one, other) => isHealthy(one) - isHealthy(other));
      return { key, name: members[0].name, replicas };
    }).sort((one, other) => isHealthy(one.replicas[0]) - isHealthy(other.replicas[0]) || (one.key < other.key ? -1 : 1));
    this.services.show(services.slice(0, ServicesMost));
    byId('service-note').textContent = services.length === 0 ? 'None. A Compose service, a network alias or the label meshnet.service makes one.'
      : services.length > ServicesMost ? `${number(services.length - ServicesMost)} more are left out. Find their containers by the service’s name.` : '';
  }

  #turn(pages) {
    this.#page = Math.max(0, this.#page + pages);
    this.draw();
  }

  #row(container) {
    const health = healthOf(container);
    return {
      key: container.Id,
      cells: [nameOf(container), both(container.Address, container.IPv6Address), container.Node, container.Network, health === 'none' ? '' : health],
      broken: container.NodeDead || health === 'unhealthy' ? 4 : -1,
      pressed: this.trace.has(container),
    };
  }
}

const nameOf = container => container.Name || container.Container.slice(0, 12);

const healthOf = container => (container.NodeDead ? HostDead : container.Health);

/** As in DNS, a container without a health check counts. */
const isHealthy = container => ['healthy', 'none'].includes(healthOf(container));

/** Whether a word such as "service:web" or "network:demo" is true of it. */
const isExactly = (container, word) => word.includes(':')
  && (word === `network:${container.Network}`.toLowerCase() || container.Services.some(service => word === `service:${service}`));

function serviceRow({ key, name, replicas }) {
  const healthy = replicas.filter(isHealthy).length;
  const described = replicas.map(replica => `${nameOf(replica)} on ${replica.Node}${isHealthy(replica) ? '' : ` (${healthOf(replica)})`}`);
  return { key, cells: [name, replicas[0].Network, `${number(healthy)} of ${number(replicas.length)}`, names(described)], broken: healthy < replicas.length ? 2 : -1 };
}
