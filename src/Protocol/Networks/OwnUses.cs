namespace MeshNet.Protocol.Networks;

/// <summary>
/// Publishes the networks that this host's containers refer to (R13). Docker reports a container late, so a network
/// that is about to get one is claimed for it until then. An empty record stays where another host's prune would
/// otherwise remove a network that this host has used.
/// </summary>
public sealed class OwnUses(MeshContext context)
{
    private static readonly NetworkUse s_none = NetworkUse.Of([]);
    private static readonly NetworkUse s_claim = NetworkUse.Of(["one that is being created"]);

    private ImmutableSortedDictionary<NetworkId, TimeSpan> _claims =
        ImmutableSortedDictionary<NetworkId, TimeSpan>.Empty;

    /// <summary>The networks with removed services or an empty record, as they were at the last check.</summary>
    private ImmutableSortedDictionary<NetworkId, NetworkView?> _withRemoved =
        ImmutableSortedDictionary<NetworkId, NetworkView?>.Empty;

    public RemovedCopies Removed { get; } = new(context);

    /// <summary>What this host has published.</summary>
    public static NetworkUse Of(MeshContext context, NetworkId network) =>
        context.Journal.Value(RecordKey.NetworkUse(network)) is { } last ? NetworkUse.Decode(last) : s_none;

    public bool IsClaimed(NetworkId network) => _claims.ContainsKey(network);

    public void Claim(NetworkId network)
    {
        NetworkUse own = WithRemoved(network);
        if (IsClaimed(network) || !own.HasContainers)
        {
            _claims = _claims.SetItem(network, context.Now + context.Settings.RequestTimeout);
            Publish(network, s_claim with { Services = own.Services });
        }
    }

    /// <returns>False if there was no claim.</returns>
    public bool EndClaim(NetworkId network)
    {
        if (!IsClaimed(network))
        {
            return false;
        }

        _claims = _claims.Remove(network);
        Publish(network, s_none with { Services = WithRemoved(network).Services });
        return true;
    }

    public void Report(ReportNetworkUses report)
    {
        _claims = _claims.RemoveRange(report.Uses.Keys);
        IEnumerable<NetworkId> published =
            context.Journal.Log.OfKind(RecordKind.NetworkUse).Select(entry => entry.Key.NetworkId);
        NetworkId[] networks = [.. report.Uses.Keys.Union(published).Where(network => !IsClaimed(network))];
        foreach (NetworkId network in networks)
        {
            NetworkUse use = report.Uses.GetValueOrDefault(network, s_none);
            ServiceHistory history = new(context, context.Table.Network(network));
            Publish(network, use.WithServices(history.Next(WithRemoved(network).Services, use.Services, report)));
        }
    }

    /// <summary>Drops what this host remembers of a service's removed containers.</summary>
    public void Forget(string service)
    {
        Removed.Forget(IsForgotten);
        foreach (LogEntry entry in context.Journal.Log.OfKind(RecordKind.NetworkUse).ToArray())
        {
            NetworkUse own = Of(context, entry.Key.NetworkId);
            Publish(entry.Key.NetworkId, own with { Services = own.Services.Items.RemoveAll(IsForgotten) });
        }

        bool IsForgotten(ListedService one) => one.IsRemoved && NameComparer.AreOne(one.Title, service);
    }

    public void Advance()
    {
        foreach ((NetworkId network, TimeSpan until) in _claims)
        {
            if (until <= context.Now || context.Journal.Log.OfKind(RecordKind.Endpoint, network).Any())
            {
                EndClaim(network);
            }
        }

        foreach (NetworkView network in Removed.Networks.Where(network => !_withRemoved.ContainsKey(network.Id)))
        {
            Publish(network.Id, WithRemoved(network.Id));
        }

        foreach ((NetworkId id, NetworkView? last) in _withRemoved)
        {
            NetworkView? network = context.Table.Network(id);
            if (!ReferenceEquals(network, last))
            {
                NetworkUse own = Of(context, id);
                Publish(id, own.WithServices(new ServiceHistory(context, network).Needed(own.Services)));
            }
        }
    }

    /// <summary>What this host has published, and the copies from an earlier network of that name.</summary>
    private NetworkUse WithRemoved(NetworkId network)
    {
        NetworkUse own = Of(context, network);
        IEnumerable<string> titles = own.Services.Select(service => service.Title);
        return own.WithServices(own.Services.Concat(Removed.Of(network).ExceptBy(titles, service => service.Title)));
    }

    private bool NeedsMark(NetworkId id) =>
        context.Journal.Value(RecordKey.NetworkUse(id)) is not null
        && context.Table.Network(id) is { Closing: false } network
        && KeepLabel.PrunerOf(network.Record) is { } pruner
        && pruner != context.Self;

    private void Publish(NetworkId network, NetworkUse use)
    {
        Removed.Note(network, use.Services);
        bool marksFormerUse = !use.HasContainers && use.Services.IsEmpty && NeedsMark(network);
        _withRemoved = marksFormerUse || use.Services.Any(service => service.IsRemoved)
            ? _withRemoved.SetItem(network, context.Table.Network(network))
            : _withRemoved.Remove(network);
        if (use.HasContainers || !use.Services.IsEmpty || marksFormerUse)
        {
            NodeId? former = context.FormerIds.LastUserOf(network);
            context.Journal.Put(RecordKey.NetworkUse(network), (use with { Replaces = former }).Encode());
        }
        else
        {
            context.Journal.Delete(RecordKey.NetworkUse(network));
        }
    }
}
