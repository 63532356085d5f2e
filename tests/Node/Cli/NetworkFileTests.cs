using System.Text.Json;
using MeshNet.Cli.Networks;
using MeshNet.Contracts;

namespace MeshNet.Node.Tests.Cli;

public sealed class NetworkFileTests
{
    private static readonly NetworkRow Shop = new("0123456789abcdef", "shop", "10.5.0.0/24", 7, 2, Internal: true, "open", "one")
    {
        FurtherSubnets = ["10.6.0.0/24"],
        IPv6Subnet = "fd00:5::/64",
        IPRange = "10.5.0.128/25",
        Gateway = "10.5.0.1,10.6.0.1",
        Labels = ImmutableSortedDictionary<string, string>.Empty.Add("team", "a b"),
        Options = ImmutableSortedDictionary<string, string>.Empty.Add("encrypted", "true"),
        AuxiliaryAddresses = ImmutableSortedDictionary<string, string>.Empty.Add("vip", "10.5.0.9"),
    };

    [Fact]
    public void A_saved_list_asks_for_the_same_networks_and_skips_those_that_were_closing()
    {
        NetworkRow ipv6 = new("1", "six", "", 8, 0, Internal: false, "open", "one") { IPv6Subnet = "fd00:6::/64" };

        NetworkSpec[] read = NetworkFile.Parse(JsonSerializer.Serialize([Shop, Shop with { State = "closing" }, ipv6], ModelJson.Default.NetworkRowArray), "saved");

        Assert.Equal(2, read.Length);
        Assert.Empty(NetworkFile.Differences(read[0], Shop).Concat(NetworkFile.Differences(read[1], ipv6)));
        NetworkRequest request = NetworkFile.Request(read[0]);
        Assert.Equal(
            ("10.5.0.0/24", "10.6.0.0/24", "fd00:5::/64", "10.5.0.128/25", true, "a b", "true", "10.5.0.9"),
            (request.Subnet, request.FurtherSubnets.Single(), request.IPv6Subnet, request.IPRange, request.Internal, request.Labels!["team"], request.Options!["encrypted"],
                request.AuxiliaryAddresses!["vip"]));
        Assert.True(NetworkFile.Request(read[1]) is { EnableIPv4: false, EnableIPv6: true });
    }

    [Theory]
    [InlineData("", "")]
    [InlineData(""", "Subnet": "10.6.0.1/24", "FurtherSubnets": ["10.5.0.0/24"], "Options": {"encrypted": "Yes"}""", "")]
    [InlineData(""", "Subnet": "10.9.0.0/24" """, "Subnet is 10.5.0.0/24, 10.6.0.0/24, not 10.9.0.0/24")]
    [InlineData(""", "Internal": false, "Options": {}""", "Internal is true, not false; Options is encrypted=true, not empty")]
    public void Only_the_fields_of_the_file_are_compared(string fields, string differences) =>
        Assert.Equal(differences, string.Join("; ", NetworkFile.Differences(NetworkFile.Parse($$"""[{"Name": "shop"{{fields}} }]""", "file").Single(), Shop)));

    [Theory]
    [InlineData("""{"Name": "a", "Internal": true, "Options": {"mtu": 1400, "encrypted": true}}""")]
    [InlineData("""[{"name": "a", "internal": "yes", "ip_range": null, "options": {"mtu": "1400", "encrypted": "true",},},] // mine""")]
    [InlineData("# mine\n[\n\u00A0\u00A0{\"Name\": \"a\", \"Internal\": true, \"Options\": {\"mtu\": 1400, \"encrypted\": true}}\n]")]
    [InlineData("""{"Name": "b", "State": "closing"} {"Name": "a", "Internal": true, "Options": {"mtu": 1400, "encrypted": true}}""")]
    public void A_network_is_read_as_people_write_it(string text)
    {
        NetworkSpec network = NetworkFile.Parse(text, "file").Single();
        Assert.Equal(("a", true, "1400", "true"), (network.Name, network.Internal, network.Options!["mtu"], network.Options["encrypted"]));
    }

    [Theory]
    [InlineData("", "file:1: ")]
    [InlineData("[\n{\"Name\": \"a\",\n\"Subent\": \"10.0.0.0/24\"}]", "file:3: a network has no field \"Subent\": did you mean Subnet?")]
    [InlineData("[{\"Name\": \"a\",\n\"name\": \"b\"}]", "file:2: this network has Name twice")]
    [InlineData("[{\"Name\": \"a\", \"Options\": {\"mtu\": 1, \"mtu\": 2}}]", "Options has \"mtu\" twice")]
    [InlineData("[{\"Name\": \"a\", \"Internal\": \"maybe\"}]", "Internal must be true or false, not \"maybe\"")]
    [InlineData("[{\"Name\": \"a\", \"Labels\": [\"b=c\"]}]", "Labels must be an object")]
    [InlineData("[{\"Name\": \"a\"}\n{\"Name\": \"b\"}]", "file:2: this is not valid JSON")]
    [InlineData("[{\"Name\": \"a\"}", "this is not valid JSON")]
    [InlineData("[{“Name”: “a”}]", "straight double quotes")]
    [InlineData("[{\"Subnet\": \"10.0.0.0/24\"}]", "a network needs a Name")]
    [InlineData("[{\"Name\": \"a\"}, {\"Name\": \"A\"}]", "two networks named a")]
    [InlineData("[{\"Name\": \"a\", \"Labels\": {\"b\": null}}]", "\"b\" in Labels must be a text, not null")]
    [InlineData("[null]", "a network must be an object")]
    public void A_bad_file_is_refused_whole(string text, string says) =>
        Assert.Contains(says, Assert.Throws<CliException>(() => NetworkFile.Parse(text, "file")).Message, StringComparison.Ordinal);
}
