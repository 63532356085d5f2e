using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Tests.Driver;

public sealed class ResyncQueueTests
{
    [Fact]
    public void Overlays_take_turns_and_neither_one_that_is_gone_nor_one_that_hangs_ends_them()
    {
        NetworkId[] networks = [new(1), new(2), new(3), new(4)];
        List<NetworkId> asked = [];
        ResyncQueue round = new(network =>
        {
            asked.Add(network);
            return network != networks[1];
        });

        round.Begin(networks);
        round.Heard(networks[3]);
        Assert.Equal(networks[..1], asked);
        round.Heard(networks[0]);
        Assert.Equal(networks[..3], asked);
        round.Begin(networks);
        Assert.Equal(networks, asked);
    }
}
