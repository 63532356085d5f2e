using MeshNet.Actors.Docker;
using MeshNet.Contracts;
using MeshNet.Docker.Import.Bridges;
using MeshNet.Features.Import;
using static MeshNet.Node.Tests.Import.FakeConversionHost;

namespace MeshNet.Node.Tests.Import;

/// <summary>Conversions of a bridge: whole, failed and interrupted at every step, and undone.</summary>
public sealed class ConverterTests : IDisposable
{
    private readonly DirectoryInfo _state = Directory.CreateTempSubdirectory("meshnet-import-");
    private readonly List<string> _progress = [];

    public static TheoryData<string> Scenes => ["new subnet", "kept subnet", "second host"];

    private ConversionStore Store => new(_state.FullName);

    private Problem[] Problems => new ImportRecords(Store).FindProblems();

    public void Dispose() => _state.Delete(recursive: true);

    [Fact]
    public async Task Containers_restart_once_with_their_settings_and_the_proxy_last()
    {
        FakeConversionHost host = Scene("new subnet");
        await Apply(host);

        Assert.Equal(
            [
                "meshnet 10.16.0.0/24 ", "in the mesh: proxy", "app True meshnet --alias=web", "front True meshnet",
                "old False meshnet --alias=archive", "sidecar True",
            ],
            host.State);
        Assert.Equal(["start app", "start sidecar", "start front"], Starts(host));
        Assert.Contains("starting container app", _progress);
        Assert.Empty(Problems);
    }

    [Fact]
    public async Task Nothing_restarts_if_the_subnet_is_kept()
    {
        FakeConversionHost host = Scene("kept subnet");
        string[] addresses = Addresses(host);
        await Apply(host);

        Assert.Empty(Starts(host));
        Assert.Equal(addresses, Addresses(host));
        Assert.Equal("meshnet", host.Survey.Network(Name)!.Driver);
    }

    [Theory]
    [MemberData(nameof(Scenes))]
    public async Task Repeating_a_finished_conversion_changes_nothing(string scene)
    {
        FakeConversionHost host = Scene(scene);
        await Apply(host);
        host.Changes.Clear();
        await Apply(host);
        Assert.Empty(host.Changes);
    }

    [Theory]
    [MemberData(nameof(Scenes))]
    public async Task Undo_gives_the_bridge_and_the_settings_back(string scene)
    {
        FakeConversionHost host = Scene(scene);
        string[] before = host.State;
        await Apply(host);
        await Apply(host, isUndo: true);

        Assert.Equal(before, host.State);
        Assert.Empty(Store.ReadAll());
    }

    [Theory]
    [MemberData(nameof(Scenes))]
    public async Task A_failure_at_any_step_restores_the_bridge(string scene)
    {
        foreach ((int step, bool isAfter) in (await Outcome(scene, isUndo: false)).Moments)
        {
            FakeConversionHost host = Scene(scene);
            string[] before = host.State;
            ThrowAt(host, step, isAfter, new EngineException(EngineFault.Refused, "no space left"));

            CliException failure = await Assert.ThrowsAsync<CliException>(() => Apply(host));
            Assert.EndsWith("failed: no space left. The bridge is restored", failure.Message, StringComparison.Ordinal);
            Assert.Equal(before, host.State);
            Assert.Empty(Store.ReadAll());
        }
    }

    [Theory]
    [MemberData(nameof(Interruptions))]
    public async Task After_an_interruption_at_any_step_status_says_so_and_either_command_ends_it(
        string scene, bool isUndo, string next, bool reboots)
    {
        bool endsAsBridge = next == "undo";
        string[] expected = endsAsBridge ? Scene(scene).State : (await Outcome(scene, isUndo: false)).State;
        foreach ((int step, bool isAfter) in (await Outcome(scene, isUndo)).Moments)
        {
            FakeConversionHost host = await Prepared(scene, isUndo);
            ThrowAt(host, step, isAfter, new OperationCanceledException());
            await Assert.ThrowsAsync<OperationCanceledException>(() => Apply(host, isUndo));
            if (reboots)
            {
                host.Reboot("front");
            }

            Problem problem = Assert.Single(Problems);
            Assert.Contains($"interrupted while {_progress[^1]},", problem.Message, StringComparison.Ordinal);
            await Apply(host, endsAsBridge);
            Assert.Equal(expected, host.State);
            Assert.Empty(Problems);
        }
    }

