using MeshNet.Protocol.Edges;
using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Mesh;

/// <summary>
/// The mesh's edges. This host repeats the newest record of each in its own log, so an edge and its removal outlive
/// their author, and the other hosts see who has them (I15).
/// </summary>
internal sealed class EdgeService(MeshContext context)
{
    /// <limit of="Hosts" beyond="refused">Edges</limit>
    private const int EdgesMax = 8;

    /// <limit of="Hosts" beyond="refused; an earlier name still works">Names of edges, including removed ones</limit>
    private const int NamesMax = 256;

    private readonly SortedDictionary<string, EdgeRecord> _newest = new(StringComparer.Ordinal);
    private bool _isRepeated = true;

    /// <summary>The edges that are not removed, by name.</summary>
    public ValueArray<EdgeRecord> Live { get; private set; }

    public IEnumerable<EdgeRecord> Removed => _newest.Values.Where(edge => edge.IsRemoved);

    public void Apply(RecordChange change)
    {
        if (change is not { Key.Kind: RecordKind.Edge, New: { } value })
        {
            return;
        }

        EdgeRecord edge = EdgeRecord.Decode(value);
        bool isTrusted = edge.IsRemoved || !context.Admissions.IsOut(change.Owner);
        if (isTrusted && edge.Supersedes(_newest.GetValueOrDefault(edge.Name)))
        {
            _newest[edge.Name] = edge;
            _isRepeated = false;
            Live = [.. _newest.Values.Where(one => !one.IsRemoved).DistinctBy(one => one.Id)];
        }
    }

    /// <summary>Call it only while this host may write its log.</summary>
    public void Repeat()
    {
        if (_isRepeated)
        {
            return;
        }

        _isRepeated = true;
        foreach (EdgeRecord edge in _newest.Values)
        {
            context.Journal.Put(edge.LogKey, edge.Encode());
        }
    }

    /// <summary>This host has its former identity's key, so it gets that one's number, and no file changes.</summary>
    public void TakeOver(NodeId former)
    {
        foreach (EdgeRecord edge in Live.Where(edge => edge.Find(former) is not null))
        {
            IEnumerable<EdgeHost> hosts = edge.Hosts.Where(host => host.Id != context.Self)
                .Select(host => host.Id == former ? host with { Id = context.Self } : host);
            EdgeRecord renewed = edge with { Revision = edge.Revision + 1, Hosts = [.. hosts] };
            context.Journal.Put(edge.LogKey, renewed.Encode());
            string clients = EdgeMembers.ClientsAttribute(edge);
            context.Describe(clients, context.AttributesOf(former).Values.GetValueOrDefault(clients, ""));
        }
    }

    /// <summary>Whether a host may still have a tunnel to a removed edge.</summary>
    public bool IsUnaware(NodeId host, EdgeRecord removed)
    {
        byte[]? theirs = context.Replicas.Log(host)?.Value(removed.LogKey);
        return theirs is null || removed.Supersedes(EdgeRecord.Decode(theirs));
    }

    public void Request(long request, IEdgeRequest asked, MeshView view)
    {
        EdgeRecord? known = _newest.GetValueOrDefault(asked.Name);
        object answer = (asked, known) switch
        {
            (AddEdge added, _) => (object?)RefusalOf(added, known, view) ?? Added(added, known, view),
            (RemoveEdge, { IsRemoved: false }) => known with { IsRemoved = true },
            (RenewEdge, { IsRemoved: false }) =>
                known with { Revision = known.Revision + 1, Hosts = EdgeMembers.For(known.Hosts, view) },
            _ => new Refused($"there is no edge {Shown(asked.Name)}: see 'meshnet edge ls'", RefusalCode.NotFound),
        };
        if (answer is EdgeRecord edge)
        {
            context.Journal.Put(edge.LogKey, edge.Encode());
        }

        context.Outbox.Reply(request, answer);
    }

    private static string Shown(string name) =>
        Printable.Of(name.Length > 2 * EdgeRecord.NameLengthMax ? $"{name[..EdgeRecord.NameLengthMax]}…" : name);

    /// <summary>The hosts keep their numbers, so that their WireGuard clients work with a replaced server.</summary>
    private static EdgeRecord Added(AddEdge asked, EdgeRecord? former, MeshView view) =>
        new(asked.Name, asked.Address, asked.Port, asked.Key)
        {
            Generation = (former?.Generation ?? 0) + 1,
            Hosts = EdgeMembers.For(former?.Hosts ?? [], view),
        };

    private Refused? RefusalOf(AddEdge asked, EdgeRecord? known, MeshView view) => asked.Name switch
    {
        string name when !EdgeRecord.IsName(name) => new(
            $"'{Shown(name)}' is not a valid name for an edge: use 1 to {EdgeRecord.NameLengthMax} letters, digits "
                + "or '-', beginning with a letter",
            RefusalCode.Invalid),
        string name when known is { IsRemoved: false } => new(
            $"edge {name} already exists: 'meshnet edge renew {name}' updates its file. For a new server or a new "
                + $"key, run 'meshnet edge rm {name}' first",
            RefusalCode.NameTaken),
        string name when view.Nodes.Values.Any(host => HostNames.Matches(host.Name, name)) => new(
            $"{name} is the name of a host: choose another, or take that host out of the mesh first",
            RefusalCode.NameTaken),
        string name when InterfaceNames.IsMisread(name) => new(
            $"wg-quick cannot name an interface '{name}', which it reads as a keyword: use a name such as {name}1",
            RefusalCode.Invalid),
        _ when Live.FirstOrDefault(edge => edge.Address == asked.Address) is { } twin =>
            new($"{asked.Address} is already edge {twin.Name}: use that one, or remove it first", RefusalCode.InUse),
        _ when Live.Length >= EdgesMax =>
            new($"the mesh has {EdgesMax} edges, which is the limit: remove one", RefusalCode.LimitReached),
        _ when known is null && _newest.Count >= NamesMax => new(
            $"the mesh has had {NamesMax} names of edges, which is the limit: use the name of a removed edge",
            RefusalCode.LimitReached),
        _ => null,
    };
}
