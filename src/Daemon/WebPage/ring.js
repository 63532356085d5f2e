// The hosts in a ring, and the ways between them: among many hosts only the broken ones, and those of the chosen host.

import { shape } from './dom.js';

const Radius = 100;
const EdgesWidth = 90;
const NamesMost = 24;
const AllWaysMost = 40;

/** One that does not answer is seen among hundreds. */
const DownLeast = 3;

/** @param choose is told the id of the host that was clicked */
export function ring(hosts, edges, ways, chosen, choose) {
  const places = new Map(hosts.map((host, index) => [host.Id, place(index, hosts.length)]));
  const isNamed = hosts.length <= NamesMost;
  const size = Math.max(1.8, Math.min(7, 220 / hosts.length));
  // Three hosts stand in the upper part of the ring.
  const bottom = Math.max(0, ...[...places.values()].map(({ y }) => y)) + 30;
  const top = isNamed ? -125 : -110;
  const height = (isNamed ? bottom : 110) - top;
  const width = isNamed ? 340 : 220;
  const picture = shape(
    'svg',
    { viewBox: `${-width / 2} ${top} ${width + (edges.length > 0 ? EdgesWidth : 0)} ${height}`, role: 'img', 'aria-label': 'The hosts in a ring, and the paths between them' },
    ...lines(hosts.filter(isUp), ways, chosen, places),
    ...edges.flatMap((edge, index) =>
      server(edge, { x: width / 2, y: round(top + ((height * (index + 1)) / (edges.length + 1))) }, hosts, places)),
    ...hosts.map(host => dot(host, places.get(host.Id), host.Id === chosen ? size * 1.5 : isUp(host) ? size : Math.max(size, DownLeast))),
    ...(isNamed ? hosts.map(host => label(host, places.get(host.Id))) : []));
  picture.addEventListener('click', event => {
    const host = event.target.closest('[data-key]');
    if (host) {
      choose(host.dataset.key);
    }
  });
  return picture;
}

export const isUp = host => host.Status === 'alive';

/** One shape for each state, however many ways there are. */
function lines(hosts, ways, chosen, places) {
  const drawn = { untried: '', open: '', encrypted: '', broken: '' };
  const draw = (one, other) => {
    const [from, to] = [places.get(one), places.get(other)];
    drawn[ways.stateOf(one, other)] += `M${from.x} ${from.y}L${to.x} ${to.y}`;
  };
  if (hosts.length <= AllWaysMost) {
    hosts.forEach((one, index) => hosts.slice(index + 1).forEach(other => draw(one.Id, other.Id)));
  } else {
    const known = new Set(hosts.map(host => host.Id));
    ways.broken.filter(way => known.has(way.one) && known.has(way.other)).forEach(way => draw(way.one, way.other));
    hosts.filter(other => known.has(chosen) && other.Id !== chosen).forEach(other => draw(chosen, other.Id));
  }

  return Object.entries(drawn).map(([state, d]) => shape('path', { class: `way ${state}`, d }));
}

/** An edge is a square beside the ring. Only the tunnel of the host that serves this page is known to work or not. */
function server(edge, { x, y }, hosts, places) {
  const own = { unreachable: 'broken', connecting: 'untried' }[edge.State] ?? 'encrypted';
  const tunnel = host => {
    const from = places.get(host.Id);
    return shape('path', { class: `tunnel ${host.Self ? own : 'untried'}`, d: `M${from.x} ${from.y}L${x} ${y}` });
  };
  const square = { x: x - 7, y: y - 7, width: 14, height: 14, class: edge.Fault ? 'edge broken' : 'edge' };
  return [
    ...hosts.filter(host => edge.Hosts.includes(host.Name)).map(tunnel),
    shape('rect', square, shape('title', {}, `Edge ${edge.Name}: ${edge.Fault || 'connected'}`)),
    shape('text', { x: x + 12, y: y + 3 }, `edge ${edge.Name}`),
  ];
}

/** Clockwise, from the top. */
function place(index, count) {
  const angle = (index / count) * 2 * Math.PI;
  return { x: round(Radius * Math.sin(angle)), y: round(-Radius * Math.cos(angle)) };
}

const round = value => Math.round(value * 10) / 10;

function dot(host, { x, y }, size) {
  return shape('circle', { cx: x, cy: y, r: size, class: `host ${host.Status}`, 'data-key': host.Id }, shape('title', {}, `${host.Name}: ${isUp(host) ? 'reachable' : 'unreachable'}`));
}

function label(host, { x, y }) {
  const isCentred = Math.abs(x) < 10;
  return shape(
    'text',
    {
      x: isCentred ? x : x + (Math.sign(x) * 12),
      y: isCentred ? y + (y < 0 ? -12 : 19) : y + 4,
      'text-anchor': isCentred ? 'middle' : x > 0 ? 'start' : 'end',
      'data-key': host.Id,
    },
    host.Name);
}
