using MeshNet.Protocol.Policy;

namespace MeshNet.Protocol.Containers;

/// <summary>One of this host's endpoints, which exists before Docker says whose it is.</summary>
internal sealed class TrackedEndpoint(NetworkView network, EndpointView view, TrackedContainer container)
{
    public EndpointFacts Facts { get; private set; } =
        new(network.Id, network.Record, NetworkPolicy.EgressListOf(network.Record), view, HasJoined: false);

    public NetworkId NetworkId => Facts.NetworkId;

    public NetworkRecord Network => Facts.Network;

    public EndpointView View => Facts.View;

    /// <summary>That of <see cref="View"/>, which decodes it each time.</summary>
    public string Title { get; private set; } = view.Title;

    public EndpointId Id => View.Id;

    public TrackedContainer Container { get; set; } = container;

    public bool HasExited { get; private set; } = view.HasExited;

    /// <summary>The container may be about to get a link on a gateway bridge for it.</summary>
    public bool AwaitsGateway { get; set; }

    /// <summary>Docker is disconnecting it, so its gateway is no longer the container's.</summary>
    public bool IsLeaving { get; set; }

    /// <summary>It admits nobody until its container's labels are known, which may have a policy.</summary>
    public bool IsClosed { get; set; }

    /// <summary>A search polls, so it begins during a start only if the first packets depend on the process.</summary>
    public bool NeedsProcess => View.Record.Health != EndpointHealth.Joining || Network.Mtu > 0 || HasOwnGateway;

    private bool HasOwnGateway { get; set; }

    /// <summary>The container whose list the mesh was last told, and the summary of that list.</summary>
    private (LocalContainer? Of, string? List)? Told { get; set; }

    public void Follow(EndpointView now)
    {
        Facts = Facts with { View = now };
        Title = now.Title;
        HasExited = now.HasExited;
        Told = null;
    }

    /// <returns>How DNS must serve it.</returns>
    public EndpointSandbox Join(NameSandbox place, bool usesOwnGateway)
    {
        Facts = Facts with { HasJoined = true };
        HasOwnGateway = usesOwnGateway && !Network.HasNatGateway;
        HasExited = false;
        IsLeaving = false;
        return new(Id, NetworkId, place.Path, place.EngineResolver, place.ResolverFile)
        {
            IsResolverFileForeign = place.IsResolverFileForeign,
            HasOwnGateway = HasOwnGateway && place.EngineResolver,
            IsPending = true,
        };
    }

    /// <returns>The request that tells the hosts which expose its network of a new list; null without one.</returns>
    public DescribeEgress? TakeEgressChange(LocalContainer container)
    {
        if (ReferenceEquals(Told?.Of, container) || container is { Labels: null, IsUnidentified: false })
        {
            return null;
        }

        string? former = Told is { } told ? told.List : View.Record.Labels.Find(ContainerLabels.EgressToHosts);
        string? list = container.MayHaveList ? ExposedHostRules.Summarize(container.Egress, Network) : null;
        Told = (container, list);
        return list == former ? null : new(Id, list);
    }
}
