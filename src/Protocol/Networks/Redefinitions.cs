namespace MeshNet.Protocol.Networks;

/// <summary>
/// Networks that a user removed and created again with another definition, as Compose does after a change, while other hosts still used the old one (ADR 31). Such
/// a network stays a draft, with its name, and takes no containers until the old one is gone.
/// </summary>
internal sealed class Redefinitions(MeshContext context, NetworkBindings bindings)
{
    /// <summary>Far longer than the mirror of a removed network is held back.</summary>
    private static readonly TimeSpan s_memory = TimeSpan.FromMinutes(1);

    private readonly SortedDictionary<NetworkId, TimeSpan> _refusedAt = [];

    /// <summary>The drafts that wait for their name to become free. No other draft has a name.</summary>
    public IEnumerable<NetworkRecord> Waiting => bindings.All.Select(binding => binding.Draft).OfType<NetworkRecord>().Where(draft => draft.Name.Length > 0);

    public void NoteRefusedRemoval(NetworkId network)
    {
        foreach (NetworkId old in _refusedAt.Keys.Where(id => !WasRemoved(id)).ToArray())
        {
            _refusedAt.Remove(old);
        }

        _refusedAt[network] = context.Now;
    }

    /// <summary>Keeps a draft under its name if it redefines a network.</summary>
    /// <param name="named">The binding's draft, with name and labels.</param>
    /// <returns>Why it has to wait; null if it redefines nothing.</returns>
    public string? TryKeep(NetworkBinding binding, NetworkRecord named)
    {
        if (Redefined(named) is not { } present || !(WasRemoved(present.Id) || binding.Draft!.Name.Length > 0))
        {
            return null;
        }

        bindings.Keep(binding with { Draft = named });

        // This host's containers now refer to the new definition, and must not keep the old one alive.
        context.Journal.Delete(RecordKey.NetworkUse(present.Id));
        return Refusal(present, named);
    }

    /// <summary>The open network of a draft's name, if it has another definition.</summary>
    public NetworkView? Redefined(NetworkRecord draft) =>
        context.Table.OpenByName(draft.Name) is { } present && present.Record.Name == draft.Name && !NetworkDifferences.Of(present.Record, draft).IsEmpty ? present : null;

    public string Refusal(NetworkView present, NetworkRecord draft) => NetworkUsers.RefusalToRedefine(
        context, present with { Uses = present.Uses.Remove(context.Self) }, NetworkDifferences.Of(present.Record, draft));

    /// <summary>Why a draft is about to be discarded although nothing differs any more; null if it is not. A start would otherwise wait for its name in vain.</summary>
    public string? Superseded(NetworkRecord draft) => context.Table.OpenByName(draft.Name) is null
        ? null
        : $"another host has just created network {draft.Name} with the same definition, and this host is switching to that one: repeat this command";

    private bool WasRemoved(NetworkId network) => _refusedAt.TryGetValue(network, out TimeSpan at) && context.Now - at < s_memory;
}
