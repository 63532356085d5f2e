using System.Text.Json;

namespace MeshNet.Lab.Tests;

/// <summary>What a user keeps for something outside of Docker stays free on all hosts, and every host shows it.</summary>
public sealed class AuxiliaryAddressTests(DockerLab lab) : LabTest(lab)
{
    [Fact]
    public async Task An_auxiliary_address_is_nobodys_on_any_host_and_every_engine_shows_it()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.68.0.0/29", "--aux-address", "router=10.68.0.3", "--aux-address", "nas=10.68.0.5");
        for (int i = 0; i < 3; i++)
        {
            await Hosts[i % Hosts.Count].RunIdle($"c{i}", "--network", "demo");
            Assert.DoesNotContain(await Hosts[i % Hosts.Count].AddressOf($"c{i}", "demo"), new[] { "10.68.0.3", "10.68.0.5" });
        }

        foreach (LabHost host in Hosts)
        {
            (await host.Docker("run", "-d", "--name", "more", "--network", "demo", "lab", "sleep", "1000"))
                .Complains("no free address", "of its 5 addresses, 3 are in use", "2 reserved by --aux-address");
            _ = await host.Docker("rm", "-f", "more");
            (await host.Docker("run", "-d", "--name", "thief", "--network", "demo", "--ip", "10.68.0.5", "lab", "sleep", "1000"))
                .Complains("reserved for nas");
            _ = await host.Docker("rm", "-f", "thief");
            string shown = (await host.Docker("network", "inspect", "-f", "{{json (index .IPAM.Config 0).AuxiliaryAddresses}}", "demo")).Output;
            Assert.Equal(
                """{"nas":"10.68.0.5","router":"10.68.0.3"}""",
                JsonSerializer.Serialize(JsonSerializer.Deserialize<SortedDictionary<string, string>>(shown)));
            string space = (await host.MeshNet("address-space", "demo")).Output;
            Assert.Contains("10.68.0.3 router", space, StringComparison.Ordinal);
            Assert.Contains("10.68.0.5 nas", space, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("--aux-address x=10.68.0.1", "10.68.0.1", "gateway")]
    [InlineData("--aux-address x=10.69.0.9", "10.69.0.9", "no matching subnet")]
    [InlineData("--aux-address x=10.68.0.9 --aux-address y=10.68.0.9", "10.68.0.9", "requested twice")]
    public async Task One_that_cannot_be_kept_is_refused_in_words(string options, params string[] words)
    {
        (await Node1.CreateNetwork("demo", ["--subnet", "10.68.0.0/24", .. options.Split(' ')])).Complains(words);
        Assert.Empty(await Node1.Networks());
    }
}
