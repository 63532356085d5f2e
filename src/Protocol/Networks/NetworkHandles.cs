using MeshNet.Protocol.Ipam;

namespace MeshNet.Protocol.Networks;

/// <summary>
/// Treats an engine's network as a handle for a name, so that one that Docker has confirmed need not be replaced
/// (docs/internals/design/networks.md). While it has no addresses, it passes to the open network of that name and
/// definition. If there is none and a container needs it, it is published as a new network. One with another definition
/// waits as a draft.
/// </summary>
public sealed class NetworkHandles(
    MeshContext context, NetworkBindings bindings, NetworkDrafts drafts, ExpectedMirrors mirrors, OwnUses uses,
    FormerSubnets formerSubnets)
{
    /// <summary>Engine networks that the daemon is removing.</summary>
    private readonly SortedSet<string> _retired = new(StringComparer.Ordinal);

    /// <summary>Engine networks that are waiting for a VNI or a subnet (null), or why they got none.</summary>
    private readonly SortedDictionary<string, string?> _renewals = new(StringComparer.Ordinal);

    /// <summary>Engine networks for which another host has been asked for their former subnet.</summary>
    private readonly SortedSet<string> _asked = new(StringComparer.Ordinal);

    /// <summary>Networks that a user of this host has removed, which no later start here brings back.</summary>
    private readonly SortedSet<NetworkId> _removedHere = [];
    private (ulong Table, ulong Bindings) _followed;

    /// <summary>The drafts that have a name.</summary>
    public IEnumerable<NetworkBinding> Waiting => bindings.Drafts.Where(binding => binding.Draft!.Name.Length > 0);

    /// <summary>Whether a start must wait, because the handle's network is not published or not in the table.</summary>
    public bool IsPending(NetworkBinding binding) =>
        binding.Draft is not null
        || _renewals.ContainsKey(binding.EngineNetworkId)
        || (context.Table.Network(binding.Network) is null
            && context.Journal.Value(RecordKey.Network(binding.Network)) is not null);

    /// <summary>Settles a draft that has just got its name.</summary>
    /// <returns>The answer to <see cref="NameNetwork"/>.</returns>
    public object Name(NetworkBinding named)
    {
        bindings.Keep(named);
        Follow(named, isNeeded: true);
        if (TakeFailure(named) is { } failure)
        {
            return new Refused(failure, RefusalCode.SubnetUnavailable);
        }

        NetworkBinding binding = bindings.Find(named.EngineNetworkId)!;
        if (binding.Draft is not { } draft || context.Table.OpenByName(draft.Name) is not { } present)
        {
            return new NetworkBound(binding.Network);
        }

        // This host's containers now refer to the new definition, and must not keep the old one alive.
        context.Journal.Delete(RecordKey.NetworkUse(present.Id));
        return new NetworkBound(binding.Network) { Conflict = Refusal(present, draft) };
    }

    /// <summary>Prepares a handle for a container. A redefinition replaces the old network if that is unused.</summary>
    /// <returns>Why the container cannot start; null if it can, once the handle is no longer pending.</returns>
    public string? Prepare(NetworkBinding? binding)
    {
        if (binding is null)
        {
            return null;
        }

        Follow(binding, isNeeded: true);
        if (bindings.Find(binding.EngineNetworkId)!.Draft is { Name.Length: > 0 } draft
            && context.Table.OpenByName(draft.Name) is { } present
            && !NetworkDifferences.Of(present.Record, draft).IsEmpty
            && ClosingService.TryClose(context, present) is not null)
        {
            return Refusal(present, draft);
        }

        return TakeFailure(binding);
    }

    public void Advance()
    {
        if (_followed == (context.Table.Revision, bindings.Revision))
        {
            return;
        }

        _followed = (context.Table.Revision, bindings.Revision);
        _removedHere.RemoveWhere(network => context.Table.Network(network) is null);
        HashSet<NetworkId> ended = [.. context.Table.Closing.Concat(context.Table.Disputed).Select(one => one.Id)];
        IEnumerable<NetworkBinding> stale =
            ended.Count == 0 ? [] : bindings.All.Where(one => ended.Contains(one.Network));
        foreach (NetworkBinding binding in stale.Concat(Waiting).ToArray())
        {
            if (!_retired.Contains(binding.EngineNetworkId))
            {
                Follow(binding, isNeeded: binding.Draft is not null || uses.IsClaimed(binding.Network));
            }
        }
    }

    public void Retire(long request, RetireNetwork asked)
    {
        if (bindings.Find(asked.EngineNetworkId) is { } binding)
        {
            if (context.Table.Network(binding.Network) is { Closing: false, NameLoses: false })
            {
                context.Outbox.Refuse(request, "it has passed to another network of its name", RefusalCode.InUse);
                return;
            }

            _retired.Add(asked.EngineNetworkId);
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    public void NoteRemoval(NetworkId network) => _removedHere.Add(network);

    /// <summary>Ends a binding, and its draft.</summary>
    public void Forget(NetworkBinding binding)
    {
        _retired.Remove(binding.EngineNetworkId);
        _renewals.Remove(binding.EngineNetworkId);
        _asked.Remove(binding.EngineNetworkId);
        bindings.Remove(binding);
        if (binding.Draft is { } draft)
        {
            drafts.Drop(binding.Network, draft);
        }
    }

    /// <param name="isNeeded">A container is about to start on it, or its creator may be about to start one.</param>
    private void Follow(NetworkBinding binding, bool isNeeded)
    {
        NetworkView? former = context.Table.Network(binding.Network);
        if (!IsFree(binding, former) || bindings.DefinitionOf(binding) is not { Name.Length: > 0 } definition)
        {
            return;
        }

        if (context.Table.OpenByName(definition.Name) is not { } present)
        {
            if (isNeeded && !_removedHere.Contains(binding.Network))
            {
                Publish(binding, definition);
            }

            return;
        }

        // The idle mirror of a removed network is better replaced than left with a stale subnet.
        NetworkTraits differing = (definition.Traits ^ present.Record.Traits) & ~NetworkTraits.FromDocker;
        bool isExact = definition.Subnets == present.Record.Subnets && differing == NetworkTraits.None;
        if ((isNeeded || isExact || former is { NameLoses: true })
            && present.Record.Name == definition.Name
            && NetworkDifferences.Of(present.Record, definition).IsEmpty)
        {
            Move(binding, definition, present.Id, present.Record);
            if (former is { Closing: false })
            {
                CloseLoser(former.Id, present.Owner);
            }
        }
    }

    /// <summary>A host that heard of the end before the winner would remove its mirror under a running 'up'.</summary>
    private void CloseLoser(NetworkId loser, NodeId winnersHost) =>
        context.Acknowledgements.Await(winnersHost, context.Replicas.Watermark(winnersHost), context.Now, () =>
        {
            if (context.Table.Network(loser) is { Closing: false } network)
            {
                ClosingService.TryClose(context, network);
            }
        });

    private bool IsFree(NetworkBinding binding, NetworkView? network) =>
        (binding.Draft is not null || network is { Closing: true } or { NameLoses: true })
        && !_renewals.ContainsKey(binding.EngineNetworkId)
        && context.Allocators.Find(binding.Network)?.Taken.Any() != true;

    private void Publish(NetworkBinding binding, NetworkRecord definition)
    {
        if (binding.Draft is not null && NetworkDifferences.IsOfCompose(definition) && TryRestore(binding, definition))
        {
            return;
        }

        if (binding.Draft is null || drafts.Overlap(definition) is not null)
        {
            Renew(binding, definition, definition);
            return;
        }

        bindings.Keep(binding with { Draft = null });
        drafts.Publish(binding.Network, definition);
        if (NetworkDifferences.IsOfCompose(definition))
        {
            // Another host's 'down' must not remove it before this host's 'up' has created its containers.
            uses.Claim(binding.Network);
        }
    }

    /// <summary>Moves a draft to its name's former subnets, after asking their owner if that is another host.</summary>
    /// <returns>False if it keeps those that it has.</returns>
    private bool TryRestore(NetworkBinding binding, NetworkRecord definition)
    {
        string engineId = binding.EngineNetworkId;
        NetworkRecord restored = formerSubnets.Restore(definition);
        if (restored.Subnets == definition.Subnets)
        {
            return false;
        }

        if (restored.Subnet == definition.Subnet || formerSubnets.IsOwn(restored.Subnet))
        {
            Renew(binding, definition, restored);
            return true;
        }

        if (!_asked.Add(engineId))
        {
            return false;
        }

        _renewals[engineId] = null;
        Block subnet = restored.Subnet;
        context.Requester.Acquire(SpaceId.AutomaticPool, subnet, subnet.PrefixLength, context.Now, _ =>
        {
            // The next Advance follows the draft again: the owner's answer may bring a network of its name.
            _renewals.Remove(engineId);
            _followed = default;
        });
        return _renewals.ContainsKey(engineId);
    }

    /// <param name="definition">As Docker shows it.</param>
    private void Renew(NetworkBinding binding, NetworkRecord definition, NetworkRecord wanted)
    {
        string engineId = binding.EngineNetworkId;
        _renewals[engineId] = null;
        drafts.Redraft(wanted, Drafted, Failed);

        void Drafted(NetworkId id, NetworkRecord record)
        {
            if (_renewals.Remove(engineId))
            {
                Move(binding, definition, id, record);
                drafts.Publish(id, record);
            }
            else
            {
                drafts.Drop(id, record);
            }
        }

        void Failed(string reason)
        {
            if (_renewals.ContainsKey(engineId))
            {
                _renewals[engineId] = reason;
            }
        }
    }

    private void Move(NetworkBinding binding, NetworkRecord definition, NetworkId id, NetworkRecord record)
    {
        if (uses.EndClaim(binding.Network) || binding.Draft is not null)
        {
            uses.Claim(id);
        }

        Forget(binding);
        mirrors.End(id);
        context.Allocators.Open(id, record, context.Now);
        bindings.Keep(new(binding.EngineNetworkId, id, Draft: null) { Origin = new(binding.Pool, definition) });
    }

    private string? TakeFailure(NetworkBinding binding)
    {
        string? failure = _renewals.GetValueOrDefault(binding.EngineNetworkId);
        if (failure is not null)
        {
            _renewals.Remove(binding.EngineNetworkId);
        }

        return failure;
    }

    private string Refusal(NetworkView present, NetworkRecord draft) => NetworkUsers.RefusalToRedefine(
        context,
        present with { Uses = present.Uses.Remove(context.Self) },
        NetworkDifferences.Of(present.Record, draft));
}
