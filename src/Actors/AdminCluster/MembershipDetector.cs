using System.Runtime.CompilerServices;
using Akka.Configuration;
using Akka.Remote;

namespace MeshNet.Actors.AdminCluster;

/// <summary>
/// An Akka.Cluster failure detector backed by mesh membership, so Akka needs no heartbeats of its own. Akka creates one per member from the type name in admin.conf, and
/// passes the member's address only to subclasses of this base class.
/// </summary>
public sealed class MembershipDetector(Config config, EventStream events) : PhiAccrualFailureDetector(config, events)
{
    private readonly UnreachableHosts _silent = UnreachableHosts.Of(events);

    public override bool IsAvailable => !_silent.Contains(Address);
}

/// <summary>Admin cluster members that are no longer alive. Keyed by event stream, the only shared object that Akka passes to a detector.</summary>
internal sealed class UnreachableHosts
{
    private static readonly ConditionalWeakTable<EventStream, UnreachableHosts> s_ofSystems = [];

    private volatile ImmutableSortedSet<string> _addresses = [];

    public static UnreachableHosts Of(EventStream events) => s_ofSystems.GetOrCreateValue(events);

    public void Are(IEnumerable<NodeId> hosts) =>
        _addresses = hosts.Select(host => AdminAddress.Of(host).ToString()).ToImmutableSortedSet(StringComparer.Ordinal);

    public bool Contains(string address) => _addresses.Contains(address);
}
