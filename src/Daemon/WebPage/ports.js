// @ts-check
// A container's ports in words.

/**
 * Each mapping with its address, and then the ports to which none leads.
 * @param {import('./attachments.js').Endpoint} endpoint
 */
export function portsOf({ Mappings, PublishedPorts, Ports }) {
  const mapped = Mappings.map(({ Address, HostPorts, ContainerPorts }) =>
    `${Address ? `${Address}:` : 'ingress '}${HostPorts} → ${ContainerPorts}`);

  // A host of an older version tells only its own ports.
  const unmapped = Mappings.some(mapping => mapping.Address) ? [] : PublishedPorts.map(port => `${port} (published)`);
  return [...mapped, ...unmapped, ...Ports.filter(port => !Mappings.some(one => one.ContainerPorts === port))];
}
