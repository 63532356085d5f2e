// @ts-check
// The services as `meshnet service ls` lists them, those that have failed first.

import { byId, names, number } from './dom.js';
import { Rows } from './rows.js';

/**
 * @typedef {{ Name: string, Networks: string[], Hosts: string[], Ready: number, Containers: number, State: string,
 *   Cause: string, Advice: string }} Service
 */

const ShownMost = 100;
const States = ['failed', 'degraded', 'idle', 'healthy'];

export class Services {
  /** @param {(words: string) => void} find shows the containers that these words mean */
  constructor(find) {
    this.list = new Rows(byId('service-list'), row, find);
  }

  /** @param {Service[]} services */
  show(services) {
    const sorted = [...services].sort((one, other) => States.indexOf(one.State) - States.indexOf(other.State));
    this.list.show(sorted.slice(0, ShownMost));
    byId('service-note')?.replaceChildren(describeRest(services.length));
  }
}

/** @param {number} count */
function describeRest(count) {
  if (count === 0) {
    return 'None. A Compose service, a network alias or the label meshnet.service makes one.';
  }

  return count > ShownMost ? `${number(count - ShownMost)} more are left out. “meshnet service ls” lists all.` : '';
}

/** @param {Service} service */
function row({ Name, Networks, Hosts, Ready, Containers, State, Cause, Advice }) {
  const state = [Cause ? `${State}: ${Cause}` : State, Advice && `What to do: ${Advice}`].filter(Boolean).join('\n');
  return {
    key: `service:${Name}`,
    cells: [Name, names(Networks) ?? '', names(Hosts) ?? '', `${number(Ready)} of ${number(Containers)}`, state],
    broken: ['failed', 'degraded'].includes(State) ? 4 : -1,
  };
}
