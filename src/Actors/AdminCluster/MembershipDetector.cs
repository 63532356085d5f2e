using System.Runtime.CompilerServices;
using Akka.Configuration;
using Akka.Remote;

namespace MeshNet.Actors.AdminCluster;

/// <summary>
/// What Akka.Cluster asks whether a member can be reached: it says what membership says, so there are no heartbeats beside membership's. Akka makes
/// one for each member by its name in admin.conf, and tells its address only to an heir of this class.
/// </summary>
public sealed class MembershipDetector(Config config, EventStream events) : PhiAccrualFailureDetector(config, events)
{
    private readonly SilentHosts _silent = SilentHosts.Of(events);

    public override bool IsAvailable => !_silent.Contains(Address);
}

/// <summary>Members of the admin cluster that do not live any more. Detectors get nothing of ours from Akka but their system's event stream.</summary>
internal sealed class SilentHosts
{
    private static readonly ConditionalWeakTable<EventStream, SilentHosts> s_ofSystems = [];

    private volatile ImmutableSortedSet<string> _addresses = [];

    public static SilentHosts Of(EventStream events) => s_ofSystems.GetOrCreateValue(events);

    public void Are(IEnumerable<NodeId> hosts) =>
        _addresses = hosts.Select(host => AdminAddress.Of(host).ToString()).ToImmutableSortedSet(StringComparer.Ordinal);

    public bool Contains(string address) => _addresses.Contains(address);
}
