using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Dns;

/// <summary>The desired and actual DNS state of one sandbox.</summary>
internal sealed class Sandbox(NameSandbox place)
{
    /// <summary>How the next server will be started.</summary>
    /// <summary>How many of its server's repairs have been reported.</summary>
    public long ReportedRepairs { get; set; }

    public NameSandbox Place { get; set; } = place;

    /// <summary>The endpoints in it. A sandbox without any needs no server.</summary>
    public SortedDictionary<EndpointId, NetworkId> Endpoints { get; } = [];

    /// <summary>The <c>--link</c> aliases, visible only in this sandbox, by endpoint.</summary>
    public SortedDictionary<EndpointId, ImmutableArray<NameLink>> Links { get; } = [];

    /// <summary>The engine's last report on its container, or what a previous daemon saved of it; null before the first.</summary>
    public ContainerDns? Container { get; set; }

    public SandboxState State { get; set; } = SandboxState.Waiting;

    /// <summary>Distinguishes the current server's messages from a previous one's.</summary>
    public long Attempt { get; set; }

    /// <summary>The settings that the current server was started with.</summary>
    public NameSandbox? ServedPlace { get; set; }

    public INameServer? Server { get; set; }

    /// <summary>The last start, which gives the server when it succeeds.</summary>
    public Task<INameServer>? Starting { get; set; }

    /// <summary>Cancels the start in progress.</summary>
    public CancellationTokenSource? Start { get; set; }

    /// <summary>Why there is no server; null while there is one or none was tried.</summary>
    public string? Failure { get; set; }

    /// <summary>A failed start is not retried until the delay has passed or a new request arrives.</summary>
    public bool Pausing { get; set; }

    public List<IActorRef> AwaitingServer { get; } = [];

    public List<IActorRef> AwaitingRelease { get; } = [];

    public SandboxStatus Status => new(
        Place.Path, [.. Endpoints.Values.Distinct().Order()], State, Failure ?? Server?.Error, Server?.Repairs ?? 0);

    /// <summary>The request from which the next daemon resumes serving one of its endpoints.</summary>
    public ServeSandbox RequestFor(EndpointId endpoint) => new(endpoint, Endpoints[endpoint], Place.Path, Place.EngineResolver, Place.ResolverFile)
    {
        IsResolverFileForeign = Place.IsResolverFileForeign,
        Servers = Container?.Servers ?? [],
        HasLocalNetworks = Container is { LocalNetworks.IsEmpty: false },
    };
}
