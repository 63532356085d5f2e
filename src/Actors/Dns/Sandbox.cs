using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Dns;

/// <summary>The desired and actual DNS state of one sandbox.</summary>
internal sealed class Sandbox(NameSandbox place)
{
    /// <summary>How the next server will be started.</summary>
    public NameSandbox Place { get; set; } = place;

    /// <summary>The endpoints in it. A sandbox without any needs no server.</summary>
    public SortedDictionary<EndpointId, NetworkId> Endpoints { get; } = [];

    /// <summary>The <c>--link</c> aliases, visible only in this sandbox, by endpoint.</summary>
    public SortedDictionary<EndpointId, ImmutableArray<NameLink>> Links { get; } = [];

    /// <summary>The engine's last report on its container, or what a previous daemon saved of it; null before the first.</summary>
    public ContainerDns? Container { get; set; }

    /// <inheritdoc cref="NameTable.Lookups"/>
    public LookupRules? Lookups { get; set; }

    public SandboxState State { get; set; } = SandboxState.Waiting;

    /// <summary>The settings that the current server was started with.</summary>
    public NameSandbox? ServedPlace { get; set; }

    public INameServer? Server { get; set; }

    /// <summary>The last start, which gives the server when it succeeds.</summary>
    public Task<INameServer>? Starting { get; set; }

    /// <summary>Cancels the start in progress.</summary>
    public CancellationTokenSource? Start { get; set; }

    /// <summary>Why there is no server; null while there is one or none was tried.</summary>
    public string? Failure { get; set; }

    /// <summary>Those of its networks.</summary>
    public ImmutableArray<VirtualIp> VirtualIps { get; set; } = [];

    /// <summary>Those that its server has installed; null if its rules must be checked, because they were missed or could not be installed.</summary>
    public ImmutableArray<VirtualIp>? AppliedVirtualIps { get; set; } = [];

    public bool AreRulesCurrent => AppliedVirtualIps is { } applied && applied.SequenceEqual(VirtualIps);

    /// <summary>Why the rules for virtual IPs are not in place; null while they are.</summary>
    public string? VirtualIpError { get; set; }

    /// <summary>Restored DNS rules, which count as repaired once the container's queries are answered again (I10).</summary>
    public KernelResult? UnverifiedRepair { get; set; }

    public List<IActorRef> AwaitingServer { get; } = [];

    /// <summary>It holds the process of a container without a mesh network until the server runs.</summary>
    public IActorRef? Holder { get; set; }

    public List<IActorRef> AwaitingRelease { get; } = [];

    public SandboxStatus Status => new(Place.Path, [.. Endpoints.Values.Distinct().Order()], State, Failure ?? Server?.Error);

    public void LoseServer() => (State, Server, AppliedVirtualIps, VirtualIpError, UnverifiedRepair) = (SandboxState.Waiting, null, [], null, null);
}
