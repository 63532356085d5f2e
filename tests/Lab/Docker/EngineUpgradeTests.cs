namespace MeshNet.Lab.Tests;

/// <summary>An engine that is upgraded in place keeps its networks and what should run. A lab of its own: the others keep their engine.</summary>
[Trait("Category", "Lab")]
public sealed class EngineUpgradeTests : IAsyncLifetime
{
    private const string Before = "20.10";
    private const string After = "newest";

    private readonly DockerLab _lab = DockerLab.Another(2, "--engine", Before);

    private LabHost Upgraded => _lab.Hosts[0];

    private LabHost Other => _lab.Hosts[1];

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [LongFact]
    public async Task An_upgraded_engine_has_its_networks_and_its_containers_back()
    {
        // A sleep that is process 1 does not hear TERM, and dockerd would wait 10 s for it.
        string[] always = ["--stop-timeout", "1", "--restart", "always"];
        _ = (await Upgraded.CreateNetwork("demo", "--subnet", "10.66.0.0/24")).Output;
        await Eventually.Becomes("network demo on the other host", Other.Networks, networks => networks.Contains("demo"));
        await Upgraded.RunIdle("plugin", ["--network", "demo", .. always]);
        await Upgraded.RunIdle("labelled", ["--network", "none", "--label", "meshnet.network=demo", .. always]);
        await Other.RunIdle("peer", "--network", "demo");

        _ = (await _lab.Script("stop", ["1", LabHost.DockerDaemon])).Output;
        _ = (await _lab.Script("start", ["--engine", After, "1", LabHost.DockerDaemon], TimeSpan.FromMinutes(5))).Output;
        Assert.StartsWith(Upgraded.Engine, (await Upgraded.Docker("version", "-f", "{{.Server.Version}}")).Output, StringComparison.Ordinal);

        foreach (string name in (string[])["plugin", "labelled"])
        {
            (_, TimeSpan took) = await Eventually.Becomes(
                $"peer reaches {name}", () => Other.In("peer", "ping", "-c", "1", "-W", "1", name), result => result.Ok, TimeSpan.FromSeconds(30));
            Figures.Print($"engine upgraded from {Before} to {Upgraded.Engine} in place: container '{name}' answers by name {Figures.Milliseconds(took)} later");
        }

        Assert.Contains("demo", await Upgraded.Networks());
        await Upgraded.RunIdle("fresh", "--network", "demo");
        await Eventually.Prints("fresh reaches peer", () => Upgraded.In("fresh", "ping", "-c", "1", "-W", "1", "peer"), _ => true);
    }
}
