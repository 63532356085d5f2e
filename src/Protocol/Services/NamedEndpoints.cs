namespace MeshNet.Protocol.Services;

/// <summary>Endpoints that share a name, and which of them are the readiest for requests.</summary>
/// <param name="endpoints">In the order of their ids.</param>
public sealed class NamedEndpoints(params ImmutableArray<EndpointView> endpoints)
{
    public static readonly NamedEndpoints None = new();

    /// <summary>A cache of the last result of <see cref="Nearest"/>.</summary>
    private Tier? _nearest;

    public ImmutableArray<EndpointView> Endpoints => endpoints;

    /// <summary>The first group of readiness that has a container. A single one counts unless it has exited.</summary>
    public ImmutableArray<EndpointView> Readiest => Answer.Readiest;

    /// <summary>The addresses of <see cref="Readiest"/>.</summary>
    public ImmutableArray<uint> Addresses => Answer.Addresses;

    /// <summary>Those of <see cref="Addresses"/> whose containers have not turned IPv6 off.</summary>
    public ImmutableArray<uint> AddressesWithIpv6 => Answer.WithIpv6;

    /// <summary>None of them runs yet.</summary>
    public bool AreJoining => Answer.AreJoining;

    /// <summary>At least one of them is ready, on a host that is alive.</summary>
    public bool HasHealthy => Answer.AreHealthy;

    /// <summary>The same endpoints, with an answer that ignores their health.</summary>
    public NamedEndpoints WhateverTheirHealth => field ??= new(endpoints) { IgnoresHealth = true };

    /// <summary>A cache for <see cref="ServiceDirectory"/>. A race between threads only repeats the work.</summary>
    internal NameHolders? Holders { get; set; }

    private bool IgnoresHealth { get; init; }

    /// <summary>Computed lazily on any thread; a race only repeats the work.</summary>
    private Found Answer => field ??= Find();

    /// <summary>The smallest rank gets the requests. A drained container yields only to an equal.</summary>
    public static (bool IsOnDeadHost, int Health, bool IsDrained) RankOf(EndpointView endpoint) =>
        (endpoint.IsOnDeadHost, endpoint.Record.Health.Rank(), endpoint.IsDrained);

    /// <summary>It can serve requests, drained or not.</summary>
    public static bool IsReady(EndpointView endpoint) => RankOf(endpoint) is (false, Readiness.Ready, _);

    /// <summary>It can take the requests of a drained container.</summary>
    public static bool IsInRotation(EndpointView endpoint) => IsReady(endpoint) && !endpoint.IsDrained;

    public bool Contains(EndpointId id) => IndexOf(id) is var at && at < endpoints.Length && endpoints[at].Id == id;

    /// <summary>The first group with a healthy container: this host's, those of the near hosts, or else all.</summary>
    public NamedEndpoints Nearest(NodeId self, ImmutableSortedSet<NodeId> near)
    {
        Tier? nearest = _nearest;
        if (nearest is null || nearest.Self != self || nearest.Near != near)
        {
            nearest = new(self, near, FindNearest(self, near));
            _nearest = nearest;
        }

        return nearest.Endpoints;
    }

    public NamedEndpoints With(EndpointView endpoint) => new(endpoints.Insert(IndexOf(endpoint.Id), endpoint));

    /// <param name="endpoint">One of them.</param>
    public NamedEndpoints Without(EndpointView endpoint) => new(endpoints.RemoveAt(IndexOf(endpoint.Id)));

    private NamedEndpoints FindNearest(NodeId self, ImmutableSortedSet<NodeId> near)
    {
        NamedEndpoints[] tiers =
        [
            new([.. endpoints.Where(one => one.Owner == self)]),
            new([.. endpoints.Where(one => near.Contains(one.Owner))]),
        ];
        return tiers.FirstOrDefault(tier => tier.Readiest.Any(IsInRotation), this);
    }

    /// <summary>If two endpoints claim one address, only the winner is returned (R10).</summary>
    private Found Find()
    {
        ImmutableArray<EndpointView> best =
        [
            .. endpoints.Where(one => one.HasAddress && !one.HasExited)
                .GroupBy(one => IgnoresHealth ? (one.IsOnDeadHost, Readiness.Ready, false) : RankOf(one))
                .OrderBy(group => group.Key)
                .Take(1)
                .SelectMany(group => group),
        ];
        return new(
            best,
            [.. best.Select(one => one.Address)],
            [.. best.Where(one => !one.Record.Labels.Has(ContainerLabels.Ipv6Off)).Select(one => one.Address)],
            AreJoining: !best.IsEmpty && best.All(one => one.Record.Health == EndpointHealth.Joining),
            AreHealthy: best.Any(IsReady));
    }

    /// <summary>The endpoint's index or insertion point.</summary>
    private int IndexOf(EndpointId id)
    {
        int low = 0;
        int high = endpoints.Length;
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = endpoints[middle].Id < id ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private sealed record Tier(NodeId Self, ImmutableSortedSet<NodeId> Near, NamedEndpoints Endpoints);

    private sealed record Found(
        ImmutableArray<EndpointView> Readiest,
        ImmutableArray<uint> Addresses,
        ImmutableArray<uint> WithIpv6,
        bool AreJoining,
        bool AreHealthy);
}
