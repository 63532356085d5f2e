// @ts-check
// The WireGuard clients of all hosts. The section is hidden while there are none.

import { ask } from './daemon.js';
import { byId, number } from './dom.js';
import { Rows } from './rows.js';

/**
 * @typedef {{ LastHandshake: string | null, ReceivedBytes: number, SentBytes: number }} Traffic
 * @typedef {{ Name: string, Node: string, Networks: string[], Addresses: string[], Expires: string | null, Traffic: Traffic | null }} Client
 */

const rows = new Rows(byId('client-list'), row, undefined);

/** @param {boolean} hasClients */
export async function showClients(hasClients) {
  const clients = hasClients ? await ask('survey/clients') : [];
  rows.show(clients);
  byId('clients')?.toggleAttribute('hidden', clients.length === 0);
}

/** @param {Client} client */
function row({ Name, Node, Networks, Addresses, Expires, Traffic }) {
  const traffic = Traffic ? [time(Traffic.LastHandshake), `${kilobytes(Traffic.ReceivedBytes)} in, ${kilobytes(Traffic.SentBytes)} out`] : ['unknown', ''];
  return { key: `${Name} ${Node}`, cells: [Name, Node, Networks.join(', '), Addresses.join(', '), ...traffic, time(Expires)] };
}

/** @param {string | null} moment */
function time(moment) {
  return moment ? new Date(moment).toLocaleString('en-GB') : 'never';
}

/** @param {number} bytes */
function kilobytes(bytes) {
  return `${number(Math.ceil(bytes / 1000))} kB`;
}
