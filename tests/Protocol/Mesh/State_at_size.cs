using MeshNet.Protocol.Endpoints;

namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>What the state of a large mesh takes. No other test runs meanwhile: they would count too.</summary>
[Collection(nameof(State_at_size))]
[CollectionDefinition(nameof(State_at_size), DisableParallelization = true)]
public sealed class State_at_size
{
    private const int Hosts = 20;
    private const int Networks = 20;
    private const int EndpointsPerHost = 1000;
    private const double BytesPerRecordMax = 400;

    private static readonly TimeSpan Now = TimeSpan.FromSeconds(1);

    private readonly SplitMix64 _random = new(1);

    /// <summary>The median of five: the whole heap is measured, and a collection may also free buffers that earlier tests left in a pool.</summary>
    [Fact]
    public void A_record_takes_few_bytes_of_memory() =>
        Assert.InRange(Enumerable.Range(0, 5).Select(_ => BytesPerRecord()).Order().ElementAt(2), 200, BytesPerRecordMax);

    private double BytesPerRecord()
    {
        byte[][] messages = [.. Enumerable.Range(0, Hosts).Select(host => MessageCodec.Encode(LogOf(host)))];
        MeshStateMachine machine = new(new NodeId(1), 1, new MeshSettings(), _random, _ => [], new ClusterSecret(new byte[ClusterSecret.Length]), Now);
        long before = GC.GetTotalMemory(forceFullCollection: true);
        foreach (byte[] message in messages)
        {
            machine.Receive(new NodeId(2), MessageCodec.Decode(message), Now);
            machine.Outbox.Committed();
            machine.Outbox.Effects.Clear();
        }

        Assert.Equal(Hosts * EndpointsPerHost, machine.View.Networks.Values.Sum(network => network.Endpoints.Count));
        double bytesPerRecord = (GC.GetTotalMemory(forceFullCollection: true) - before) / (double)(Hosts * EndpointsPerHost);
        GC.KeepAlive(machine);
        GC.KeepAlive(messages);
        return bytesPerRecord;
    }

    /// <summary>Bytes stand for work: whatever goes through all containers keeps something of each for a moment.</summary>
    [Fact]
    public void A_container_costs_a_host_with_many_hardly_more_than_a_host_with_few()
    {
        StateMachineCluster cluster = new(2);
        NetworkId demo = cluster.MakeNetwork(0, "demo", "172.30.0.0/16");
        long few = BytesPerContainer(cluster, demo, 100);
        long many = BytesPerContainer(cluster, demo, 1500);

        Assert.InRange(many, 1, 2 * few);
    }

    [Fact]
    public void The_thousandth_network_costs_hardly_more_than_the_hundredth()
    {
        StateMachineCluster cluster = new(2);
        long few = BytesPerNetwork(cluster, 50);
        long many = BytesPerNetwork(cluster, 1000);

        Assert.InRange(many, 1, 2 * few);
    }

    /// <summary>What both hosts do to make one more, when there are so many.</summary>
    private static long BytesPerNetwork(StateMachineCluster cluster, int others)
    {
        const int Measured = 50;
        for (int number = cluster.Machine(0).View.Networks.Count; number < others; number++)
        {
            cluster.MakeNetwork(0, $"n{number}");
        }

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int number = others; number < others + Measured; number++)
        {
            cluster.MakeNetwork(0, $"n{number}");
            Assert.All([0, 1], host => Assert.Equal(number + 1, cluster.Machine(host).View.Bindings.Count));
        }

        return (GC.GetAllocatedBytesForCurrentThread() - before) / Measured;
    }

    /// <summary>What both hosts do for one that comes and goes, when there are so many others.</summary>
    private static long BytesPerContainer(StateMachineCluster cluster, NetworkId network, int others)
    {
        const int Measured = 50;
        for (int number = cluster.Machine(0).View.Networks[network].Endpoints.Count; number < others; number++)
        {
            Assert.IsType<EndpointBound>(cluster.Run(0, network, "demo", $"c{number}"));
        }

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int number = 0; number < Measured; number++)
        {
            string name = $"measured{others}-{number}";
            cluster.Run(0, network, "demo", name);
            Assert.Equal(others + 1, cluster.Machine(1).View.Networks[network].Endpoints.Count);
            cluster.Ask(0, new DeleteEndpoint(StateMachineCluster.EndpointOf(name, 0)));
        }

        return (GC.GetAllocatedBytesForCurrentThread() - before) / Measured;
    }

    private LogDelta LogOf(int host)
    {
        LogEntry[] entries =
        [
            .. Enumerable.Range(0, host == 0 ? Networks : 0).Select(network => Entry(network, RecordKey.Network(IdOf(network)), Network(network).Encode())),
            .. Enumerable.Range(Networks, EndpointsPerHost).Select(number => Entry(
                number, RecordKey.Endpoint(IdOf(number % Networks), new(_random.NextUInt128())), Endpoint(host, number).Encode())),
        ];
        return new(new NodeId((UInt128)host + 2), LogVersion.Zero, entries[^1].Version, Reset: true, [.. entries]);
    }

    private static LogEntry Entry(int number, RecordKey key, byte[] value) => new(key, new LogVersion(1, (ulong)number + 1), value);

    private static NetworkRecord Network(int number) => new(
        $"net{number}", 1, new(AddressOf(number, 0), 16), AddressOf(number, 1), 5000 + (uint)number, 0, false, false,
        ImmutableSortedDictionary<string, string>.Empty, ImmutableSortedDictionary<string, string>.Empty);

    /// <summary>As Docker Compose makes it.</summary>
    private EndpointRecord Endpoint(int host, int number)
    {
        int network = number % Networks;
        uint address = AddressOf(network, 2 + (host * EndpointsPerHost) + number);
        string id = $"{_random.NextUInt128():x32}{_random.NextUInt128():x32}";
        return new($"shop{host}-web-{number}", (ulong)number, address, DerivedMac.Of(IdOf(network), address), 1, (ulong)number, id, ["web", id[..12]], EndpointHealth.Healthy)
        {
            Ports = [new("tcp", 80, 80)],
        };
    }

    private static NetworkId IdOf(int network) => new((UInt128)network + 100);

    private static uint AddressOf(int network, int number) => 0x0B00_0000 + ((uint)network << 16) + (uint)number;
}
