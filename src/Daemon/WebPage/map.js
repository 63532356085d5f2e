// @ts-check
// The map of watched services: clients on the left, what they connect to on the right, and a line for each pair.

import { byId, differs, element, plural, shape } from './dom.js';
import { Rows } from './rows.js';

/**
 * @typedef {{ Inbound: boolean, Peer: string, Names: string[], What: string, Allowed: boolean, Count: number,
 *   Last: string }} Connection
 * @typedef {{ Host: string, Container: string, Service: string, Networks: string, Watched: boolean,
 *   Connections: Connection[], Allow: string | null, Egress: string | null, ExitHosts: string | null,
 *   Bypass: string | null, DryRun: boolean }} Access
 * @typedef {{ from: string, to: string, isAllowed: boolean, isDryRun: boolean, connections: Connection[] }} Line
 */

const LinesMost = 300;

const table = new Rows(byId('map-list'), row, undefined);

/** @type {Line[]} */
let lines = [];
let chosen = '';

/** @param {Connection} connection */
export const peerOf = connection => connection.Names.filter(name => name !== '*').join(' or ') || connection.Peer;

/** @param {string | number} moment */
export const timeOf = moment => new Date(moment).toLocaleString('en-GB');

/**
 * @param {Access[]} watched
 * @returns how many lines are left out
 */
export function showMap(watched) {
  /** @type {Map<string, Line>} */
  const all = new Map();
  for (const { Service, Connections, DryRun } of watched) {
    for (const one of Connections) {
      const ends = one.Inbound ? { from: peerOf(one), to: Service } : { from: Service, to: peerOf(one) };
      const kind = { ...ends, isAllowed: one.Allowed, isDryRun: DryRun };
      const key = JSON.stringify(kind);
      all.set(key, { ...kind, connections: [...all.get(key)?.connections ?? [], one] });
    }
  }

  lines = [...all.values()].sort((one, other) => lastOf(other) - lastOf(one)).slice(0, LinesMost)
    .sort((one, other) => keyOf(one).localeCompare(keyOf(other), 'en', { numeric: true }));
  draw();
  return all.size - lines.length;
}

function draw() {
  const own = lines.filter(line => line.from === chosen || line.to === chosen);
  const shown = own.length > 0 ? own : lines;
  table.show(own);
  byId('map-figure')?.toggleAttribute('hidden', shown.length === 0);
  const map = byId('map');
  if (!map || !differs(map, [chosen, shown.map(keyOf)])) {
    return;
  }

  // A destination stands near the middle of its clients, so that few lines cross.
  const clients = [...new Set(shown.map(line => line.from))];
  const middles = new Map(shown.map(({ to }) => {
    const places = shown.filter(line => line.to === to).map(line => clients.indexOf(line.from));
    return [to, places.reduce((sum, place) => sum + place) / places.length];
  }));
  const servers = [...middles].sort((one, other) => one[1] - other[1]).map(([name]) => name);
  const paths = shown.map(line => {
    const offset = (line.isAllowed ? -5 : 15) / Math.max(clients.length, servers.length);
    const start = 100 * (clients.indexOf(line.from) + 0.5) / clients.length + offset;
    const end = 100 * (servers.indexOf(line.to) + 0.5) / servers.length + offset;
    const d = `M0 ${start}C50 ${start} 50 ${end} 100 ${end}`;
    return shape('path', { d, class: line.isAllowed ? 'allowed' : 'refused' });
  });
  const picture = shape('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none', 'aria-hidden': true }, ...paths);
  const focused = map.querySelector(':focus')?.textContent;
  map.replaceChildren(column('Clients', clients), element('div', {}, picture), column('Destinations', servers));
  [...map.querySelectorAll('button')].find(button => button.textContent === focused)?.focus();
}

/**
 * @param {string} label
 * @param {string[]} all
 */
function column(label, all) {
  return element('ul', { 'aria-label': label }, ...all.map(name => {
    const click = () => {
      chosen = name === chosen ? '' : name;
      draw();
    };
    const properties = { type: 'button', title: name, 'aria-pressed': name === chosen, click };
    return element('li', {}, element('button', properties, name));
  }));
}

/** @param {Line} line */
function row(line) {
  const count = line.connections.reduce((sum, one) => sum + one.Count, 0);
  const ports = [...new Set(line.connections.map(one => one.What))].sort().join(', ');
  const refusal = `${plural(count, 'packet')} ${line.isDryRun ? 'delivered in a dry run' : 'refused'}`;
  const outcome = line.isAllowed ? `${plural(count, 'connection')} allowed` : refusal;
  return { cells: [line.from, line.to, ports, outcome, timeOf(lastOf(line))], broken: line.isAllowed ? -1 : 3 };
}

/** @param {Line} line */
function lastOf(line) {
  return Math.max(...line.connections.map(one => Date.parse(one.Last)));
}

/** @param {Line} line */
function keyOf(line) {
  return `${line.from} ${line.to} ${line.isAllowed}`;
}
