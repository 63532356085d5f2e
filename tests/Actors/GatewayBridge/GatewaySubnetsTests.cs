using MeshNet.Actors.GatewayBridge;

namespace MeshNet.Actors.Tests.GatewayBridge;

public sealed class GatewaySubnetsTests
{
    [Theory]
    [InlineData("172.17.0.0/16", "172.31.224.0/20")]
    [InlineData("172.31.230.0/24", "172.31.208.0/20")]
    [InlineData("172.31.0.0/16", "192.168.240.0/20")]
    public void Dockers_avoids_the_subnets_that_people_fix(string taken, string chosen) =>
        Assert.Equal(Cidr(chosen), GatewaySubnets.Choose(GatewaySubnets.ForEngine(), [Cidr(taken)]));

    [Fact]
    public void Ours_comes_from_the_other_end_of_the_space()
    {
        Assert.Equal(Cidr("172.31.240.0/20"), GatewaySubnets.Choose(GatewaySubnets.ForOurs(), []));
        Assert.Equal(Cidr("172.31.224.0/20"), GatewaySubnets.Choose(GatewaySubnets.ForOurs(), [Cidr("172.31.255.0/24")]));
        Assert.Equal(Cidr("192.168.240.0/20"), GatewaySubnets.Choose(GatewaySubnets.ForOurs(), [Cidr("172.16.0.0/12")]));
    }

    [Fact]
    public void A_full_space_gives_none()
    {
        Block[] taken = [Cidr("172.16.0.0/12"), Cidr("192.168.0.0/16")];

        Assert.Null(GatewaySubnets.Choose(GatewaySubnets.ForEngine(), taken));
        Assert.Null(GatewaySubnets.Choose(GatewaySubnets.ForOurs(), taken));
    }

    private static Block Cidr(string text) => Block.TryParse(text, out Block block) ? block : throw new FormatException(text);
}
