using MeshNet.Docker.Engine;
using MeshNet.Hosting.Service;

namespace MeshNet.Dns;

/// <summary>Settings of the DNS servers; the defaults suit everyday use.</summary>
public sealed record NameServerSettings
{
    /// <limit of="Connections" beyond="closed">DNS connections of one container</limit>
    /// <limit of="Connections" beyond="refused">Upstream DNS queries in flight for one container</limit>
    private const int PerSandboxMax = 1024;

    /// <summary>TTL of answers. Short, since containers come and go.</summary>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The interval of the heartbeat that keeps a sandbox's DNS redirect active.</summary>
    public TimeSpan AliveInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long after the last heartbeat queries fall back to Docker's resolver.</summary>
    public TimeSpan FailOpen { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Upstream DNS servers; if empty, those in <see cref="HostResolverFile"/>.</summary>
    public IReadOnlyList<IPEndPoint> Upstreams { get; init; } = [];

    public string HostResolverFile { get; init; } = "/etc/resolv.conf";

    public string DockerdPidFile { get; init; } = DockerdConfiguration.PidFile;

    public string DockerdConfigFile { get; init; } = DockerdConfiguration.ConfigFile;

    /// <summary>For all attempts together. Docker's resolver takes up to 12 s; resolver libraries give up between 5 and 30 s.</summary>
    public TimeSpan ForwardTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Timeout for Docker's resolver in a sandbox without egress, where it can only resolve its own names and does so at once.</summary>
    public TimeSpan EngineNameTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Timeout for one upstream server before the next is tried.</summary>
    public TimeSpan UpstreamTimeout { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>
    /// How long to wait for an announced sandbox to appear. Docker takes 0.1–0.2 s, or minutes when a busy host starts dozens of containers at once. The wait
    /// is cancelled if the container stops first.
    /// </summary>
    public TimeSpan SandboxAppears { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long an answer is delayed until its container has started. Some resolver libraries time out after one second.</summary>
    public TimeSpan StartWait { get; init; } = TimeSpan.FromMilliseconds(800);

    /// <summary>How long queries that depend on a container's <c>--dns</c> or other networks wait for the engine to report them. It usually takes 50 ms.</summary>
    public TimeSpan EngineReportWait { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>A connection without a query for this long is closed.</summary>
    public TimeSpan ConnectionIdle { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Forwarded queries in flight per sandbox, as in Docker's resolver; more are refused.</summary>
    public int ForwardsPerSandboxMax { get; init; } = PerSandboxMax;

    /// <summary>Upstream queries in flight across all sandboxes; more are not sent upstream.</summary>
    public int UpstreamQueriesMax { get; init; } = DescriptorBudget.Current.UpstreamQueries;

    /// <summary>Open TCP connections of one sandbox; more are closed at once.</summary>
    public int ConnectionsPerSandboxMax { get; init; } = PerSandboxMax;

    /// <summary>Open TCP connections across all sandboxes.</summary>
    public int ConnectionsMax { get; init; } = DescriptorBudget.Current.DnsConnections;
}
