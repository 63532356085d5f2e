using System.Text;
using MeshNet.Docker.Engine;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Docker;

public sealed class NetworkStoreFileFuzzTests
{
    private const string SandboxPath = "/var/run/docker/netns/555555555555";

    private static readonly string s_sandbox = new('5', 64);
    private static readonly string s_network = new('7', 64);

    /// <summary>A key of an index page and a half overwritten value come before the whole rows.</summary>
    private static readonly byte[] s_sample = Encoding.UTF8.GetBytes(string.Concat(
        $"docker/network/v1.0/sandbox/{s_sandbox}/",
        Row("sandbox", s_sandbox, $$"""{"ID":"{{s_sandbox}}","Cid":"0"""),
        Row("sandbox", s_sandbox, $$"""{"ID":"{{s_sandbox}}","Cid":"c0ffee","Eps":null}"""),
        Row("network", s_network, $$"""{"id":"{{s_network}}","internal":true,"networkType":"macvlan"}""")));

    [Fact]
    public void Rows_are_found_among_keys_and_remains_of_others()
    {
        NetworkStoreFile file = new(s_sample);

        Assert.Equal("c0ffee", file.FindContainerId(SandboxPath));
        Assert.Equal(new(s_network, "macvlan", Internal: true), file.FindNetwork(s_network));
        Assert.Null(file.FindContainerId("/proc/1/ns/net"));
        Assert.Null(file.FindNetwork(""));
    }

    [Fact]
    public void A_damaged_file_gives_a_row_or_none()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            NetworkStoreFile file = new(Fuzz.Damage(random, s_sample));
            Assert.Null(Record.Exception(() => (file.FindContainerId(SandboxPath), file.FindNetwork(s_network))));
        }
    }

    private static string Row(string kind, string id, string json) =>
        $"docker/network/v1.0/{kind}/{id}/\n\0\0\0\0\0\0\0{json}";
}
