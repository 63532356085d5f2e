using MeshNet.Protocol.Endpoints;

namespace MeshNet.Protocol.Tests.Endpoints;

public sealed class EndpointTableTests
{
    private static readonly string[] Spellings = ["", "web", "Web", "db"];

    /// <summary>R10 and R16 as they are written: each endpoint beside all others.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void After_any_changes_each_endpoint_is_judged_as_if_all_were_compared(ulong seed)
    {
        SplitMix64 random = new(seed);
        EndpointTable table = new();
        SortedDictionary<EndpointId, EndpointView> endpoints = [];
        for (int step = 0; step < 500; step++)
        {
            EndpointId id = new((UInt128)random.Next(12));
            if (random.Next(3) == 0)
            {
                table.Remove(id);
                endpoints.Remove(id);
            }
            else
            {
                EndpointView endpoint = new(id, new NodeId(1), Record(random));
                table.Put(endpoint);
                endpoints[id] = endpoint;
            }

            EndpointView[] evaluated = [.. endpoints.Values.Select(endpoint => Evaluate(endpoint, endpoints.Values))];
            Assert.Equal(evaluated, table.All.Values);
            Assert.Equal(evaluated.Where(endpoint => endpoint.NameLoses), table.NameLosers.Values);
            Assert.Equal(evaluated.Where(endpoint => endpoint.Record.Address == 3), table.At(3));
            Assert.Equal(evaluated.Where(endpoint => NameComparer.AreOne(endpoint.Record.Name, "WEB")), table.Named("WEB"));
        }
    }

    [Fact]
    public void Who_has_nothing_to_do_with_a_change_stays_the_same_instance()
    {
        SplitMix64 random = new(1);
        EndpointTable table = new();
        table.Put(new(new(1), new(1), Record(random) with { Address = 1, Mac = MacAddress.LocallyAdministered(1), Name = "one" }));
        table.Put(new(new(2), new(1), Record(random) with { Address = 2, Mac = MacAddress.LocallyAdministered(2), Name = "two" }));
        EndpointView one = table.All[new(1)];
        table.Put(new(new(3), new(1), Record(random) with { Address = 2, Mac = MacAddress.LocallyAdministered(2), Name = "two" }));

        Assert.Same(one, table.All[new(1)]);
    }

    private static EndpointView Evaluate(EndpointView endpoint, IReadOnlyCollection<EndpointView> all)
    {
        EndpointView atAddress = HolderOfAddress(endpoint, all);
        EndpointView withMac = all.Where(other => other.Record.Mac == endpoint.Record.Mac && HolderOfAddress(other, all) == other).MinBy(Stamp) ?? endpoint;
        EndpointView named = all.Where(other => NameComparer.AreOne(other.Record.Name, endpoint.Record.Name)).MinBy(Stamp)!;
        return endpoint with
        {
            NameLoses = endpoint.Record.Name.Length > 0 && named != endpoint,
            Rival = atAddress != endpoint ? new(atAddress.Title, HasAddress: true) : withMac != endpoint ? new(withMac.Title, HasAddress: false) : null,
        };
    }

    private static EndpointView HolderOfAddress(EndpointView endpoint, IEnumerable<EndpointView> all) => all
        .Where(other => other.Record.Address == endpoint.Record.Address)
        .MaxBy(other => (other.Record.BlockVersion, other.Record.Allocation, other.Id))!;

    private static Stamp Stamp(EndpointView endpoint) => new(endpoint.Record.Lamport, endpoint.Id.Value);

    private static EndpointRecord Record(SplitMix64 random) => new(
        Spellings[random.Next(Spellings.Length)], (ulong)random.Next(3), (uint)random.Next(5),
        random.Next(3) == 0 ? MacAddress.LocallyAdministered((ulong)random.Next(5)) : DerivedMac.Of(default, (uint)random.Next(5)),
        (ulong)random.Next(3), (ulong)random.Next(3), "", [], EndpointHealth.None);
}
