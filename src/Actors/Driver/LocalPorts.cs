using MeshNet.Protocol.Policy;
using MeshNet.Protocol.Services;

namespace MeshNet.Actors.Driver;

/// <summary>
/// This host's endpoints on one network, with their permitted source addresses and allow rules. Recomputed only when one of them, or an endpoint that their rules name,
/// changes.
/// </summary>
internal sealed class LocalPorts
{
    private NetworkView? _network;
    private ImmutableSortedSet<EndpointId> _locals = [];
    private ImmutableSortedDictionary<EndpointId, OverlayLink> _claimed = ImmutableSortedDictionary<EndpointId, OverlayLink>.Empty;

    /// <summary>The names used in rules, in lower case, and the directory that resolves them. The directory is kept only while there are any.</summary>
    private ImmutableSortedSet<string> _named = [];
    private ServiceDirectory? _senders;
    private bool _hostFollowsLists;

    /// <summary>The local endpoints whose address and MAC are known.</summary>
    public ImmutableArray<OverlayLink> Links { get; private set; } = [];

    /// <inheritdoc cref="OverlayPlan.Host"/>
    public OverlayLink? Host { get; private set; }

    /// <inheritdoc cref="OverlayPlan.Clients"/>
    public ImmutableArray<OverlayLink> Clients { get; private set; } = [];

    /// <param name="locals">The endpoints whose veths belong on this host.</param>
    /// <param name="claimed">Those of them that Docker has asked for, whether the replica has them or not.</param>
    public void Follow(NetworkView network, ImmutableSortedSet<EndpointId> locals, ImmutableSortedDictionary<EndpointId, OverlayLink> claimed)
    {
        bool isSame = _network is { } last
            && ReferenceEquals(locals, _locals)
            && ReferenceEquals(claimed, _claimed)
            && ReferenceEquals(network.Record, last.Record)
            && (_named.IsEmpty || NetworkView.HaveSameServices(last, network))
            && !NetworkView.EndpointChanges(last, network).Any(Concerns);
        (_network, _locals, _claimed) = (network, locals, claimed);
        if (isSame)
        {
            return;
        }

        EndpointView[] known = [.. locals.Select(network.Endpoints.GetValueOrDefault).OfType<EndpointView>()];
        _named =
        [
            .. known.SelectMany(endpoint => endpoint.Record.Allow ?? []).Where(rule => rule.From.Length > 0).Select(rule => NameComparer.Fold(rule.From)),
        ];

        // A name may end in a project, which is no part of its endpoints' names.
        _named = _named.Union(_named.Where(name => name.Contains('.')).Select(name => name[..name.LastIndexOf('.')]));
        _senders = _named.IsEmpty ? null : _senders?.Next(network) ?? ServiceDirectory.OfSenders(network);
        NetworkPolicy policy = new(network, _senders);
        Links =
        [
            .. from local in locals
               let endpoint = network.Endpoints.GetValueOrDefault(local)
               let link = endpoint is null ? claimed.GetValueOrDefault(local) : new OverlayLink(local, endpoint.Address, endpoint.Mac)
               where link is not null
               select policy.Apply(link, endpoint),
        ];
        Host = known.FirstOrDefault(endpoint => endpoint.IsHost) is { } host ? Links.First(link => link.Endpoint == host.Id) : null;
        _hostFollowsLists = known.Any(policy.FollowsEgressLists);
        Clients = [.. Links.IntersectBy(known.Where(endpoint => endpoint.IsClient).Select(endpoint => endpoint.Id), link => link.Endpoint)];
    }

    private bool Concerns(ItemChange<EndpointId, EndpointView> change) =>
        _locals.Contains(change.Key) || IsNamed(change.Old) || IsNamed(change.New) || ConcernsHost(change);

    private bool ConcernsHost(ItemChange<EndpointId, EndpointView> change) =>
        _hostFollowsLists || (Host is not null && ExposedHostRules.HasList(change.New));

    private bool IsNamed(EndpointView? endpoint) =>
        !_named.IsEmpty && endpoint is not null && NameIndex.PolicyNamesOf(endpoint).Any(_named.Contains);
}
