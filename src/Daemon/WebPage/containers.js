// All containers of the mesh, a page at a time, and a box that finds any of them. Also the services that they form.

import { healthOf, isContainer, keyOf, portsOf } from './attachments.js';
import { both, byId, names, number, plural } from './dom.js';
import { Rows } from './rows.js';

const PageSize = 50;
const PortsMost = 4;
const ServicesMost = 100;

export class Containers {
  #containers = [];
  #texts = [];
  #network = '';
  #page = 0;

  /** A problem for each service that has no healthy container, and for each unhealthy container of no service. */
  problems = [];

  /**
   * @param trace takes the containers that are chosen
   * @param leaveNetwork ends the choice of a network
   */
  constructor(trace, leaveNetwork) {
    this.trace = trace;
    this.leaveNetwork = leaveNetwork;
    byId('show-all').addEventListener('click', () => this.find(''));
    this.list = new Rows(byId('container-list'), endpoints => this.#row(endpoints), key => {
      trace.choose(this.#listed().filter(endpoint => keyOf(endpoint) === key));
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
    this.#texts = endpoints.map(one => [
      one.Name, one.Address, one.IPv6Address, one.Node, one.Network, healthOf(one), one.Container,
      ...one.Services, ...portsOf(one),
    ].join(' ').toLowerCase());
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
    this.leaveNetwork();
    this.#turn(-Infinity);
    this.filter.focus();
  }

  draw() {
    const words = this.filter.value.toLowerCase().split(/\s+/);
    const matches = new Set(this.#containers.filter((container, index) => words.every(word =>
      this.#texts[index].includes(word) || isExactly(container, word) || hasPort(container, word))));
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

  /** Those that lack replicas come first. */
  #showServices() {
    const all = this.#containers.flatMap(container => container.Services.map(name => ({ name, container })));
    const services = [...Map.groupBy(all, ({ name, container }) => `service:${name} network:${container.Network}`)].map(([key, members]) => {
      const replicas = members.map(member => member.container).sort((one, other) => isHealthy(one) - isHealthy(other));
      return { key, name: members[0].name, replicas };
    }).sort((one, other) => isHealthy(one.replicas[0]) - isHealthy(other.replicas[0]) || (one.key < other.key ? -1 : 1));
    this.problems = services.filter(service => !service.replicas.some(isHealthy)).map(({ name, replicas }) => ({
      Text: `Service ${name} on network ${replicas[0].Network} has 0 of ${number(replicas.length)} containers healthy`,
      Hosts: [...new Set(replicas.map(replica => replica.Node))],
    }));
    this.problems.push(...unhealthyLoners(this.#containers));
    this.services.show(services.slice(0, ServicesMost));
    byId('service-note').textContent = services.length === 0 ? 'None. A Compose service, a network alias or the label meshnet.service makes one.'
      : services.length > ServicesMost ? `${number(services.length - ServicesMost)} more are left out. Find their containers by the service’s name.` : '';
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
        names(portsOf(container), PortsMost) ?? '',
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

/** Compose's container_name can be the service's name, and then makes no alias. */
const unhealthyLoners = endpoints => [...Map.groupBy(endpoints, keyOf).values()]
  .filter(own => own.every(one => healthOf(one) === 'unhealthy' && one.Services.length === 0))
  .map(([{ Name, Node }]) => ({ Text: `Container ${Name} is unhealthy`, Hosts: [Node] }));

/** As in DNS, a container without a health check counts. */
const isHealthy = container => ['healthy', 'none'].includes(healthOf(container));

/** Whether a word such as "service:web" or "network:demo" is true of it. */
const isExactly = (container, word) => word.includes(':')
  && (word === `network:${container.Network}`.toLowerCase() || container.Services.some(service => word === `service:${service}`));

/** Whether a number is within one of its ranges, such as "8000-8100/tcp". */
const hasPort = (container, word) => /^\d+$/.test(word) && portsOf(container).some(ports => {
  const [first, last = first] = ports.split('/')[0].split('-').map(Number);
  return first <= Number(word) && Number(word) <= last;
});

function serviceRow({ key, name, replicas }) {
  const healthy = replicas.filter(isHealthy).length;
  const described = replicas.map(replica => `${nameOf(replica)} on ${replica.Node}${isHealthy(replica) ? '' : ` (${healthOf(replica)})`}`);
  return { key, cells: [name, replicas[0].Network, `${number(healthy)} of ${number(replicas.length)}`, names(described)], broken: healthy < replicas.length ? 2 : -1 };
}
