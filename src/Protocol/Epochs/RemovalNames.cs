namespace MeshNet.Protocol.Epochs;

/// <summary>Resolves an operator's name or id to a node. A removed host that rejoined has the same name, and needs the id.</summary>
public sealed class RemovalNames(MeshContext context, SealedLogs logs)
{
    /// <summary>The one node meant, or a sentence that says why there is none.</summary>
    /// <param name="isReplacement">The text names a former identity of this host, and so never this one.</param>
    public (RemovalTarget? Target, string Reason) Find(string text, bool isReplacement = false)
    {
        IEnumerable<RemovalTarget> known = All().Where(node => !isReplacement || node.Node != context.Self);
        RemovalTarget[] found = HostNames.Find(known, text, node => (node.Node, node.Name));
        if (found.Length > 1 && found.All(node => HostNames.Matches(node.Name, text)))
        {
            found = Narrow(found);
        }

        return found switch
        {
            [var one] when one.Node == context.Self => (null, $"{text} is this host: take it out with 'meshnet leave'"),
            [var one] => (one, ""),
            [] => (null, $"there is no host {text}: see 'meshnet node ls'"),
            _ => (null, $"{text} matches {string.Join(", ", found.Select(Describe))}: run 'meshnet node rm' with one of these ids"),
        };
    }

    /// <summary>The node's name for a command, or its id if the name is also this host's or means another.</summary>
    public string ArgumentFor(NodeId node)
    {
        string name = context.Table.NameOf(node);
        bool isClear = name != context.Table.NameOf(context.Self) && Find(name).Target?.Node == node;
        return isClear ? ShellCommand.Word(name) : node.ToShortString();
    }

    /// <summary>
    /// Whether the text is a name that only this host has ever had, or the short id of a host that the mesh never knew,
    /// as after a join that was shut out.
    /// </summary>
    public bool NamesNoFormerIdentity(string text)
    {
        bool isShortId = text.Length == context.Self.ToShortString().Length && text.All(char.IsAsciiHexDigit);
        IEnumerable<RemovalTarget> named = All().Where(node => HostNames.Matches(node.Name, text));
        return named.Select(node => node.Node).SequenceEqual([context.Self])
            || (isShortId && HostNames.Find(All(), text, node => (node.Node, node.Name)).Length == 0);
    }

    /// <summary>The node left by itself and nothing waits for it. If its leave went unconfirmed, it told its operator to remove it.</summary>
    public bool HasLeft(RemovalTarget target) =>
        context.Replicas.HasLeft(target.Node) && !context.Epochs.IsVoter(target.Node) && !context.Epochs.IsRemoved(target.Node)
        && !logs.Unsettled.SelectMany(removal => Takers(removal.Node)).Contains(target.Node);

    private string Describe(RemovalTarget node) => $"{node.Node.ToShortString()} ({StateOf(node)})";

    private string StateOf(RemovalTarget node) => node switch
    {
        _ when context.Epochs.IsRemoved(node.Node) => "removed",
        _ when context.Admissions.LockedOut.Contains(node.Node) => "being removed",
        _ when HasLeft(node) => "left",
        _ when context.Table.Dead.Contains(node.Node) => "dead",
        _ => "a member",
    };

    private IEnumerable<RemovalTarget> Named() =>
        context.Table.Nodes.Select(node => new RemovalTarget(node.Key, node.Value.Name))
            .Concat(logs.Unsettled.Select(removal => new RemovalTarget(removal.Node, removal.Name)))
            .Concat(context.Admissions.AwaitingRemoval.Select(node => new RemovalTarget(node, context.Table.NameOf(node))));

    /// <summary>
    /// Of several with one name, the present ones; else the last that was removed or left, so that a command can be
    /// repeated. A reinstalled machine has the same name as before, so this host counts only if it is alone.
    /// </summary>
    private RemovalTarget[] Narrow(RemovalTarget[] namesakes)
    {
        RemovalTarget[] present = [.. namesakes.IntersectBy(Named().Select(node => node.Node), node => node.Node)];
        return present.Length switch
        {
            0 => [namesakes.MaxBy(node => (context.Admissions.Of(node.Node)?.Rank, EpochOfRemoval(node)))!],
            1 => present,
            _ => [.. present.Where(node => node.Node != context.Self)],
        };
    }

    private ulong? EpochOfRemoval(RemovalTarget node) => context.Epochs.Removals.GetValueOrDefault(node.Node)?.Epoch;

    /// <summary>Including nodes known only by their id, because they vote, have left, or something was granted to them.</summary>
    private SortedDictionary<NodeId, RemovalTarget>.ValueCollection All()
    {
        SortedDictionary<NodeId, RemovalTarget> all = [];
        IEnumerable<NodeId> unnamed = context.Replicas.Logs.Where(log => log.Entry(RecordKey.Node) is not null || context.Epochs.IsVoter(log.Owner))
            .Select(log => log.Owner)
            .Concat(context.Epochs.Current?.Voters ?? [])
            .Concat(logs.Unsettled.SelectMany(removal => Takers(removal.Node)));
        foreach (NodeId node in unnamed)
        {
            all[node] = new(node, context.Table.NameOf(node));
        }

        foreach (Removal removal in context.Epochs.Removals.Values)
        {
            all[removal.Node] = new(removal.Node, removal.Name);
        }

        foreach (RemovalTarget named in Named())
        {
            all[named.Node] = named;
        }

        return all.Values;
    }

    private IEnumerable<NodeId> Takers(NodeId removed) =>
        context.Replicas.Log(removed) is { } log ? log.OfKind(RecordKind.Grant).Select(entry => entry.Key.NodeId) : [];
}

/// <summary>A resolved node, with its display name.</summary>
public sealed record RemovalTarget(NodeId Node, string Name)
{
    /// <summary>The name of the host on which the command ran; null for this one.</summary>
    public string? By { get; init; }
}
