using System.Text;
using MeshNet.Protocol.Containers;
using MeshNet.Testing;

namespace MeshNet.Actors.Tests.Docker;

public sealed class VirtualIpLabelFuzzTests
{
    [Theory]
    [InlineData("true", "Web,api", "app", "web api")]
    [InlineData(" \"Yes\" ", "", "app", "app")]
    [InlineData("", "web", "", "web")]
    [InlineData("db, DB, cache", "web", "", "db cache")]
    [InlineData("False", "web", "", "")]
    public void The_vip_label_is_a_switch_or_a_list_of_names(
        string value, string service, string compose, string names)
    {
        VirtualIpLabel label = Read(value, service, compose);
        Assert.Null(label.Error);
        Assert.Equal(names, string.Join(' ', label.Names));
    }

    [Theory]
    [InlineData("true", "names no service")]
    [InlineData("10.0.0.9", "MeshNet chooses the address")]
    [InlineData("web=10.0.0.9", "is not a name")]
    [InlineData("a b c d e f g h i j k l m n o p q", "at most 16")]
    public void An_invalid_vip_label_says_what_to_give(string value, string error) =>
        Assert.Contains(error, Read(value).Error, StringComparison.Ordinal);

    [Fact]
    public void A_damaged_vip_label_gives_only_DNS_names()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            VirtualIpLabel label = Read(Encoding.UTF8.GetString(Fuzz.Damage(random, "web, api.example.com"u8)));
            Assert.All(label.Names, name => Assert.Matches(@"^[a-z0-9_.-]{1,253}\z", name));
        }
    }

    private static VirtualIpLabel Read(string value, string service = "", string compose = "") =>
        VirtualIpLabel.Read(ImmutableSortedDictionary<string, string>.Empty
            .Add("meshnet.vip", value).Add("meshnet.service", service).Add("com.docker.compose.service", compose));
}
