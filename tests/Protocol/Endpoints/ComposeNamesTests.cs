using MeshNet.Protocol.Endpoints;

namespace MeshNet.Protocol.Tests.Endpoints;

public sealed class ComposeNamesTests
{
    [Theory]
    [InlineData("shop-web-1", "shop", "web", true)]
    [InlineData("shop_web_12", "shop", "web", true)]
    [InlineData("my_shop-web_2-3", "my_shop", "web_2", true)]
    [InlineData("shop_web_1", "_shop", "web", true)]
    [InlineData("shop-web", "shop", "web", false)]
    [InlineData("shop-web-", "shop", "web", false)]
    [InlineData("shop-web_1", "shop", "web", false)]
    [InlineData("shop-database-1", "shop", "db", false)]
    [InlineData("0123456789ab_shop-web-1", "shop", "web", false)]
    [InlineData("123", "", "", false)]
    [InlineData("", "", "", false)]
    public void A_name_is_generated_if_it_is_what_Compose_makes_of_project_and_service(string name, string project, string service, bool expected)
    {
        Dictionary<string, string> labels = new() { ["com.docker.compose.project"] = project, ["com.docker.compose.service"] = service };

        Assert.Equal(expected, ComposeNames.IsGenerated(name, labels));
        Assert.False(ComposeNames.IsGenerated(name, new Dictionary<string, string>()));
    }

    [Theory]
    [InlineData("shop-web-pre_start-0", true)]
    [InlineData("shop-web-post_start-0", false)]
    public void A_hooks_name_is_generated_too(string name, bool expected)
    {
        Dictionary<string, string> labels = new()
        {
            ["com.docker.compose.project"] = "shop",
            ["com.docker.compose.service"] = "web",
            ["com.docker.compose.hook"] = "pre_start",
        };

        Assert.Equal(expected, ComposeNames.IsGenerated(name, labels));
    }
}
