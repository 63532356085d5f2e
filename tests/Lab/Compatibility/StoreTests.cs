using System.Text.Json.Nodes;

namespace MeshNet.Lab.Tests.Compatibility;

/// <summary>State directories that released versions wrote open whole. tests/Compatibility/record-store made them; their keys are of no real mesh.</summary>
[Trait("Category", "Lab")]
public sealed class StoreTests : IAsyncLifetime
{
    /// <summary>The token of these meshes is their key. A removed host has it, so the daemon soon ends it.</summary>
    private static readonly string[] s_tokenIsKey = ["4fdc1cb4", "384aca21"];

    private static readonly string s_stores = Path.Combine(DockerLab.RepositoryRoot(), "tests", "Compatibility", "stores");

    private readonly DockerLab _lab = DockerLab.Another(hosts: 1);

    public static TheoryData<string> Commits => [.. Directory.GetDirectories(s_stores).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];

    private LabHost Host => _lab.Hosts[0];

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    /// <summary>The host is alone and its engine is stopped, so all that it lists comes from the store.</summary>
    [Theory]
    [MemberData(nameof(Commits))]
    public async Task A_store_of_an_earlier_version_opens_whole(string commit)
    {
        string recorded = Path.Combine(s_stores, commit);
        _ = (await Host.MeshNet("reset", "--force")).Output;
        _ = (await _lab.Script("stop", ["1", LabHost.DockerDaemon])).Output;
        _ = (await Host.Exec("sh", "-ec", "mount -t tmpfs none /sys/block; mount -t tmpfs none /sys/class/dmi 2>/dev/null || true")).Output;
        File.Copy(Path.Combine(recorded, "machine-id"), $"{Host.Root}/etc/machine-id", overwrite: true);
        foreach (string file in Directory.GetFiles(Path.Combine(recorded, "state")))
        {
            File.Copy(file, $"{Host.Root}/var/lib/meshnet/{Path.GetFileName(file)}", overwrite: true);
        }

        _ = (await _lab.Script("start", ["1", LabHost.MeshNetDaemon])).Output;
        await Eventually.Prints("the store is loaded", () => Host.MeshNet("network", "ls"), rows => rows.Contains("automatic", StringComparison.Ordinal));

        foreach ((string command, JsonNode? then) in JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(recorded, "listings.json")))!.AsObject())
        {
            if (command == "endpoint ls --json")
            {
                ExpectExits(then!.AsArray());
            }

            JsonNode? now = JsonNode.Parse((await Host.MeshNet(command.Split(' '))).Stdout);
            Assert.True(JsonListing.Holds(now, then), $"meshnet {command} printed\n{now}\nand {commit} printed\n{then}");
        }

        string token = File.ReadAllText(Path.Combine(recorded, "token")).Trim();
        string printed = (await Host.MeshNet("token")).Output;
        if (s_tokenIsKey.Contains(commit) && !printed.Contains(token, StringComparison.Ordinal))
        {
            await Eventually.Becomes(
                "the log says why the token has ended",
                () => Task.FromResult(Host.Log),
                log => log.Contains("docker-node3 must be locked out", StringComparison.Ordinal));
            return;
        }

        Assert.Contains(token, printed, StringComparison.Ordinal);
    }

    /// <summary>The containers that ran on the recorded host have no processes here, as after a power cut. They keep everything but their health.</summary>
    private void ExpectExits(JsonArray endpoints)
    {
        foreach (JsonNode? container in endpoints.Where(row => $"{row!["Node"]}" == Host.Name && IsContainer(row)))
        {
            container!["Health"] = "exited";
        }

        static bool IsContainer(JsonNode row) => (bool?)row["IsHost"] != true && (bool?)row["IsClient"] != true;
    }
}
