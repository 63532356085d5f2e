using MeshNet.Protocol.Endpoints;

namespace MeshNet.Protocol.Tests.Endpoints;

public sealed class DockerNamesTests
{
    [Theory]
    [InlineData("admiring_agnesi", true)]
    [InlineData("zen_zhukovsky", true)]
    [InlineData("relaxed_goldberg7", true)]
    [InlineData("relaxed_goldberg17", false)]
    [InlineData("relaxed-goldberg", false)]
    [InlineData("elastic_search", false)]
    [InlineData("my_tesla", false)]
    [InlineData("happy_turing_db", false)]
    [InlineData("_", false)]
    [InlineData("", false)]
    public void A_name_is_random_only_if_both_of_its_words_are_Dockers(string name, bool expected) => Assert.Equal(expected, DockerNames.IsRandom(name));
}
