namespace MeshNet.Protocol.Networks;

/// <summary>
/// Publishes the networks that this host's containers refer to (R13). Docker reports a container late, so a network
/// that is about to get one is claimed for it until then.
/// </summary>
public sealed class OwnUses(MeshContext context)
{
    private static readonly NetworkUse s_claim = NetworkUse.Of(["one that is being created"]);

    private ImmutableSortedDictionary<NetworkId, TimeSpan> _claims =
        ImmutableSortedDictionary<NetworkId, TimeSpan>.Empty;

    public bool IsClaimed(NetworkId network) => _claims.ContainsKey(network);

    public void Claim(NetworkId network)
    {
        if (IsClaimed(network) || context.Journal.Value(RecordKey.NetworkUse(network)) is null)
        {
            _claims = _claims.SetItem(network, context.Now + context.Settings.RequestTimeout);
            context.Journal.Put(RecordKey.NetworkUse(network), s_claim.Encode());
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
        context.Journal.Delete(RecordKey.NetworkUse(network));
        return true;
    }

    public void Report(ImmutableSortedDictionary<NetworkId, NetworkUse> uses)
    {
        _claims = _claims.RemoveRange(uses.Keys);
        foreach (LogEntry entry in context.Journal.Log.OfKind(RecordKind.NetworkUse))
        {
            if (!uses.ContainsKey(entry.Key.NetworkId) && !IsClaimed(entry.Key.NetworkId))
            {
                context.Journal.Delete(entry.Key);
            }
        }

        foreach ((NetworkId network, NetworkUse use) in uses)
        {
            context.Journal.Put(RecordKey.NetworkUse(network), WithHistory(network, use).Encode());
        }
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
    }

    /// <summary>A service keeps its age, and the aliases that Docker tells only while it runs.</summary>
    private NetworkUse WithHistory(NetworkId network, NetworkUse use)
    {
        if (use.Services.IsEmpty)
        {
            return use;
        }

        ValueArray<ComposeService> own =
            context.Journal.Value(RecordKey.NetworkUse(network)) is { } last ? NetworkUse.Decode(last).Services : [];
        ILookup<(string, string, string), ComposeService> known =
            own.ToLookup(one => (one.Project, one.Name, one.Bridge));
        IEnumerable<NetworkUse> all = context.Table.Network(network)?.Uses.Values ?? [];
        ulong next = all.SelectMany(one => one.Services).Select(one => one.Since).DefaultIfEmpty().Max() + 1;
        return use.WithServices(
            from service in use.Services
            let former = known[(service.Project, service.Name, service.Bridge)].FirstOrDefault()
            select service with { Since = former?.Since ?? next, Aliases = service.Aliases ?? former?.Aliases });
    }
}
