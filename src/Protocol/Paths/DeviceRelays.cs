namespace MeshNet.Protocol.Paths;

/// <summary>Reads from the WireGuard device which relay a peer has, so that a new daemon keeps that choice.</summary>
internal sealed class DeviceRelays(ImmutableArray<WireGuardPeer> device, TunnelCandidates candidates)
{
    private readonly ILookup<WireGuardKey?, NodeId> _hostsByKey =
        candidates.View.Tunnels.Keys.ToLookup(candidates.KeyOf);

    private readonly ILookup<IPAddress, WireGuardKey> _keysByAddress = device
        .SelectMany(entry => entry.Allowed, (entry, allowed) => (entry.Key, Address: allowed.BaseAddress))
        .ToLookup(held => held.Address, held => held.Key);

    /// <returns>The other host to which the device sends the peer's packets; null if there is none.</returns>
    public NodeId? RelayOf(NodeId peer)
    {
        if (_keysByAddress[candidates.Paths.AddressesOf(peer).Destination].FirstOrDefault() is not { } holder)
        {
            return null;
        }

        return _hostsByKey[holder].Where(host => host != peer).ToArray() is [var only] ? only : null;
    }
}
