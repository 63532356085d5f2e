namespace MeshNet.Protocol.Mesh;

/// <summary>An id that this host has had.</summary>
/// <param name="IsInPlace">This machine has taken its place, so it cannot be running.</param>
internal readonly record struct FormerId(NodeId Id, bool IsInPlace);

/// <summary>
/// Finds all ids that this host has had (R9). A restored store knows only the id of its backup. Those that earlier
/// restores took are found in the replica, because each of them names a former id too.
/// </summary>
internal sealed class FormerIds(MeshContext context)
{
    /// <summary>The silent members whose name and open address this host has now.</summary>
    public ImmutableArray<NodeId> Predecessors { get; private set; } = [];

    /// <summary>The stored id comes first. A clone has none.</summary>
    public ImmutableArray<FormerId> All => context.Former is { IsClone: false } stored ? Find(stored) : [];

    /// <summary>Those that are still members.</summary>
    public IEnumerable<FormerId> Present => All.Where(former => !IsGone(former.Id));

    public void Follow(MembershipView members)
    {
        Member? self = members.Members.GetValueOrDefault(members.Self);
        Predecessors =
        [
            .. from member in members.Members.Values
               where member is { Status: MemberStatus.Dead or MemberStatus.Suspect, IsOutboundOnly: false }
               where self?.HasTakenPlaceOf(member) == true
               select member.Id,
        ];
    }

    /// <summary>Whether this host may be a clone of that one, which keeps its names even if it seems dead.</summary>
    public bool IsOriginal(NodeId host) => context.Former is { IsClone: true } stored
        ? stored.Id == host
        : All.Contains(new(host, IsInPlace: false));

    /// <summary>Whether that host was this very machine.</summary>
    public bool WasThisMachine(NodeId host) =>
        !IsOriginal(host) && (Predecessors.Contains(host) || All.Contains(new(host, IsInPlace: true)));

    /// <summary>The last former id with containers on a network. It has replaced the ids before it there.</summary>
    public NodeId? LastUserOf(NetworkId network)
    {
        NodeId[] inPlace = [.. All.Where(former => former.IsInPlace).Select(former => former.Id)];
        IEnumerable<NodeId?> last =
            from former in inPlace
            let uses = context.Table.Network(network)?.Uses.Remove(context.Self)
            where uses is not null && uses.ContainsKey(former) && uses.Values.All(use => use.Replaces != former)
            select (NodeId?)former;
        return last.Concat(inPlace.Cast<NodeId?>()).FirstOrDefault();
    }

    /// <summary>
    /// The silent member that has replaced a removed id, perhaps in several steps. A backup from before a rejoin has
    /// such an id.
    /// </summary>
    public NodeId? FindReplacement(NodeId removed)
    {
        List<NodeId> line = [removed];
        for (int next = 0; next < line.Count; next++)
        {
            NodeId replaced = line[next];
            IEnumerable<NodeId> later =
                from host in context.Admissions.Records
                where host.Key != context.Self && host.Value.Replaced.Contains(replaced)
                select host.Key;
            line.AddRange([.. later.Except(line)]);
        }

        return line.Where(host => !IsGone(host) && context.Table.Dead.Contains(host)).Cast<NodeId?>().LastOrDefault();
    }

    private bool IsGone(NodeId host) => context.Epochs.IsRemoved(host) || context.Replicas.HasLeft(host);

    private ImmutableArray<FormerId> Find(FormerSelf stored)
    {
        List<FormerId> found = [new(stored.Id, stored.IsInPlace)];
        for (int next = 0; next < found.Count; next++)
        {
            IEnumerable<FormerId> related = NamedBy(found[next]).Concat(Naming(found[next]));
            IEnumerable<NodeId> known = found.Select(former => former.Id).Append(context.Self);
            found.AddRange([.. related.ExceptBy(known, former => former.Id)]);
        }

        return [.. found];
    }

    private IEnumerable<FormerId> NamedBy(FormerId later)
    {
        AttributesRecord attributes = context.AttributesOf(later.Id);
        return from id in attributes.FormerIds()
               let isInPlace = later.IsInPlace && attributes.NamesInPlace(id)
               select new FormerId(id, isInPlace || Predecessors.Contains(id));
    }

    /// <summary>A copy that runs at another address is a host of its own.</summary>
    private IEnumerable<FormerId> Naming(FormerId earlier) =>
        from host in context.Table.Attributes.Keys.Union(context.Epochs.Removals.Keys)
        let attributes = context.Table.Attributes.GetValueOrDefault(host) ?? context.AttributesOf(host)
        where attributes.NamesFormer(earlier.Id)
        where attributes.NamesInPlace(earlier.Id) || context.Table.Dead.Contains(host) || IsGone(host)
        select new FormerId(host, earlier.IsInPlace || Predecessors.Contains(host));
}
