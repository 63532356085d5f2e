// @ts-check
// The daemon lists endpoints, one for each network that a container is attached to. The page shows and counts containers.

/**
 * @typedef {{ Id: string, Node: string, Network: string, Container: string, IsHost?: boolean, IsClient?: boolean,
 *   Name: string, QualifiedName: string, Project: string, Services: string[], Health: string, NodeDead: boolean,
 *   Address: string, IPv6Address: string, VirtualIps: string[], Ports: string[], PublishedPorts: string[],
 *   IngressPorts: string[], Mappings: { Address: string, HostPorts: string, ContainerPorts: string }[] }} Endpoint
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

/** @param {Endpoint[]} endpoints */
export const countContainers = endpoints => new Set(endpoints.filter(isContainer).map(keyOf)).size;

/**
 * The endpoints of two containers on a network that they share. If there is none, any two, for which the trace says so.
 * @param {Endpoint[]} from
 * @param {Endpoint[]} to
 * @param {string} preferred a network's name
 */
export function onSharedNetwork(from, to, preferred) {
  const all = from.filter(one => to.some(other => other.Network === one.Network));
  const shared = all.find(one => one.Network === preferred) ?? all[0] ?? from[0];
  return [shared, to.find(other => other.Network === shared?.Network) ?? to[0]];
}
