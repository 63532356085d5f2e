using MeshNet.Node.Daemon;

namespace MeshNet.Node.Dns;

/// <summary>How the name servers work; the defaults are right for everyday use.</summary>
public sealed record NameServerSettings
{
    /// <summary>How long an asker may keep an answer. Short, since containers come and go.</summary>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How often a sandbox is told that we answer for it.</summary>
    public TimeSpan AliveInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long queries still come to a daemon that has gone, before Docker's own resolver gets them again.</summary>
    public TimeSpan FailOpen { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Servers for names of the outside; none: those of <see cref="HostResolverFile"/>.</summary>
    public IReadOnlyList<IPEndPoint> Upstreams { get; init; } = [];

    public string HostResolverFile { get; init; } = "/etc/resolv.conf";

    /// <summary>For all attempts together. Docker's resolver takes up to 12 s; resolver libraries give up between 5 and 30 s.</summary>
    public TimeSpan ForwardTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long to wait for Docker's resolver where it can know only names of its own, which it answers at once.</summary>
    public TimeSpan EngineNameTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long to wait for one outside server before the next is asked.</summary>
    public TimeSpan UpstreamTimeout { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>
    /// How long a sandbox may take to appear after we were told of it. Docker takes 0.1–0.2 s, and minutes where a busy host starts
    /// dozens of containers at once; whatever ends a container in between ends the wait.
    /// </summary>
    public TimeSpan SandboxAppears { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long an answer waits for its container to start. Resolver libraries that are in a hurry give up after a second.</summary>
    public TimeSpan StartWait { get; init; } = TimeSpan.FromMilliseconds(800);

    /// <summary>A connection without a query for this long is closed.</summary>
    public TimeSpan ConnectionIdle { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Queries of one sandbox that may wait for another resolver's answer; more are refused.</summary>
    public int ForwardsPerSandboxMax { get; init; } = 256;

    /// <summary>Queries of all sandboxes that may wait for an outside server; more get no outside answer.</summary>
    public int UpstreamQueriesMax { get; init; } = DescriptorBudget.Current.UpstreamQueries;

    /// <summary>Open TCP connections of one sandbox; more are closed at once.</summary>
    public int ConnectionsPerSandboxMax { get; init; } = 32;

    /// <summary>The same for all sandboxes together.</summary>
    public int ConnectionsMax { get; init; } = DescriptorBudget.Current.DnsConnections;
}
