using System.Diagnostics;

namespace MeshNet.Lab.Tests;

/// <summary>What one name is, and what becomes of questions that the mesh has no answer to.</summary>
public sealed class NameRuleTests(DockerLab lab) : LabTest(lab)
{
    [Fact]
    public async Task Names_that_differ_only_in_case_are_one_name()
    {
        await CreateNetworkEverywhere("Demo");
        await Node1.RunIdle("Web", "--network", "Demo", "--network-alias", "Shop");
        await Node2.RunIdle("client", "--network", "Demo");
        string address = await Node1.AddressOf("Web", "Demo");
        foreach (string name in new[] { "web", "WEB.demo", "Web.DEMO", "shop", "SHOP.dEMO" })
        {
            await Eventually.Prints($"{name} is {address}", () => Node2.In("client", "dig", "+short", name), text => text == address);
        }

        (await Node2.Docker("run", "-d", "--name", "wEB", "--network", "Demo", "lab", "sleep", "1000"))
            .Complains("endpoint with name wEB already exists in network Demo, as Web");
        _ = await Node2.Docker("rm", "-f", "wEB");

        // The plugin is never told a network's name: the engine has made it by the time that the mesh refuses it.
        _ = await Node2.CreateNetwork("dEMO");
        Stopwatch clock = Stopwatch.StartNew();
        await Eventually.Becomes("no second spelling on node 2", Node2.Networks, networks => networks is ["Demo"]);
        Figures.Print($"names: a network of another spelling is gone {Figures.Milliseconds(clock.Elapsed)} after its creation");
        await Eventually.Becomes("why, in the status", Node2.Status, status => status.Contains("as Demo, since names are case-insensitive"));
        (await Node3.MeshNet("network", "create", "DEMO")).Complains("as Demo");
        Assert.All(await Task.WhenAll(Hosts.Select(host => host.Networks())), networks => Assert.Equal(["Demo"], networks));
    }

    [Theory]
    [InlineData("plugin")]
    [InlineData("label")]
    public async Task On_an_internal_network_an_unknown_name_does_not_exist_at_once(string path)
    {
        await CreateNetworkEverywhere("inside", "--internal");
        await Node2.RunIdle("server", "--network", "inside");
        await (path == "plugin"
            ? Node1.RunIdle("client", "--network", "inside")
            : Node1.RunIdle("client", "--network", "none", "--label", "meshnet.network=inside"));
        await Eventually.Prints("server is known", () => Node1.In("client", "dig", "+short", "server"), text => text.Length > 0);

        TimeSpan longest = TimeSpan.Zero;
        foreach (string name in new[] { "nobody", "outside.example", "nobody.inside", "1.0.0.192.in-addr.arpa" })
        {
            CommandResult answer = await Node1.In("client", "dig", "+tries=1", "+time=5", name);
            Assert.Contains("NXDOMAIN", answer.Output);
            TimeSpan took = QueryTime(answer.Output);
            longest = took > longest ? took : longest;
        }

        Figures.Print($"names: on an internal network ({path}) unknown names are NXDOMAIN within {Figures.Milliseconds(longest)}");
        Assert.True(longest < TimeSpan.FromSeconds(1), $"{longest}");
    }

    [Fact]
    public async Task Of_a_name_that_exists_other_types_are_empty_answers_of_the_mesh()
    {
        await CreateNetworkEverywhere("demo");
        await Node2.RunIdle("server", "--network", "demo");
        await Node1.RunIdle("client", "--network", "demo");
        await Eventually.Prints("server is known", () => Node1.In("client", "dig", "+short", "server"), text => text.Length > 0);

        TimeSpan longest = TimeSpan.Zero;
        foreach (string type in new[] { "AAAA", "TXT", "SRV", "MX", "SOA", "NS", "CNAME", "HTTPS", "CAA" })
        {
            foreach (string name in new[] { "server", "server.demo" })
            {
                CommandResult answer = await Node1.In("client", "dig", "+tries=1", "+time=5", "-t", type, name);
                Assert.Contains("status: NOERROR", answer.Output);
                Assert.Contains("ANSWER: 0", answer.Output);
                TimeSpan took = QueryTime(answer.Output);
                longest = took > longest ? took : longest;
            }
        }

        Figures.Print($"names: other types of known names are empty answers within {Figures.Milliseconds(longest)}");
        Assert.True(longest < TimeSpan.FromSeconds(1), $"{longest}");
    }

    /// <summary>What dig measured itself: starting it in a container takes longer than the question.</summary>
    private static TimeSpan QueryTime(string output)
    {
        const string label = ";; Query time: ";
        string rest = output[(output.IndexOf(label, StringComparison.Ordinal) + label.Length)..];
        return TimeSpan.FromMilliseconds(int.Parse(rest[..rest.IndexOf(' ', StringComparison.Ordinal)], CultureInfo.InvariantCulture));
    }
}
