// Asks what is known of the mesh, and hands it to the parts of the page.

import { showConnections } from './access.js';
import { countContainers } from './attachments.js';
import { showClients } from './clients.js';
import { Containers } from './containers.js';
import { ask, repeat } from './daemon.js';
import { byId, number, plural } from './dom.js';
import { showEdges } from './edges.js';
import { listen } from './events.js';
import { Hosts } from './hosts.js';
import { Networks, showAccess } from './networks.js';
import { showProblems } from './problems.js';
import { Trace } from './trace.js';
import { Ways } from './ways.js';

const ways = new Ways();
const containers = new Containers(new Trace(() => containers.draw()));
const networks = new Networks(network => containers.ofNetwork(network));
const hosts = new Hosts(ways, name => containers.find(name));

/** What hosts say is wrong. */
let told = [];

/** Hosts may ask each other. */
let canAsk = false;

/** The last refresh failed, so nothing on the page is known to be current. */
let isStale = false;
let refreshedAt = new Date();

const refreshSoon = repeat(async () => {
  try {
    await refresh();
    refreshedAt = new Date();
    isStale = false;
    say('Live', 'well');
  } catch (error) {
    isStale = true;
    say(`As of ${refreshedAt.toLocaleTimeString('en-GB')}: ${error.message}`, 'broken');
  }

  show();
});
// The browser knows at once that it has lost the network, or has it back.
['offline', 'online'].forEach(change => addEventListener(change, refreshSoon));
document.addEventListener('visibilitychange', refreshSoon);
ways.survey(() => (canAsk ? hosts.answering : []), () => {
  hosts.draw();
  show();
});

async function refresh() {
  const status = await ask('status');
  // Elsewhere `meshnet init` or `meshnet join` comes first.
  const isInMesh = status.Node !== '';
  byId('place').textContent = isInMesh ? `seen from ${status.Node}` : '';
  canAsk = Boolean(status.Admin);
  listen(canAsk, refreshSoon);
  const access = Promise.all([showAccess(canAsk), showConnections(canAsk)]);
  const [problems, nodes, rows, endpoints] = await Promise.all([findProblems(status), ...(isInMesh ? ['nodes', 'networks', 'endpoints'].map(ask) : [[], [], []])]);
  told = problems;
  const [byHost, byNetwork] = ['Node', 'Network'].map(field => Map.groupBy(endpoints, endpoint => endpoint[field]));
  nodes.forEach(node => { node.Containers = countContainers(byHost.get(node.Name) ?? []); });
  rows.forEach(row => { row.Containers = countContainers(byNetwork.get(row.Name) ?? []); });
  byId('facts').textContent = `${number(status.NodesAlive)} of ${plural(status.NodesKnown, 'host')} reachable · ${plural(rows.length, 'network')} · ${plural(countContainers(endpoints), 'container')}`;
  hosts.show(nodes, status.Edges ?? []);
  containers.show(endpoints);
  showEdges(status.Edges ?? []);
  show();
  if (isInMesh) {
    await networks.show(rows);
  }

  await Promise.all([access, showClients(endpoints.some(endpoint => endpoint.IsClient))]);
}

async function findProblems(status) {
  byId('survey-trouble').textContent = canAsk || status.Node === '' ? '' : 'Other hosts are not queried, because meshnet.admin.enabled is off here.';
  return canAsk ? ask('survey/problems') : status.ProblemDetails.map(({ Text, Code, Remedy }) => ({ Text, Code, Command: Remedy, Hosts: [status.Node || 'this host'] }));
}

function show() {
  const problems = [...ways.problems(id => hosts.nameOf(id)), ...told];
  showProblems(problems, isStale);
  const count = isStale ? '?' : number(problems.length);
  document.title = `${isStale || problems.length > 0 ? `(${count}) ` : ''}MeshNet`;
}

function say(text, state) {
  byId('connection').textContent = text;
  byId('connection').dataset.state = state;
}
