namespace MeshNet.Protocol.Endpoints;

/// <summary>Checks MACs for conflicts and chooses one for a new endpoint.</summary>
internal static class EndpointMacs
{
    /// <summary>The endpoint that has the MAC, on any host.</summary>
    private static EndpointView? HolderOf(MeshContext context, NetworkId network, MacAddress mac) =>
        context.Table.Endpoints(network).With(mac).FirstOrDefault();

    /// <summary>Why an endpoint cannot have the MAC that a user chose for it; null when it can, or nothing was chosen.</summary>
    /// <param name="mayBeCopy">Docker asks, so an updater may have copied it from the container's predecessor.</param>
    public static string? Refusal(MeshContext context, NetworkId network, MacAddress? wanted, bool mayBeCopy = false) =>
        wanted is not { } mac ? null
        : HolderOf(context, network, mac) is { } holder && !(mayBeCopy && MayShare(context, network, holder))
            ? $"MAC address {mac} is in use by {holder.Name} on {context.Table.NameOf(holder.Owner)}"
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

    /// <summary>
    /// As on a bridge, a successor can start before its predecessor ends. Not so where rules tell senders by their MAC.
    /// </summary>
    private static bool MayShare(MeshContext context, NetworkId network, EndpointView holder) =>
        holder is { IsHost: false, IsClient: false }
        && holder.Owner == context.Self
        && context.Table.Network(network) is { Record.DriverOptions.IsRouted: false }
        && !context.Table.Endpoints(network).All.Values
            .Any(endpoint => endpoint.Record.Allow?.Any(rule => rule.From.Length > 0) == true);
}