    public static IEnumerable<object[]> Interruptions() =>
        from scene in new[] { "new subnet", "kept subnet", "second host" }
        from run in new[] { (false, "apply"), (false, "undo"), (true, "undo") }
        from reboots in new[] { false, true }
        select new object[] { scene, run.Item1, run.Item2, reboots };

    [Fact]
    public async Task Containers_that_came_or_went_during_an_interruption_are_taken_into_account()
    {
        FakeConversionHost host = Scene("new subnet");
        host.Before = call => Interrupt(call == "disconnect front");
        await Assert.ThrowsAsync<OperationCanceledException>(() => Apply(host));
        host.Before = _ => { };
        host.Containers.Remove("id-old");
        await Apply(host.Run("new", "--alias=late"));

        Assert.Contains("new True meshnet --alias=late", host.State);
        Assert.Contains("app True meshnet --alias=web", host.State);
    }

    [Fact]
    public async Task A_container_that_something_else_connects_without_its_aliases_is_connected_again()
    {
        FakeConversionHost host = Scene("new subnet");
        host.Before = call =>
        {
            if (call == "connect app")
            {
                host.Before = _ => { };
                host.Containers["id-app"] = host.Containers["id-app"] with { Attachments = [new(Name, "", [])] };
            }
        };
        await Apply(host);

        Assert.Contains("app True meshnet --alias=web", host.State);
        Assert.Single(host.Changes, "start app");
    }

    [Fact]
    public async Task A_container_that_starts_nowhere_does_not_keep_the_others_down()
    {
        FakeConversionHost host = Scene("new subnet").Run("broken");
        host.Before = call => Refuse(call == "start broken", EngineFault.Refused);

        CliException failure = await Assert.ThrowsAsync<CliException>(() => Apply(host));
        Assert.Contains("restored, but container broken does not start: no", failure.Message, StringComparison.Ordinal);
        Assert.Contains("front True bridge", host.State);
        Assert.Empty(Store.ReadAll());
    }

    [Fact]
    public async Task A_restore_that_fails_too_stays_unfinished_and_names_the_command()
    {
        FakeConversionHost host = Scene("new subnet");
        string[] before = host.State;
        host.Before = _ => Refuse(host.Changes.Contains("remove network"), EngineFault.Unreachable);

        CliException failure = await Assert.ThrowsAsync<CliException>(() => Apply(host));
        Assert.EndsWith("'meshnet import --from bridge proxy --undo --apply'", failure.Message,
            StringComparison.Ordinal);
        Assert.Single(Problems);
        host.Before = _ => { };
        await Apply(host, isUndo: true);
        Assert.Equal(before, host.State);
    }

    [Fact]
    public async Task A_container_with_rm_survives_the_conversion_and_its_undoing()
    {
        FakeConversionHost host = Scene("kept subnet").Run("job", "", one => one with { AutoRemove = true });
        await Apply(host);
        await Apply(host, isUndo: true);
        Assert.Contains("job True bridge --ip=172.20.0.4", host.State);
    }

    [Fact]
    public async Task Undo_leaves_the_mesh_network_to_a_host_that_has_joined_it_even_if_that_has_no_containers()
    {
        FakeConversionHost host = Scene("new subnet");
        host.Mesh =
            host.Mesh with { Subnets = [new("there", "172.18.0.0/16", "network proxy (driver bridge)", false)] };
        await Apply(host);
        host.Mesh = host.Mesh with { Subnets = [] };
        await Apply(host, isUndo: true);

        Assert.Single(host.Mesh.Networks);
        Assert.Contains("mesh network proxy stays for there", _progress);
    }

