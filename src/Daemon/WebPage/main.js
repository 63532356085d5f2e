// Asks what is known of the mesh, and hands it to the parts of the page.

import { showConnections } from './access.js';
import { countContainers } from './attachments.js';
import { showClients } from './clients.js';
import { Containers } from './containers.js';
import { ask, Feed, repeat, takeKey } from './daemon.js';
import { byId, names, number, plural } from './dom.js';
import { showEdges } from './edges.js';
import { listen } from './events.js';
import { Hosts } from './hosts.js';
import { Networks, showAccess } from './networks.js';
import { showProblems } from './problems.js';
import { Services } from './services.js';
import { Trace } from './trace.js';
import { showTraffic } from './traffic.js';
import { Ways } from './ways.js';

/** With these, the page notices a silent daemon within 7 s. */
const PulseMilliseconds = 2_000;
const Promptly = { timeout: 5_000 };

const ways = new Ways();
const trace = new Trace(() => containers.draw());
const containers = new Containers(trace, () => networks.choose(null));
const networks = new Networks(network => containers.ofNetwork(network));
const services = new Services(words => containers.find(words));
const hosts = new Hosts(ways, name => containers.find(name));

/** The daemon's last answers. */
let status = null;
let nodes = [];
let rows = [];
let endpoints = [];

/** What hosts say is wrong. */
let told = [];

const { promise: hasStatus, resolve: gotStatus } = Promise.withResolvers();

// Elsewhere `meshnet init` or `meshnet join` comes first.
const isInMesh = () => status.Node !== '';

/** Hosts may ask each other. */
const canAsk = () => Boolean(status?.Admin);

takeKey();

// A browser opens six connections to a server. The events and the paths take two, and each of these loops one.
const pulse = new Feed(loadHosts, show, PulseMilliseconds);
const feeds = [pulse, new Feed(loadProblems, show, PulseMilliseconds), new Feed(loadContainers, show)];
const surveySoon = repeat(async () => {
  await hasStatus;
  await showConnections(canAsk());
  trace.follow(endpoints);
  await showAccess(canAsk());
  await showTraffic();
});

// The browser knows at once that it has lost the network, or has it back.
['offline', 'online'].forEach(change => addEventListener(change, refreshSoon));
document.addEventListener('visibilitychange', () => {
  show();
  refreshSoon();
});
addEventListener('hashchange', () => {
  takeKey();
  surveySoon();
});
ways.survey(() => (canAsk() ? hosts.answering : []), show);

function refreshSoon() {
  feeds.forEach(feed => feed.refreshSoon());
  surveySoon();
}

async function loadHosts() {
  const now = await ask('status', Promptly);
  nodes = now.Node !== '' ? await ask('nodes', Promptly) : [];
  status = now;
  gotStatus();
  byId('place').textContent = isInMesh() ? `seen from ${status.Node}` : '';
  listen(canAsk(), refreshSoon);
  ways.follow(nodes);
  showEdges(status.Edges ?? []);
  showHosts();
}

async function loadProblems() {
  await hasStatus;
  const isAlone = isInMesh() && !canAsk();
  byId('survey-trouble').textContent =
    isAlone ? 'Other hosts are not queried, because meshnet.admin.enabled is off here.' : '';
  const own = ({ Text, Code, Remedy }) => ({ Text, Code, Command: Remedy, Hosts: [status.Node || 'this host'] });
  told = canAsk() ? await ask('survey/problems') : status.ProblemDetails.map(own);
  ways.followProblems(told, nodes);
}

async function loadContainers() {
  await hasStatus;
  [rows, endpoints] = isInMesh() ? [await ask('networks'), await ask('endpoints')] : [[], []];
  const byNetwork = Map.groupBy(endpoints, endpoint => endpoint.Network);
  rows.forEach(row => { row.Containers = countContainers(byNetwork.get(row.Name) ?? []); });
  containers.show(endpoints);
  trace.follow(endpoints);
  showHosts();
  services.show(isInMesh() ? await ask('services') : []);
  await networks.show(rows, isInMesh());
  await showClients(endpoints.some(endpoint => endpoint.IsClient));
}

function showHosts() {
  const byHost = Map.groupBy(endpoints, endpoint => endpoint.Node);
  nodes.forEach(node => { node.Containers = countContainers(byHost.get(node.Name) ?? []); });
  hosts.show(nodes, status.Edges ?? []);
}

function describeFacts() {
  return [
    `${number(status.NodesAlive)} of ${plural(status.NodesKnown, 'host')} reachable`,
    plural(rows.length, 'network'),
    plural(countContainers(endpoints), 'container'),
  ].join(' · ');
}

/** A host's silence shows in the facts some seconds before any host reports it as a problem. */
function silence() {
  // A host that has announced its shutdown is only a notice at first.
  const excused = (status?.NoticeDetails ?? []).filter(one => one.Code === 'host-unreachable').map(one => one.Subject);
  const count = status ? status.NodesKnown - status.NodesAlive - excused.length : 0;
  const silent = nodes.filter(node => ['suspect', 'dead'].includes(node.Status) && !excused.includes(node.Name))
    .map(node => node.Name);
  return count > 0 ? [{ Text: `No answer from ${names(silent) ?? plural(count, 'host')}`, Hosts: [status.Node] }] : [];
}

function show() {
  const failed = feeds.find(feed => feed.error !== '');
  const state = failed ? 'stale' : feeds.every(feed => feed.isCurrent) ? 'live' : 'loading';
  const since = failed?.at ? `As of ${failed.at.toLocaleTimeString('en-GB')}` : 'No data';
  const texts = { live: 'Live', loading: 'Loading …', stale: `${since}: ${failed?.error}` };
  if (byId('connection').textContent !== texts[state]) {
    byId('connection').textContent = texts[state];
  }

  document.body.dataset.state = state;
  hosts.isKnown = pulse.isCurrent;
  hosts.draw();

  const reported = [...ways.problems(id => hosts.nameOf(id)), ...told];
  const problems = reported.length > 0 ? reported : silence();
  byId('facts').textContent = status ? describeFacts() : '';
  trace.followProblems(problems);
  showProblems(problems, state);
  const count = failed ? '?' : number(problems.length);
  document.title = `${failed || problems.length > 0 ? `(${count}) ` : ''}MeshNet`;
}
