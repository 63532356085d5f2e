using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>Texts that are too long are refused before they are written, and a record or row that cannot be read stops no host.</summary>
public sealed class Bad_records_stop_no_host
{
    private static readonly string Longest = new('a', TextLimits.TextBytesMax);
    private static readonly string TooLong = new('ä', (TextLimits.TextBytesMax / 2) + 1);
    private static readonly EndpointId First = StateMachineCluster.EndpointOf("first", 0);

    private readonly StateMachineCluster _cluster = new(2);
    private readonly NetworkId _network;
    private readonly uint _address;

    public Bad_records_stop_no_host()
    {
        _network = _cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        _address = Assert.IsType<EndpointBound>(_cluster.Run(0, _network, "demo", "first")).Address;
    }

    public static TheoryData<RecordKind> Kinds => [.. Enum.GetValues<RecordKind>()];

    [Fact]
    public void A_text_beyond_the_limit_is_refused_with_the_limit_and_nothing_is_written()
    {
        ImmutableSortedDictionary<string, string> none = StateMachineCluster.NoOptions;
        IMeshRequest[] requests =
        [
            new CreateNetwork("other", "", Internal: false, none.Add("k", TooLong), none),
            new CreateNetwork("other", "", Internal: false, none.Add(TooLong, "v"), none),
            new CreateNetwork("other", "", Internal: false, none, none) { Auxiliary = none.Add(TooLong, "10.0.0.9") },
            new NameNetwork("engine", "other", none.Add("k", TooLong), NetworkTraits.None),
            new JoinEndpoint(First, TooLong, "c"),
            new DescribeEndpoint(First, "first", "c", [TooLong], EndpointHealth.None),
            new AttachContainer("demo", new EndpointId(5), "second", "c", [TooLong], null),
        ];
        LogVersion before = _cluster.Machine(0).Replicas.Own.Watermark;

        Assert.All(requests, asked => Assert.Contains("has 65538 bytes, and the limit is 65536", _cluster.Ask<Refused>(0, asked).Reason, StringComparison.Ordinal));
        Assert.Contains("the limit is 1048576", _cluster.Ask<Refused>(0, Describe([.. Enumerable.Repeat(Longest, 17)])).Reason, StringComparison.Ordinal);
        Assert.Equal(before, _cluster.Machine(0).Replicas.Own.Watermark);
    }

    [Fact]
    public void A_text_at_the_limit_reaches_the_others()
    {
        _cluster.Ask<Acknowledged>(0, Describe(TextLimits.Fitting([TooLong, Longest])));

        Assert.Equal([Longest], _cluster.Machine(1).View.Networks[_network].Endpoints[First].Record.Aliases.ToArray());
    }

    [Fact]
    public void A_longer_text_that_an_earlier_version_stored_is_read()
    {
        LogEntry entry = _cluster.Machine(0).Replicas.Own.Entry(RecordKey.Endpoint(_network, First))!;
        entry = entry with { Value = (EndpointRecord.Decode(entry.Value) with { Aliases = [TooLong] }).Encode() };

        RestartWith(new(Buckets.Log, LogRows.Key(entry.Key), LogRows.Value(entry)));

        Assert.Equal(_address, _cluster.Machine(0).View.Networks[_network].Endpoints[First].Address);
        AssertContainersStart();
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void An_unreadable_record_of_any_kind_in_any_log_is_a_problem_and_no_more(RecordKind kind)
    {
        NodeId stranger = new(99);
        LogEntry entry = new(new(kind, 0, 0), new LogVersion(1, 1), [0xFF]);

        _cluster.Machine(0).Receive(stranger, new LogDelta(stranger, LogVersion.Zero, entry.Version, Reset: false, [entry]), _cluster.Now);
        _cluster.Pass(TimeSpan.FromSeconds(3));
        _cluster.Start(_cluster.Nodes[0]);
        _cluster.Pass(TimeSpan.FromSeconds(3));

        // The first three have no content. Any one byte is a stage of encryption, perhaps of a later version.
        Assert.Equal(kind is RecordKind.Withdrawn or RecordKind.OrphansAdopted or RecordKind.ClientRevoked or RecordKind.Encryption ? 0 : 1, _cluster.Machine(1).Unreadable.Length);
        AssertContainersStart();
    }

    [Fact]
    public void An_unreadable_record_of_its_own_keeps_its_address_from_other_containers()
    {
        LogEntry entry = _cluster.Machine(0).Replicas.Own.Entry(RecordKey.Endpoint(_network, First))! with { Value = [0xFF] };

        RestartWith(new(Buckets.Log, LogRows.Key(entry.Key), LogRows.Value(entry)));

        Assert.Contains("of host1 cannot be read", Assert.Single(_cluster.Machine(0).Unreadable).Message, StringComparison.Ordinal);
        AssertContainersStart();
    }

    [Theory]
    [InlineData(Buckets.Address)]
    [InlineData(Buckets.Replica)]
    [InlineData(Buckets.Watermark)]
    [InlineData(Buckets.PublicKey)]
    public void A_damaged_row_is_dropped_with_a_warning(string bucket)
    {
        RestartWith(new(bucket, _cluster.Copy(0).Read(bucket).Last().Key, [0xFF]));

        Assert.Single(_cluster.Told, told => told.Text.Contains($"a row of '{bucket}'", StringComparison.Ordinal));
        Assert.Equal(_cluster.Machine(1).Replicas.RootHash, _cluster.Machine(0).Replicas.RootHash);
        AssertContainersStart();
    }

    [Fact]
    public void A_host_that_cannot_read_which_grants_it_took_allocates_nothing()
    {
        RestartWith(new(Buckets.Log, LogRows.Key(RecordKey.GrantTaken(_cluster.Nodes[1])), [0xFF]));

        Assert.Contains("quarantine", Assert.IsType<Refused>(_cluster.Run(0, _network, "demo", "second")).Reason, StringComparison.Ordinal);
    }

    private static DescribeEndpoint Describe(ImmutableArray<string> aliases) => new(First, "first", "c", aliases, EndpointHealth.None);

    private void RestartWith(StoreWrite row)
    {
        MemoryStore disk = _cluster.Copy(0);
        disk.Commit([row]);
        _cluster.StartFrom(_cluster.Nodes[0], disk);
        _cluster.Pass(TimeSpan.FromSeconds(5));
    }

    private void AssertContainersStart()
    {
        Assert.IsType<Refused>(_cluster.Run(0, _network, "demo", "thief", _address));
        Assert.NotEqual(_address, Assert.IsType<EndpointBound>(_cluster.Run(0, _network, "demo", "second")).Address);
    }
}
