// @ts-check
// Decides which containers the words in the search box mean.

import { healthOf } from './attachments.js';
import { portsOf } from './ports.js';

/** @typedef {import('./attachments.js').Endpoint} Endpoint */

/** Such as "80", ":80", "53/udp" or "3000:80". */
const Port = /^(?:(\d*):)?(\d+)(?:\/(tcp|udp|sctp))?$/;
const Ipv4 = /^\d+(\.\d+){3}$/;

/** Longer than any port, and than most words that happen to be hexadecimal. */
const IdDigitsLeast = 8;

/**
 * What a word may be a part of. Ids are not among it, because the page does not show them.
 * @param {Endpoint} one
 */
export function textOf(one) {
  const scopes = [one.Project, one.Network, one.Node].filter(Boolean);
  const qualified = [one.Name, ...one.Services].flatMap(name => scopes.map(scope => `${name}.${scope}`));
  const titles = one.Project ? one.Services.map(name => `${one.Project}/${name}`) : [];
  const published = one.Mappings.map(({ Address, HostPorts, ContainerPorts }) =>
    `${Address}:${HostPorts}:${ContainerPorts}`);
  return [
    one.Name || one.Container.slice(0, 12), one.QualifiedName, ...qualified, ...titles, healthOf(one),
    one.Address, one.IPv6Address, ...one.VirtualIps, ...portsOf(one), ...published,
  ].join(' ').toLowerCase();
}

/**
 * @param {string} word in lower case
 * @returns {(one: Endpoint, text: string) => boolean} takes an endpoint with its textOf
 */
export function matcherOf(word) {
  const [, outside, port, protocol = ''] = Port.exec(word) ?? [];
  if (port) {
    const inName = new RegExp(`(?<!\\d)${port}(?!\\d)`);
    return outside
      ? one => one.Mappings.some(({ HostPorts, ContainerPorts }) => maps(HostPorts, outside, ContainerPorts, port)
        && ContainerPorts.endsWith(protocol))
      : one => allPortsOf(one).some(ports => indexIn(ports, port) >= 0 && ports.endsWith(protocol))
        || (word === port && (inName.test(one.Name) || hasId(one, word)));
  }

  if (Ipv4.test(word)) {
    return one => [one.Address, ...one.VirtualIps, ...one.Mappings.map(mapping => mapping.Address)].includes(word);
  }

  if (word.startsWith('service:')) {
    return one => one.Services.flatMap(name => [name, `${one.Project}/${name}`.toLowerCase()])
      .includes(word.slice('service:'.length));
  }

  return (one, text) => text.includes(word) || hasId(one, word) || word === `network:${one.Network}`.toLowerCase();
}

/** @type {(one: Endpoint, word: string) => boolean} */
const hasId = (one, word) => word.length >= IdDigitsLeast && one.Container.startsWith(word);

/** @param {Endpoint} one */
const allPortsOf = one =>
  [...one.Ports, ...one.PublishedPorts, ...one.IngressPorts, ...one.Mappings.map(mapping => mapping.ContainerPorts)];

/** @type {(outside: string, from: string, inside: string, to: string) => boolean} */
const maps = (outside, from, inside, to) =>
  indexIn(outside, from) >= 0 && indexIn(outside, from) === indexIn(inside, to);

/**
 * A port's place in a range such as "8000-8100/tcp"; -1 if it is outside.
 * @param {string} ports
 * @param {string} port
 */
function indexIn(ports, port) {
  const [first = 0, last = first] = ports.split('-').map(part => parseInt(part, 10));
  return first <= Number(port) && Number(port) <= last ? Number(port) - first : -1;
}
