// @ts-check
// The mesh's edges, as this host sees them. The section is hidden while there are none.

import { byId } from './dom.js';
import { Rows } from './rows.js';

/** @typedef {{ Name: string, Address: string, Ports: string[], Hosts: string[], State: string }} Edge */

const rows = new Rows(byId('edge-list'), row, undefined);

/** @param {Edge[]} edges */
export function showEdges(edges) {
  rows.show(edges);
  byId('edges')?.toggleAttribute('hidden', edges.length === 0);
}

/** @param {Edge} edge */
function row({ Name, Address, Ports, Hosts, State }) {
  return { key: Name, cells: [Name, Address, Ports.join(', '), Hosts.join(', '), State] };
}
