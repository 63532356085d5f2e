namespace MeshNet.Actors.Plugin;

/// <summary>
/// To the plugin: NetworkDriver.Join. Looks up the container's name, replicates the endpoint, creates its veth and starts DNS in the sandbox. Reply:
/// <see cref="SandboxJoined"/> or <see cref="Refused"/>.
/// </summary>
/// <param name="SandboxPath">The file that is, or will be, the container's network namespace.</param>
/// <param name="Ports">The <c>-p</c> bindings; used only if MeshNet provides egress.</param>
public sealed record JoinSandbox(
    string EngineNetworkId, EndpointId Endpoint, string EngineEndpointId, string SandboxPath, ImmutableArray<PublishedPort> Ports)
{
    /// <summary>The network has IPv6, but the container has turned it off.</summary>
    public bool IsIpv6Off { get; init; }
}

/// <param name="InterfaceName">The link that Docker is to move into the sandbox.</param>
/// <param name="OwnGateway">MeshNet provides egress, so Docker must not.</param>
public sealed record SandboxJoined(string InterfaceName, bool OwnGateway)
{
    /// <summary>The sandbox's <see cref="MulticastRoutes"/>, if they lead to this network.</summary>
    public ValueArray<IPNetwork> Multicast { get; init; }

    /// <summary>The on-link subnets other than that of the sandbox's own address.</summary>
    public ImmutableArray<Block> OtherSubnets { get; init; } = [];

    /// <summary>The sandbox's IPv6 default gateway; null if it has another, or none.</summary>
    public IPAddress? Ipv6Gateway { get; init; }

    /// <summary>The gateways for Docker's default routes, on a single-interface network.</summary>
    public NatEndpoint? Nat { get; init; }

    /// <summary>The sandbox already has MeshNet's egress interface. Docker does not know that, and would pick its name again.</summary>
    public bool HasEgressInterface { get; init; }
}

/// <summary>To the plugin: NetworkDriver.Leave. Reply: <see cref="Acknowledged"/>, before the teardown.</summary>
public sealed record LeaveSandbox(string EngineNetworkId, EndpointId Endpoint);

/// <summary>From a join to the plugin: MeshNet must provide this sandbox's egress.</summary>
internal sealed record SandboxWithoutGateway(JoinSandbox Join, string Address);

/// <summary>To the plugin: this host is in a mesh, and these are the actors to ask.</summary>
public sealed record MeshEntered(MeshActors Actors);

/// <summary>To the plugin: Docker's calls wait for the next <see cref="MeshEntered"/>.</summary>
public sealed record MeshRestarting;

/// <summary>To the plugin: this host is in no mesh, not yet or not any more.</summary>
public sealed record MeshAbsent
{
    public static readonly MeshAbsent Instance = new();
}
