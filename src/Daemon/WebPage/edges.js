// @ts-check
// The mesh's edges, as this host sees them. The section is hidden while there are none.

import { byId } from './dom.js';
import { Rows } from './rows.js';

/**
 * @typedef {{ Name: string, Address: string, Ports: string[], Hosts: string[], State: string, ClosedPorts: string[],
 *   TakenPorts: string[] }} Edge
 */

const rows = new Rows(byId('edge-list'), row, undefined);

/** @param {Edge[]} edges */
export function showEdges(edges) {
  rows.show(edges);
  byId('edges')?.toggleAttribute('hidden', edges.length === 0);
}

/**
 * @param {Edge} edge
 * @returns what is wrong with it; empty if nothing is
 */
export function faultOf({ State, ClosedPorts, TakenPorts }) {
  return [
    { connected: '', blocked: 'forwards nothing' }[State] ?? State,
    ...ClosedPorts.map(port => `${port} is closed`),
    ...TakenPorts.map(port => `the server itself answers at ${port}`),
  ].filter(Boolean).join(', ');
}

/** @param {Edge} edge */
function row(edge) {
  const fault = faultOf(edge);
  const cells = [edge.Name, edge.Address, edge.Ports.join(', '), edge.Hosts.join(', '), fault || edge.State];
  return { key: edge.Name, cells, broken: fault ? 4 : -1 };
}
