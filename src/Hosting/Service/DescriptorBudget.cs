using MeshNet.Linux.Host;

namespace MeshNet.Hosting.Service;

/// <summary>
/// File descriptor quotas for everything that clients can make the daemon open. They total at most five eighths of the limit, so that a connection flood cannot starve
/// DNS, the driver or the store.
/// </summary>
/// <param name="Limit">The process's limit on open files.</param>
public readonly record struct DescriptorBudget(int Limit)
{
    /// <limit of="Connections" beyond="refused">Proxied ingress connections and UDP senders; at most 1/8 of the file limit</limit>
    private const int IngressMax = 1024;

    /// <limit of="Connections" beyond="closed">DNS connections of all containers; at most 1/16 of the file limit</limit>
    /// <limit of="Connections" beyond="not sent upstream">Upstream DNS queries in flight for all containers; at most 1/16 of the file limit</limit>
    private const int DnsMax = 4096;

    /// <limit of="Connections" beyond="closed">Connections to the HTTP API; at most 3/64 of the file limit</limit>
    private const int ManagementMax = 1000;

    /// <limit of="Connections" beyond="closed">Connections to the Docker API; at most 1/64 of the file limit</limit>
    private const int DockerApiMax = 256;

    public static DescriptorBudget Current => new(DescriptorLimit.Current);

    /// <summary>Proxied connections and UDP clients of all ingress ports, with two descriptors each. The cap bounds buffer memory.</summary>
    public int IngressConnections => Math.Min(IngressMax, Limit / 8);

    /// <summary>TCP connections to the DNS servers of all containers, with two descriptors each while a query is forwarded.</summary>
    public int DnsConnections => Math.Min(DnsMax, Limit / 16);

    public int UpstreamQueries => Math.Min(DnsMax, Limit / 16);

    /// <summary>Even an idle connection costs memory. Excess connections are closed without a response.</summary>
    public int ManagementConnections => Math.Min(ManagementMax, 3 * (Limit / 64));

    public int DockerApiConnections => Math.Min(DockerApiMax, Limit / 64);

    public int GossipConnections => Limit / 8;

    /// <summary>Containers and networks use descriptors without a quota, so warn before they run out.</summary>
    public Problem? Problem(int open) => open < Limit - (Limit / 10) ? null : DaemonProblems.FewDescriptors.Raise("", Limit.ToString(CultureInfo.InvariantCulture));
}
