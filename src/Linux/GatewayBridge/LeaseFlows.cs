using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Firewall;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>
/// Deletes the conntrack entries of ended leases once another container starts, which may need their ports. Until then
/// they stay: a restarted container gets its address back, and so keeps the ports at which its peers know it.
/// </summary>
public sealed class LeaseFlows(GatewayHost host)
{
    private readonly HashSet<uint> _ended = [];
    private HashSet<uint> _present = [];

    public void Inherit(IEnumerable<GatewayLease> leases) => _present = [.. leases.Select(lease => lease.Address)];

    /// <exception cref="IOException">The kernel refused. The next call tries again.</exception>
    public void Follow(GatewayPlan plan)
    {
        HashSet<uint> present = [.. plan.Leases.Values.Select(lease => lease.Address)];
        bool hasNewcomer = present.Except(_present).Except(_ended).Any();
        _ended.UnionWith(_present);
        _ended.ExceptWith(present);
        if (hasNewcomer && _ended.Count > 0)
        {
            HashSet<IPAddress> gone = [.. _ended.Where(plan.Subnet.Contains).SelectMany(InBothFamilies)];
            using ConntrackOperations flows = ConntrackOperations.Open(host.Namespace);
            flows.DeleteOf(gone);
            _ended.Clear();
        }

        _present = present;

        IPAddress[] InBothFamilies(uint address) => plan.Ipv6 is { } ipv6
            ? [Ipv4.ToAddress(address), ipv6.Counterpart(address, plan.Subnet)]
            : [Ipv4.ToAddress(address)];
    }
}
