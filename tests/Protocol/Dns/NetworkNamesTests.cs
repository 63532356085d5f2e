using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Protocol.Tests.Dns;

public sealed class NetworkNamesTests
{
    private static readonly string[] s_names = ["web", "db", "shop", "tasks.web"];

    /// <summary>Most views are replaced before anybody asks: some of the names are never looked at.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Names_that_follow_earlier_ones_are_those_of_their_view(ulong seed)
    {
        SplitMix64 random = new(seed);
        EndpointTable table = new();
        NetworkView network = MeshViews.Network(1, "demo", "10.0.0.0/24");
        network = network with { Record = network.Record with { Auxiliary = network.Record.Auxiliary.Add("Shop", "10.0.0.200") } };
        NetworkNames names = new(network);
        for (int step = 0; step < 400; step++)
        {
            uint id = (uint)random.Next(10);
            if (random.Next(4) == 0)
            {
                table.Remove(new EndpointId(id));
            }
            else
            {
                EndpointView endpoint = MeshViews.Endpoint(
                    id, s_names[random.Next(3)], $"10.0.0.{random.Next(6)}", health: (EndpointHealth)random.Next(4), blockVersion: (ulong)random.Next(3),
                    aliases: [s_names[random.Next(3)]]);
                table.Put(endpoint);
            }

            network = network with { Endpoints = table.All };
            names = new(network, names);
            if (random.Next(3) == 0)
            {
                Assert.Equal(Describe(new(network)), Describe(names));
            }
        }
    }

    private static string Describe(NetworkNames names) => string.Join('\n',
    [
        .. s_names.Select(name => $"{name}: {string.Join(' ', names.Find(name))}"),
        .. names.VirtualIpsOf(new(names.Self)).Select(address => $"{address.Address}: {string.Join(' ', address.Containers)}"),
        .. Enumerable.Range(0, 6).Select(last => $"{last}: {names.TryFindHolder(new(0x0A00_0000 + (uint)last, IsIpv6: false), out string name)} {name}"),
    ]);
}
