namespace MeshNet.Lab.Tests;

/// <summary>A network in mode routed: hosts and machines outside reach its containers by address. The third host has none of them.</summary>
public sealed class RoutedTests(DockerLab lab) : LabTest(lab)
{
    private const string Subnet = "10.78.0.0/24";

    [Fact]
    public async Task Hosts_and_machines_outside_reach_containers_and_are_seen_there()
    {
        await CreateNetworkEverywhere("office", "-o", "mode=routed", "--subnet", Subnet);
        await Serve(Node1, "c1", "--network", "office");
        await Serve(Node2, "c2", "--network", "office", "--label", "meshnet.allow=tcp/80");
        string first = await Node1.AddressOf("c1", "office"), second = await Node2.AddressOf("c2", "office");
        foreach (LabHost host in Hosts)
        {
            await Eventually.Prints($"{host.Name} reaches both", () => host.Exec("curl", "-sSf", "-m", "1", $"http://{first}/hostname", $"http://{second}/hostname"), _ => true);
        }

        // The machine outside knows one host.
        _ = (await Lab.Router("ip", "route", "replace", Subnet, "via", Node3.Address)).Output;
        try
        {
            _ = (await Lab.Outside("curl", "-sSf", "-m", "2", $"http://{first}/hostname")).Output;
            _ = (await Lab.Outside("curl", "-sSf", "-m", "2", $"http://{second}/hostname")).Output;
            Assert.Contains("203.0.113.10", (await Node2.Docker("logs", "c2")).Stderr, StringComparison.Ordinal);
            await Eventually.Becomes("only what everybody may is let in", () => Lab.Outside("ping", "-c", "1", "-W", "1", second), ping => !ping.Ok);
        }
        finally
        {
            _ = (await Lab.Router("ip", "route", "delete", Subnet)).Output;
        }

        _ = (await Node1.In("c1", "ping", "-c", "1", "-W", "1", "10.78.0.1")).Output;
        _ = (await Node1.Docker("rm", "-f", "c1")).Output;
        _ = (await Node2.Docker("rm", "-f", "c2")).Output;
        foreach (LabHost host in Hosts)
        {
            await Eventually.Prints($"no route on {host.Name}", () => host.Exec("ip", "route"), routes => !routes.Contains("10.78.", StringComparison.Ordinal));
        }
    }

    private static async Task Serve(LabHost host, string name, params string[] options) =>
        _ = (await host.Docker(["run", "-d", "--name", name, .. options, "lab", "httpd", "-f", "-v", "-p", "80", "-h", "/etc"])).Output;
}
