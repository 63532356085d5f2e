namespace MeshNet.Protocol.Endpoints;

/// <summary>Checks MACs for conflicts and chooses one for a new endpoint.</summary>
internal static class EndpointMacs
{
    /// <summary>The endpoint that has the MAC, on any host.</summary>
    private static EndpointView? HolderOf(MeshContext context, NetworkId network, MacAddress mac) =>
        context.Table.Endpoints(network).With(mac).FirstOrDefault();

    /// <summary>Why an endpoint cannot have the MAC that a user chose for it; null when it can, or nothing was chosen.</summary>
    public static string? Refusal(MeshContext context, NetworkId network, MacAddress? wanted) =>
        wanted is not { } mac ? null
        : HolderOf(context, network, mac) is { } holder ? $"MAC address {mac} is in use by {holder.Name} on {context.Table.NameOf(holder.Owner)}"
        : context.Table.Network(network) is { } known && mac == DerivedMac.Of(network, known.Record.Gateway)
            ? $"MAC address {mac} belongs to the network's gateway: choose another"
        : null;

    /// <summary>The derived MAC, or a random one if a user has assigned that MAC to a container with another address.</summary>
    /// <param name="created">This host's endpoints that have no record yet.</param>
    public static MacAddress For(MeshContext context, IEnumerable<OwnEndpoint> created, NetworkId network, uint address)
    {
        MacAddress derived = DerivedMac.Of(network, address);
        bool isTaken = (HolderOf(context, network, derived) is { } holder && holder.Address != address)
            || created.Any(other => other.Network == network && other.Record.Mac == derived && other.Record.Address != address);
        return isTaken ? MacAddress.LocallyAdministered(context.Random.NextUInt64()) : derived;
    }
}
