using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Configuration;
using MeshNet.Protocol.Bootstrap;

namespace MeshNet.Node.Tests.Bootstrap;

/// <summary>From what an operator writes, or a command prints, to addresses.</summary>
public sealed class SeedTests
{
    private static readonly IPEndPoint Self = IPEndPoint.Parse("192.0.2.1:7947");

    [Theory]
    [InlineData("node-1.example.com.", "node-1.example.com.", 0)]
    [InlineData("node_1:8000", "node_1", 8000)]
    [InlineData("192.0.2.7:1", "192.0.2.7", 1)]
    [InlineData("2001:db8::1", "2001:db8::1", 0)]
    [InlineData("[2001:db8::1]:9", "2001:db8::1", 9)]
    public void Names_and_addresses_have_an_optional_port(string text, string host, int port) => Assert.Equal(new(host, port), SeedName.Parse(text));

    [Theory]
    [InlineData("")]
    [InlineData("10.1")]
    [InlineData("192.0.2.010")]
    [InlineData("192.0.2.256")]
    [InlineData("0x7f000001")]
    [InlineData("0.0.0.0")]
    [InlineData("192.0.2.0/24")]
    [InlineData("node:0")]
    [InlineData("192.0.2.10:0")]
    [InlineData("[2001:db8::1]:00")]
    [InlineData("node:65536")]
    [InlineData("a..b")]
    [InlineData("http://node")]
    public void A_mistyped_address_is_no_name(string text) => Assert.Null(SeedName.Parse(text));

    [Fact]
    public async Task A_name_that_leads_to_loopback_is_this_host_and_another_family_makes_the_list_incomplete()
    {
        ResolvedSeeds resolved = await ResolvedSeeds.OfAsync(SeedName.ParseList("localhost 127.0.1.1, 192.0.2.2:8000 2001:db8::1"), 7947, default);

        SeedList seeds = resolved.For(Self);

        Assert.Equal([Self, IPEndPoint.Parse("192.0.2.2:8000")], seeds.Addresses.ToArray());
        Assert.StartsWith("2001:db8::1 has no address of the same family", seeds.Error, StringComparison.Ordinal);
        Assert.Equal(IPAddress.Parse("192.0.2.2"), resolved.Route);
    }

    [Fact]
    public async Task A_command_prints_seeds_in_lines_or_columns() =>
        Assert.Equal(["a", "192.0.2.2", "b"], (await SeedCommand.RunAsync("printf 'a\\t192.0.2.2\\r\\nb,a\\n'", SeedCommand.Timeout, default)).Select(seed => seed.Host));

    [Theory]
    [InlineData("echo a; echo no credentials >&2; exit 3", "exit code 3 no credentials")]
    [InlineData("yes", "printed more than")]
    [InlineData("echo '[\"a\"]'", "is not a host name")]
    [InlineData("seq -f host%g 1025", "limit of 1024")]
    public async Task The_output_of_a_failing_command_is_not_used(string command, string says) =>
        Assert.Contains(says, (await Record.ExceptionAsync(() => SeedCommand.RunAsync(command, SeedCommand.Timeout, default))).Message, StringComparison.Ordinal);

    [Fact]
    public async Task A_command_that_hangs_is_ended() => Assert.Contains(
        "did not end", (await Assert.ThrowsAsync<IOException>(() => SeedCommand.RunAsync("sleep 600", TimeSpan.FromMilliseconds(100), default))).Message, StringComparison.Ordinal);
}
