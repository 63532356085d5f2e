using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Tunnel;

/// <summary>
/// The desired state of this host's WireGuard tunnels for encrypted networks: a pure function of the mesh view. Hosts use their underlay addresses inside the tunnels
/// too, so an overlay's tables are the same with or without encryption.
/// </summary>
/// <param name="Vtep">This host's address.</param>
/// <param name="Mtu">The tunnel MTU.</param>
/// <param name="Secret">The shared secret that both ends need.</param>
public sealed record TunnelPlan(IPAddress Vtep, int Mtu, ImmutableArray<TunnelPeer> Peers, ClusterSecret Secret)
{
    /// <summary>Keep unknown peers: until the replica is synced, they may be members.</summary>
    public bool KeepsUnknown { get; init; }

    /// <returns>Null while the mesh has no encrypted network, or this host has no record in it.</returns>
    public static TunnelPlan? Of(MeshView view)
    {
        if (!view.Nodes.TryGetValue(view.Self, out NodeRecord? self) || view.Secret is not { } secret || !view.Networks.Values.Any(network => network.IsEncrypted))
        {
            return null;
        }

        return new(
            self.Vtep,
            NetworkPlanner.TunnelMtuOver(view),
            [
                .. from host in view.Nodes
                   where host.Key != view.Self && host.Value.Vtep.AddressFamily == self.Vtep.AddressFamily && !host.Value.Vtep.Equals(self.Vtep)
                   let tunnel = view.Tunnels.GetValueOrDefault(host.Key)
                   let key = tunnel?.Key
                   where key is not null
                   select new TunnelPeer(key, host.Value.Vtep, tunnel.Port),
            ],
            secret)
        {
            KeepsUnknown = !view.IsSynced,
        };
    }

    public bool Equals(TunnelPlan? other) =>
        other is not null && Vtep.Equals(other.Vtep) && Mtu == other.Mtu && Secret.Equals(other.Secret) && KeepsUnknown == other.KeepsUnknown
            && Peers.AsSpan().SequenceEqual(other.Peers.AsSpan());

    public override int GetHashCode() => HashCode.Combine(Vtep, Mtu, Peers.Length);
}

/// <summary>A WireGuard peer.</summary>
public sealed record TunnelPeer(WireGuardKey Key, IPAddress Vtep, ushort Port);
