using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Tests.Nftables;

public sealed class BaseChainTests
{
    [Theory]
    [InlineData("ip meshnet", true)]
    [InlineData("ip meshnet-services", true)]
    [InlineData("inet meshnet_ingress", true)]
    [InlineData("ip meshnetwork", false)]
    [InlineData("ip nat", false)]
    public void A_chain_is_ours_by_the_first_word_of_its_table(string table, bool isOwn) =>
        Assert.Equal(isOwn, new BaseChain(table, "any", "prerouting").IsOwn);
}
