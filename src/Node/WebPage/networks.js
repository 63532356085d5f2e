// The networks, and who owns the addresses of the chosen one.

import { ask } from './daemon.js';
import { both, byId, plural } from './dom.js';
import { Rows } from './rows.js';
import { showSpace } from './space.js';

/** Where the subnets of new networks come from: a space, but no network. */
const Pool = { Id: '', Name: '', Subnet: '', FurtherSubnets: [], State: 'open' };

export class Networks {
  #networks = [Pool];
  #chosen = null;

  /** @param changed is told the name of the network whose containers to show, or nothing for all */
  constructor(changed) {
    this.list = new Rows(byId('network-list'), network => this.#row(network), async id => {
      this.#chosen = id === this.#chosen ? null : id;
      changed(this.#networks.find(network => network.Id === this.#chosen)?.Name ?? '');
      await this.#draw();
    });
  }

  /** @param networks as /meshnet/networks lists them */
  async show(networks) {
    this.#networks = [...networks, Pool];
    await this.#draw();
  }

  async #draw() {
    this.list.show(this.#networks);
    const shown = this.#networks.find(network => network.Id === this.#chosen) ?? this.#networks[0];
    const blocks = await ask(`address-space?network=${encodeURIComponent(nameOf(shown))}`);
    byId('space-title').textContent = shown === Pool ? 'Who owns the subnets of new networks' : `Who owns the addresses of ${nameOf(shown)}`;
    showSpace(blocks, shown === Pool ? 'network' : 'address');
  }

  #row(network) {
    const pressed = network.Id === this.#chosen;
    return network === Pool ? { key: '', cells: ['New networks', 'automatic subnets'], pressed } : {
      key: network.Id,
      cells: [nameOf(network), both([network.Subnet, ...network.FurtherSubnets].join(', '), network.IPv6Subnet), network.State === 'open' ? plural(network.Endpoints, 'container') : network.State],
      state: network.State === 'open' ? '' : 'broken',
      pressed,
    };
  }
}

/** Networks of other drivers have no name in the mesh. */
const nameOf = network => network.Name || network.Subnet;
