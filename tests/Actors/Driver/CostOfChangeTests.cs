using MeshNet.Actors.Driver;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Events;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Random;
using MeshNet.Protocol.Replication;

namespace MeshNet.Actors.Tests.Driver;

/// <summary>The way of an endpoint's record from its arrival to the kernel's entries, the names and the events.</summary>
public sealed class CostOfChangeTests
{
    /// <summary>Bytes stand for work: whatever goes through a whole network keeps something of it for a moment.</summary>
    [Fact]
    public void An_endpoint_costs_a_large_network_hardly_more_than_a_small_one()
    {
        long small = BytesPerChange(1_000);
        long large = BytesPerChange(8_000);

        Assert.InRange(large, 1, 2 * small);
    }

    /// <summary>Both meshes have as many networks: a change goes through their list, which about doubles its cost at 100.</summary>
    [Fact]
    public void An_endpoint_change_costs_hardly_more_among_100000_endpoints_on_100_networks_with_1000_on_this_host()
    {
        long small = BytesPerChange(100, networks: 100);
        long large = BytesPerChange(1_000, networks: 100);

        Assert.InRange(large, 1, 3 * small / 2);
    }

    private static long BytesPerChange(int size, int networks = 1)
    {
        const int Changes = 100;
        Follower follower = new(networks);
        for (int number = 0; number < size * networks; number++)
        {
            follower.Apply(1 + (number % size), network: number / size, isOwn: number % size < 10);
        }

        follower.Follow();
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int number = size + 1; number <= size + Changes; number++)
        {
            follower.Apply(number);
            follower.Follow();
        }

        return (GC.GetAllocatedBytesForCurrentThread() - before) / Changes;
    }

    private sealed class Follower
    {
        private readonly NetworkTable _table = new();
        private readonly NetworkPlanner _planner = new();
        private readonly IngressServices _services = new();
        private MeshView _view = Mesh.OfNodes(3).View();
        private NetworkNames? _names;
        private OverlayPlan? _plan;
        private ImmutableSortedSet<EndpointId> _locals = [];

        public Follower(int networks)
        {
            NetworkRecord demo = Mesh.OfNodes(1).WithDemo().Networks[Mesh.Demo].Record;
            for (int network = 0; network < networks; network++)
            {
                NetworkRecord record = demo with { Name = $"demo{network}", Vni = demo.Vni + (uint)network, Subnet = new(Mesh.Address(network << 16), 16) };
                _table.Apply(new(Mesh.Node(1), RecordKey.Network(IdOf(network)), null, record.Encode()));
            }

            foreach ((NodeId id, NodeRecord node) in _view.Nodes)
            {
                _table.Apply(new(id, RecordKey.Node, null, node.Encode()));
            }
        }

        public void Apply(int number, int network = 0, bool isOwn = false)
        {
            EndpointRecord record = new(
                $"test{number}", (ulong)number, Mesh.Address((network << 16) + number + 1), Mesh.Mac(number), 1, (ulong)number,
                $"{number:x12}{new string('0', 52)}", [$"alias{number}"], default);
            RecordKey key = RecordKey.Endpoint(IdOf(network), new(SplitMix64.Mix(record.Address)));
            _locals = isOwn && network == 0 ? _locals.Add(key.EndpointId) : _locals;
            _table.Apply(new RecordChange(Mesh.Node(isOwn ? 1 : 2 + (number % 2)), key, null, record.Encode()));
        }

        public void Follow()
        {
            MeshView last = _view;
            _view = new(last.Revision + 1, last.Self, _table.Located, _table.Snapshot(), last.Bindings, []);
            NetworkView network = _view.Networks[Mesh.Demo];
            OverlayPlan plan = _planner.Plan(_view, network, _locals)!;
            Assert.False(_plan is not null && OverlayChange.Between(_plan, plan).IsEmpty);
            _plan = plan;
            _names = new(network, _names);
            Assert.NotEmpty(_names.Match("test7", new(_view.Self)).Answer.Eligible.Addresses);
            _services.Follow(_view);
            Assert.True(last.Networks.IsEmpty || !ViewEvents.Between(last, _view).Any());
        }

        private static NetworkId IdOf(int network) => network == 0 ? Mesh.Demo : new((UInt128)network << 64);
    }
}
