namespace MeshNet.Docker.Import.Bridges;

/// <summary>Finds the containers that rely on an address which a move changes. Pure.</summary>
internal sealed class AddressUses(HostSurvey host, string network, Findings findings)
{
    private const string Remedy = "use the name host.docker.internal instead, with "
        + "'--add-host host.docker.internal:host-gateway'";

    /// <summary>What a container calls at the gateways of these subnets.</summary>
    public static IEnumerable<IPEndPoint> GatewaysOf(HostContainer container, IEnumerable<EnginePool> pools) =>
        container.Contacts.Where(contact => pools.Any(pool => Addressing.GatewayOf(pool) == $"{contact.Address}"));

    public void CheckAutomatic()
    {
        Dictionary<string, string> automatic = host.Containers
            .Where(owner => owner.On(network) is { FixedAddress: "", Address.Length: > 0 })
            .DistinctBy(owner => owner.On(network)!.Address)
            .ToDictionary(owner => owner.On(network)!.Address, owner => owner.Name);
        foreach (HostContainer user in host.Containers.Where(container => container.Running))
        {
            foreach (string address in user.Contacts.Select(contact => $"{contact.Address}").Intersect(automatic.Keys))
            {
                findings.Block(
                    "address-named",
                    $"the settings of container {user.Name} name {address}, the automatic address of "
                        + $"{automatic[address]}, which changes: use that container's name, or fix its address");
            }
        }
    }

    /// <param name="before">The subnets whose gateways lead to the host now.</param>
    /// <param name="after">Those whose gateways do so afterwards, for the network's containers.</param>
    /// <param name="isToMesh">The host itself then no longer has the gateway's address.</param>
    public void CheckGateways(ImmutableArray<EnginePool> before, IEnumerable<EnginePool> after, bool isToMesh)
    {
        ImmutableArray<HostContainer> users = host.UsersOf(network);
        foreach (EnginePool pool in before)
        {
            string gateway = Addressing.GatewayOf(pool);
            bool stays = after.Any(other => Addressing.GatewayOf(other) == gateway);
            if (!stays)
            {
                findings.Warn(
                    "gateway-changes",
                    $"containers no longer reach this host at the gateway's address {gateway}. If a configuration "
                        + $"file names it, {Remedy}");
            }

            foreach (HostContainer container in stays && !isToMesh ? [] : host.Containers)
            {
                bool keepsPath = stays && users.Any(user => user.Id == container.Id);
                if (container.Ports.Any(port => port.Address == gateway))
                {
                    findings.Block(
                        "gateway-in-use",
                        $"container {container.Name} publishes a port at the gateway's address {gateway}, which the "
                            + "host loses: publish it at another address");
                }
                else if (GatewaysOf(container, [pool]).Any(contact => !keepsPath || HasOwnServer(contact)))
                {
                    findings.Block(
                        "gateway-in-use",
                        $"container {container.Name} reaches this host at the gateway's address {gateway}, which the "
                            + $"host loses: {Remedy}");
                }
            }
        }
    }

    /// <summary>A server of the host listens at that very address, and not at all addresses.</summary>
    private bool HasOwnServer(IPEndPoint contact) => host.Servers.Any(
        server => server.Address.Equals(contact.Address) && (contact.Port == 0 || contact.Port == server.Port));
}
