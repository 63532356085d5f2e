using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Driver;

/// <summary>
/// This host's endpoints on one network: as whom each may speak, and whom it lets in. They stay as they are until one of them changes, or somebody
/// whom a rule of theirs names.
/// </summary>
internal sealed class LocalPorts
{
    private NetworkView? _network;
    private ImmutableSortedSet<EndpointId> _locals = [];
    private ImmutableSortedDictionary<EndpointId, OverlayLink> _claimed = ImmutableSortedDictionary<EndpointId, OverlayLink>.Empty;

    /// <summary>Whom the rules name, in lower case, and who is called so. The index is only kept while a rule names somebody.</summary>
    private ImmutableSortedSet<string> _named = [];
    private NameIndex _names = NameIndex.Empty;

    /// <summary>Those whose address and MAC are known.</summary>
    public ImmutableSortedDictionary<EndpointId, OverlayLink> Links { get; private set; } = ImmutableSortedDictionary<EndpointId, OverlayLink>.Empty;

    /// <summary>What those let in that do not let in everything.</summary>
    public ImmutableSortedDictionary<EndpointId, ImmutableArray<AllowEntry>> AllowEntries { get; private set; } =
        ImmutableSortedDictionary<EndpointId, ImmutableArray<AllowEntry>>.Empty;

    /// <param name="locals">The endpoints whose veths belong on this host.</param>
    /// <param name="claimed">Those of them that Docker has asked for, whether the replica has them or not.</param>
    public void Follow(NetworkView network, ImmutableSortedSet<EndpointId> locals, ImmutableSortedDictionary<EndpointId, OverlayLink> claimed)
    {
        bool isSame = _network is { } last
            && ReferenceEquals(locals, _locals)
            && ReferenceEquals(claimed, _claimed)
            && ReferenceEquals(network.Record, last.Record)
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
        _names = _named.IsEmpty ? NameIndex.Empty : _names.Next(network.Endpoints);
        NetworkPolicy policy = new(network, _names);
        Links = locals.Select(local => network.Endpoints.GetValueOrDefault(local) is { } endpoint
                ? new OverlayLink(local, endpoint.Address, endpoint.Mac)
                : claimed.GetValueOrDefault(local))
            .OfType<OverlayLink>()
            .ToImmutableSortedDictionary(station => station.Endpoint, station => station);
        AllowEntries = locals.Select(local => (Id: local, AllowEntries: policy.Of(network.Endpoints.GetValueOrDefault(local))))
            .Where(local => local.AllowEntries is not null)
            .ToImmutableSortedDictionary(local => local.Id, local => local.AllowEntries!.Value);
    }

    private bool Concerns(ItemChange<EndpointId, EndpointView> change) =>
        _locals.Contains(change.Key) || IsNamed(change.Old) || IsNamed(change.New);

    private bool IsNamed(EndpointView? endpoint) => !_named.IsEmpty && endpoint is not null && NameIndex.NamesOf(endpoint).Any(_named.Contains);
}
