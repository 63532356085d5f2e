namespace MeshNet.Report;

/// <param name="Key">As the command that measures it does.</param>
/// <param name="Title">In Markdown.</param>
internal sealed record Row(string Key, string Title);

/// <param name="Relation">How rows are compared with the first one of their table, which is told as it is.</param>
internal sealed record Column(string Key, string Title, string Unit, Relation Relation = Relation.Ratio);

/// <summary>What is measured, in the order and the words of the report.</summary>
internal sealed record Table(string Title, ImmutableArray<Row> Rows, ImmutableArray<Column> Columns)
{
    private const string Bridge = "Docker's bridge";
    private const string Swarm = "Swarm's overlay";
    private const string Store = "Docker's overlay with etcd";
    private const string Noop = "a driver that does nothing";
    private const string MeshNet = "**MeshNet**";
    private const string Single = $"{MeshNet}, single interface";

    public static Table Packets { get; } = new(
        "Packets between two hosts",
        [
            new("underlay", "the hosts themselves"),
            new("bridge", $"{Bridge}, published ports"),
            new("routes", $"{Bridge}, routes"),
            new("swarm", Swarm),
            new("etcd", Store),
            new("bridged", $"{MeshNet}, `fast-path = off`"),
            new("oldkernel", $"{MeshNet}, as on Linux 6.1"),
            new("vxlan", "bare VXLAN, on the same hosts"),
            new("meshnet", MeshNet),
            new("single", Single),
            new("direct", $"{MeshNet}, `-o mode=direct`"),
            new("encrypted", $"{MeshNet}, `-o encrypted=true`"),
            new("wireguard", "bare WireGuard"),
            new("nebula", "Nebula"),
            new("bridgein", $"{Bridge}, `-p`"),
            new("singlein", $"{Single}, `-p`"),
            new("bridgeout", $"{Bridge}, outbound"),
            new("singleout", $"{Single}, outbound"),
            new("vip", $"{MeshNet}, virtual IP"),
            new("policy", $"{MeshNet}, policy"),
        ],
        [
            new("flow", "TCP, 1 flow", "Gbit/s"),
            new("flows", "TCP, 8 flows", "Gbit/s"),
            new("small", "UDP, 64 bytes", "thousand/s"),
            new("typical", "answer, median", "µs"),
            new("slow", "answer, 99th of 100", "µs"),
            new("cpu", "processor time", "ms/Gbit"),
            new("connections", "new TCP connections", "thousand/s"),
        ]);

    public static Table Containers { get; } = new(
        "Containers that start and ask",
        [
            new("none", "`--network none`"),
            new("bridge", Bridge),
            new("swarm", Swarm),
            new("etcd", Store),
            new("noop", Noop),
            new("meshnet", MeshNet),
            new("single", Single),
            new("noopgateway", $"{Noop}, no `docker_gwbridge`"),
            new("gateway", $"{MeshNet}, `gateway = meshnet`"),
        ],
        [
            new("run1", "`docker run`", "ms", Relation.Difference),
            new("port", "with `-p`", "ms", Relation.Difference),
            new("run8", "8 at once", "ms"),
            new("run32", "32 at once", "ms"),
            new("answer", "start to first answer", "ms", Relation.AsItIs),
            new("appear", "new network is elsewhere", "ms", Relation.AsItIs),
            new("vanish", "removed one is gone", "ms", Relation.AsItIs),
            new("names", "names resolved", "thousand/s", Relation.AsItIs),
            new("name", "name resolved, 99th of 100", "µs", Relation.AsItIs),
        ]);

    public static Table Hosts { get; } = new(
        "Many hosts",
        [.. from count in HostCounts
            from product in new[] { new Row("serf", "Serf"), new Row("meshnet", MeshNet) }
            select new Row($"{product.Key}{count}", $"{product.Title}, {count} hosts")],
        [
            new("news", "news is known to all", "ms", Relation.AsItIs),
            new("lost", "a dead host is known to all", "ms", Relation.AsItIs),
            new("traffic", "sent at rest", "kB/s", Relation.AsItIs),
            new("processor", "processor at rest", "%", Relation.AsItIs),
            new("private", "private memory", "MB", Relation.AsItIs),
        ])
    {
        HasHeading = false,
    };

    public static Table Recovery { get; } = Hosts with
    {
        Title = "Joining, and recovery from overload",
        Columns =
        [
            new("failed", "failed joins", "", Relation.AsItIs),
            new("joined", "all have joined", "s", Relation.AsItIs),
            new("admin", "admin cluster, after that", "s", Relation.AsItIs),
            new("restart", "at rest after all restart", "s", Relation.AsItIs),
            new("stall", "at rest after a third stall", "s", Relation.AsItIs),
            new("hog", "at rest after a CPU hog", "s", Relation.AsItIs),
        ],
    };

    public static ImmutableArray<Table> All { get; } = [Packets, Containers, Hosts, Recovery];

    /// <summary>The sizes that bench/gossip measures.</summary>
    public static ImmutableArray<int> HostCounts => [25, 50, 100, 150];

    /// <summary>False where the document has one.</summary>
    public bool HasHeading { get; init; } = true;

    /// <summary>The one that has this column.</summary>
    public static Table With(string column) => All.First(table => table.Columns.Any(one => one.Key == column));

    public Column ColumnOf(string key) => Columns.First(column => column.Key == key);

    public string TitleOf(string row) => Rows.First(one => one.Key == row).Title;

    /// <summary>A row's values in one column, as the report tells them; null if there are none.</summary>
    public Spread? Cell(Samples samples, Row row, Column column) => samples.Of(row.Key, column.Key, RelationOf(row, column), Rows[0].Key);

    public Relation RelationOf(Row row, Column column) => row == Rows[0] ? Relation.AsItIs : column.Relation;
}
