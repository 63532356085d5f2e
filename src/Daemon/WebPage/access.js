// @ts-check
// The rules and recorded connections of containers: on the map, and for the container that is chosen.

import { askPrivate } from './daemon.js';
import { byId, element, names, plural } from './dom.js';
import { peerOf, showMap, timeOf } from './map.js';

/**
 * @typedef {import('./map.js').Access} Access
 * @typedef {{ Network: string, Service: string, Address: string }} VirtualIp
 * @typedef {{ Containers: Access[], VirtualIps: VirtualIp[], SilentHosts: string[] }} Report
 * @typedef {{ Name: string, Node: string, Network: string, Services: string[] }} Endpoint
 */

const RefusalsMost = 5;

/** @type {Report | null} */
let report = null;

/** Why there is no report. */
let gap = 'Loading …';

/** @param {boolean} canAsk whether hosts may ask each other */
export async function showConnections(canAsk) {
  let note = 'Unknown, because other hosts cannot be queried.';
  report = canAsk ? await askPrivate('survey/connections').catch(error => {
    note = `Unknown: ${error.message}`;
    return null;
  }) : null;
  gap = note;
  const watched = report?.Containers.filter(container => container.Watched) ?? [];
  const omitted = showMap(watched);
  if (report) {
    note = [
      watched.length === 0 ? 'None. The label meshnet.watch=true records a container’s connections.'
        : `${plural(watched.length, 'container')} watched within eight days. Choose a name to see its ports.`,
      omitted > 0 ? `${plural(omitted, 'older line')} left out.` : '',
      report.SilentHosts.length > 0 ? `No answer from ${names(report.SilentHosts)}.` : '',
    ].filter(Boolean).join(' ');
  }

  byId('map-note')?.replaceChildren(note);
}

/** @param {Endpoint[]} endpoints those of one container */
export function describeAccess(endpoints) {
  const [first] = endpoints;
  if (!report) {
    return element('p', { class: 'aside' }, `Rules and refusals · ${gap}`);
  }

  if (!first || report.SilentHosts.includes(first.Node)) {
    return element('p', { class: 'aside' }, 'Its rules are unknown, because its host has not answered.');
  }

  const access = report.Containers.find(one => one.Host === first.Node && one.Container === first.Name);
  const virtualIps = report.VirtualIps.filter(({ Network, Service }) =>
    endpoints.some(one => one.Network === Network && [one.Name, ...one.Services].includes(Service)));
  const facts = [
    ['Accepts', access?.Allow === '' ? 'nothing' : access?.Allow ?? 'everything'],
    ['Egress list', access?.Egress ?? 'no list'],
    ['Not covered', access?.Bypass],
    ['Exit host', access?.ExitHosts],
    ['Virtual IP', virtualIps.map(one => `${one.Address} (${one.Service})`).join(', ')],
    ['Dry run', access?.DryRun ? 'its host delivers what these rules refuse' : ''],
    ['Refused', describeRefusals(access)],
  ];
  const shown = facts.filter(([, text]) => text);
  return element('dl', {}, ...shown.flatMap(([term, text]) => [element('dt', {}, term), element('dd', {}, text)]));
}

/** @param {Access | undefined} access */
function describeRefusals(access) {
  const lines = (access?.Connections ?? []).filter(one => !one.Allowed).map(one => {
    const outward = one.What === 'lookup' ? 'of' : 'to';
    const peer = one.Inbound ? `from ${one.Peer}` : `${outward} ${peerOf(one)}`;
    return `${timeOf(one.Last)}: ${one.What} ${peer}, ${plural(one.Count, 'packet')}`;
  });
  const rest = lines.length > RefusalsMost ? [`and ${lines.length - RefusalsMost} earlier`] : [];
  return [...lines.slice(0, RefusalsMost), ...rest].join('\n');
}
