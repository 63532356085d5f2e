using MeshNet.Linux.Host;
using MeshNet.Node.Health;

namespace MeshNet.Node.Daemon;

/// <summary>
/// File descriptor quotas for everything that clients can make the daemon open. They total at most five eighths of the limit, so that a connection flood cannot starve
/// DNS, the driver or the store.
/// </summary>
/// <param name="Limit">The process's limit on open files.</param>
internal readonly record struct DescriptorBudget(int Limit)
{
    public static DescriptorBudget Current => new(DescriptorLimit.Current);

    /// <summary>Proxied connections and UDP clients of all ingress ports, with two descriptors each. The cap bounds buffer memory.</summary>
    public int IngressConnections => Math.Min(1024, Limit / 8);

    /// <summary>TCP connections to the DNS servers of all containers, with two descriptors each while a query is forwarded.</summary>
    public int DnsConnections => Math.Min(4096, Limit / 16);

    public int UpstreamQueries => Math.Min(4096, Limit / 16);

    /// <summary>Even an idle connection costs memory. Excess connections are closed without a response.</summary>
    public int ManagementConnections => Math.Min(1000, 3 * (Limit / 64));

    public int DockerApiConnections => Math.Min(256, Limit / 64);

    public int GossipConnections => Limit / 8;

    /// <summary>Containers and networks use descriptors without a quota, so warn before they run out.</summary>
    public Problem? Problem(int open) => open < Limit - (Limit / 10) ? null : DaemonProblems.FewDescriptors.Raise("", Limit.ToString(CultureInfo.InvariantCulture));
}
