// @ts-check
// The daemon lists endpoints, one for each network that a container is attached to. The page shows and counts containers.

/**
 * @typedef {{ Id: string, Node: string, Network: string, Container: string, IsHost?: boolean, IsClient?: boolean,
 *   Health: string, NodeDead: boolean, Ports: string[], PublishedPorts: string[], IngressPorts: string[] }} Endpoint
 */

/**
 * The address of a host on an exposed network is an endpoint but no container, and so is a client's.
 * @param {Endpoint} endpoint
 */
export const isContainer = endpoint => !endpoint.IsHost && !endpoint.IsClient;

/**
 * Docker names the container only after its endpoint exists.
 * @param {Endpoint} endpoint
 */
export const keyOf = endpoint => (isContainer(endpoint) && endpoint.Container ? `${endpoint.Node} ${endpoint.Container}` : endpoint.Id);

/** @param {Endpoint} endpoint */
export const healthOf = endpoint => (endpoint.NodeDead ? 'host unreachable' : endpoint.Health);

/** @param {Endpoint} endpoint */
export const portsOf = endpoint => [
  ...endpoint.IngressPorts.map(port => `${port} (ingress)`),
  ...endpoint.PublishedPorts.map(port => `${port} (published)`),
  ...endpoint.Ports,
];

/** @param {Endpoint[]} endpoints */
export const countContainers = endpoints => new Set(endpoints.filter(isContainer).map(keyOf)).size;

/**
 * The endpoints of two containers on a network that they share. If there is none, any two, for which the trace says so.
 * @param {Endpoint[]} from
 * @param {Endpoint[]} to
 */
export function onSharedNetwork(from, to) {
  const shared = from.find(one => to.some(other => other.Network === one.Network)) ?? from[0];
  return [shared, to.find(other => other.Network === shared?.Network) ?? to[0]];
}
