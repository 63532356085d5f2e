// The networks, who owns the addresses of the chosen one, and what gets into them: ingress ports and policy refusals.

import { ask, askPrivate } from './daemon.js';
import { both, byId, names, number, plural } from './dom.js';
import { Rows } from './rows.js';
import { showSpace } from './space.js';

/** Where the subnets of new networks come from: a space, but no network. */
const Pool = { Id: '', Name: '', Subnet: '', FurtherSubnets: [], State: 'open', Options: {} };

export class Networks {
  #networks = [Pool];
  #chosen = null;

  /** @param changed is told the name of the network whose containers to show, or nothing for all */
  constructor(changed) {
    this.changed = changed;
    const toggle = id => this.choose(id === this.#chosen ? null : id);
    this.list = new Rows(byId('network-list'), network => this.#row(network), toggle);
  }

  /** @param networks as /meshnet/networks lists them */
  async show(networks, isInMesh) {
    this.#networks = isInMesh ? [...networks, Pool] : [];
    const isGone = this.#chosen !== null && !this.#networks.some(network => network.Id === this.#chosen);
    await (isGone ? this.choose(null) : this.#draw());
  }

  /** @param id null for none */
  async choose(id) {
    this.#chosen = id;
    this.changed(this.#networks.find(network => network.Id === id)?.Name ?? '');
    byId('network-details').hidden = true;
    byId('network-note').textContent = '';
    await this.#draw().catch(error => {
      if (id === this.#chosen) {
        byId('network-note').textContent = `Who owns its addresses is unknown: ${error.message}`;
      }
    });
  }

  async #draw() {
    this.list.show(this.#networks);
    const shown = this.#networks.find(network => network.Id === this.#chosen);
    if (!shown) {
      byId('network-details').hidden = true;
      return;
    }

    const blocks = await ask(`address-space?network=${encodeURIComponent(nameOf(shown))}`);
    if (shown.Id !== this.#chosen) {
      return;
    }

    byId('network-details').hidden = false;
    byId('network-note').textContent = '';
    byId('space-title').textContent = shown === Pool ? 'Who owns the subnets of new networks' : `Who owns the addresses of ${nameOf(shown)}`;
    showSpace(blocks, shown === Pool ? 'network' : 'address');
  }

  #row(network) {
    const pressed = network.Id === this.#chosen;
    const subnets = both([network.Subnet, ...network.FurtherSubnets].join(', '), network.IPv6Subnet);
    const marks = [network.Internal && 'internal', isEncrypted(network) && 'encrypted'];
    const state = [network.State, ...marks].filter(Boolean);
    return network === Pool ? { key: '', cells: ['New networks', 'automatic subnets', '', ''], pressed } : {
      key: network.Id,
      cells: [nameOf(network), subnets, state.join(', '), number(network.Containers)],
      broken: network.State === 'open' ? -1 : 2,
      pressed,
    };
  }
}

/** Reads the option as the daemon does. */
const isEncrypted = ({ Options }) => /^(|1|t|true)$/i.test(Options.encrypted ?? Options['meshnet.encrypted'] ?? 'no');

/** Networks of other drivers have no name in the mesh. */
const nameOf = network => network.Name || network.Subnet;

/** The API says "dead", as gossip does. This page has one word for such a host. */
const inPageWords = container => container.replace(/\(host dead\)$/, '(host unreachable)');

function describePlaces(hosts, edges, doubt) {
  const places = [...edges.map(edge => `edge ${edge}`), ...(hosts > 0 || edges.length === 0 ? [plural(hosts, 'host')] : [])];
  return doubt ? `open on ${places.join(' and ')}, but ${doubt}` : `works on ${places.join(' and ')}`;
}

const ingress = new Rows(byId('ingress-list'), ({ Port, Service, Containers, Working, Failures, Unverified, Edges, OnlyForEdges }) => ({
  cells: [
    Port,
    Service,
    [
      describePlaces(Working - OnlyForEdges, Edges, Working > 0 && Unverified),
      ...Failures.map(({ Error, Hosts }) => `on ${names(Hosts)} it ${Error}`),
    ].join('\n'),
    names(Containers.map(inPageWords)) ?? '',
  ],
  broken: Failures.length > 0 ? 2 : -1,
}));

const refusals = new Rows(byId('refusal-list'), ({ From, To, Name, What, Packets, DryRun, Network, Host }) => ({
  cells: [From, Name ? `${Name} (${To})` : To, What, `${number(Packets)}${DryRun ? ' (dry run: delivered)' : ''}`, Network, Host],
}));

/** @param canAsk whether hosts may ask each other */
export async function showAccess(canAsk) {
  const none = 'None. The label meshnet.ingress opens a port on every host.';
  await survey(canAsk && ask('survey/ingress'), ingress, 'ingress-note', ports => [ports, ports.length ? '' : none]);
  const describe = report => [report.Refusals, describeRefusals(report)];
  await survey(canAsk && askPrivate('survey/refusals'), refusals, 'refusal-note', describe);
}

/** A failure is told in its own section, and leaves the rest of the page live. */
async function survey(answer, list, note, describe) {
  const [rows, text] = answer
    ? await answer.then(describe, error => [[], `Unknown: ${error.message}`])
    : [[], 'Unknown, because other hosts cannot be queried.'];
  list.show(rows);
  byId(note).textContent = text;
}

const describeRefusals = ({ Policies, Refusals, Omitted, SilentHosts }) => [
  Policies === 0 ? 'No container has a policy.' : Refusals.length === 0 ? 'None within the last hour.' : 'Within the last hour.',
  Omitted > 0 ? `${number(Omitted)} more with fewer packets are left out.` : '',
  SilentHosts.length > 0 ? `No answer from ${names(SilentHosts)}.` : '',
].filter(Boolean).join(' ');