    [Fact]
    public void A_running_conversion_is_no_problem_and_a_damaged_record_is_one()
    {
        using (IDisposable? running = Store.TryLock())
        {
            Store.Write(new(Scene("new subnet").Networks[0], []) { Step = "stopping app" });
            Assert.Null(Store.TryLock());
            Assert.Empty(Problems);
        }

        Assert.Equal("import-unfinished", Assert.Single(Problems).Type.Code);
        File.WriteAllText(Path.Combine(_state.FullName, "imports", "other.json"), "{");
        Assert.Contains("other.json is damaged", Assert.Single(Problems).Message);
    }

    private static FakeConversionHost Scene(string scene) => (scene switch
    {
        "new subnet" => WithBridge("172.18.0.0/16"),
        "kept subnet" => WithBridge("172.20.0.0/24"),
        _ => WithBridge("172.20.0.0/24")
            .WithMeshNetwork("172.20.0.0/24", new NetworkUserRow("there", "db", "172.20.0.3", false, [])),
    })
        .Run("front", scene == "new subnet" ? "" : "--ip=172.20.0.2", one => one with { PublishesPorts = true })
        .Run("app", "--alias=web")
        .Run("sidecar", "", one => one with { Attachments = [], NetworkMode = "container:app", Dependencies = ["app"] })
        .Run("old", "--alias=archive", one => one with { Running = false });

    private static IEnumerable<string> Starts(FakeConversionHost host) =>
        host.Changes.Where(call => call.StartsWith("start", StringComparison.Ordinal));

    private static string[] Addresses(FakeConversionHost host) =>
        [.. host.Containers.Values.Select(container => container.On(Name)?.Address ?? "")];

    private static void Interrupt(bool now) => _ = now ? throw new OperationCanceledException() : 0;

    private static void Refuse(bool now, EngineFault fault) => _ = now ? throw new EngineException(fault, "no") : 0;

    private static void ThrowAt(FakeConversionHost host, int step, bool isAfter, Exception failure)
    {
        int calls = 0;
        Action<string> hook = call => _ = calls++ == step ? throw failure : 0;
        (host.Before, host.After) = isAfter ? (host.Before, hook) : (hook, host.After);
    }

    /// <summary>A new host without records, whose bridge has been converted if that is to be undone.</summary>
    private async Task<FakeConversionHost> Prepared(string scene, bool isUndo)
    {
        Array.ForEach(_state.GetDirectories(), records => records.Delete(recursive: true));
        FakeConversionHost host = Scene(scene);
        if (isUndo)
        {
            await Apply(host);
            host.Changes.Clear();
        }

        return host;
    }

    /// <summary>The result of an undisturbed run, and the moments before and after each of its changes.</summary>
    private async Task<(string[] State, (int Step, bool IsAfter)[] Moments)> Outcome(string scene, bool isUndo)
    {
        FakeConversionHost host = await Prepared(scene, isUndo);
        await Apply(host, isUndo);
        Store.Delete(Name);
        Assert.InRange(host.Changes.Count, 7, 30);
        return (host.State, [.. host.Changes.SelectMany((_, step) => new[] { (step, false), (step, true) })]);
    }

    private async Task Apply(FakeConversionHost host, bool isUndo = false)
    {
        using IDisposable? held = Store.TryLock();
        BridgePlanner planner = new(host.Survey, host.Mesh, Store.ReadAll());
        Conversion conversion = isUndo ? planner.Undo(Name) : planner.Convert(Name, ConversionChoices.None);
        Assert.Empty(conversion.Plan.Blockers);
        if (conversion.Record is not null)
        {
            await new Converter(host, Store, _progress.Add).RunAsync(conversion, CancellationToken.None);
        }
    }
}
