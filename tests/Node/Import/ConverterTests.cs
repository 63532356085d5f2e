using MeshNet.Actors.Docker;
using MeshNet.Contracts;
using MeshNet.Docker.Import.Bridges;
using static MeshNet.Node.Tests.Import.FakeConversionHost;

namespace MeshNet.Node.Tests.Import;

/// <summary>Conversions of a bridge: whole, failed and interrupted at every step, and undone.</summary>
public sealed class ConverterTests : IDisposable
{
    private readonly DirectoryInfo _state = Directory.CreateTempSubdirectory("meshnet-import-");
    private readonly List<string> _progress = [];

    public static TheoryData<string> Scenes => ["new subnet", "kept subnet", "second host"];

    private ConversionStore Store => new(_state.FullName);

    private ConversionRecord[] Unfinished => [.. Store.ReadAll().Where(record => record.IsUnfinished)];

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
        Assert.Empty(Unfinished);
    }

    [Fact]
    public async Task A_fixed_address_needs_no_restart_and_an_automatic_one_stays_automatic()
    {
        FakeConversionHost host = WithBridge("172.20.0.0/24").Run("dns", "--ip=172.20.0.53").Run("app");
        await Apply(host);

        Assert.Equal(["start app"], Starts(host));
        Assert.Equal(["app True meshnet", "dns True meshnet --ip=172.20.0.53"], host.State[2..]);
    }

    [Fact]
    public async Task Containers_stop_and_start_in_the_order_of_depends_on_and_wait_for_health()
    {
        FakeConversionHost host = Shop();
        int pauses = 0;
        host.Meanwhile = () =>
        {
            if (host.Containers["id-db"] is { Running: true, Health: EndpointHealth.Starting } && ++pauses == 50)
            {
                host.Edit("db", one => one with { Health = EndpointHealth.Healthy });
                host.Changes.Add("db is healthy");
            }
        };
        await Apply(host);

        Assert.Equal(
            ["stop app", "stop db", "start db", "db is healthy", "start app"],
            host.Changes.Where(call => call.StartsWith("st", StringComparison.Ordinal) || call == "db is healthy"));
    }

    [Fact]
    public async Task A_dependency_that_does_not_become_healthy_restores_the_bridge_with_all_containers()
    {
        FakeConversionHost host = Shop();
        string[] before = host.State;

        CliException failure = await Assert.ThrowsAsync<CliException>(() => Apply(host));
        Assert.StartsWith("waiting for container db to be healthy failed", failure.Message, StringComparison.Ordinal);
        Assert.Equal(before, host.State);
    }

    [Theory]
    [InlineData("has exited")]
    [InlineData("keeps restarting")]
    [InlineData("has lost the host port 443")]
    [InlineData("has lost --alias=web on network proxy")]
    [InlineData("no longer reaches this host at 10.9.0.1:8123")]
    public async Task A_difference_that_shows_only_afterwards_restores_the_bridge(string difference)
    {
        ImmutableArray<HostPort> ports = [new("443/tcp", "", "443", IsRandom: false)];
        FakeConversionHost host = WithBridge("10.9.0.0/24").Run(
            "app", "--alias=web", one => one with { Ports = ports, Contacts = [IPEndPoint.Parse("10.9.0.1:8123")] });
        string[] before = host.State;
        host.HasFirewall = difference.StartsWith("no longer", StringComparison.Ordinal);
        host.After = call => host.Edit("app", one => call == "create bridge" ? one with { Ports = ports } : one);
        host.Meanwhile = () => host.Edit("app", one => difference switch
        {
            _ when !one.Running || !host.Survey.Network(Name)!.IsMesh || host.HasFirewall => one,
            "has exited" => one with { Running = false, Attachments = [one.Attachments[0] with { Address = "" }] },
            "keeps restarting" => one with { StartedAt = one.StartedAt + "1" },
            "has lost the host port 443" => one with { Ports = [] },
            _ => one with { Attachments = [one.Attachments[0] with { Options = [] }] },
        });

        CliException failure = await Assert.ThrowsAsync<CliException>(() => Apply(host));
        Assert.Contains($"container app {difference}", failure.Message, StringComparison.Ordinal);
        Assert.EndsWith("The bridge is restored", failure.Message, StringComparison.Ordinal);
        Assert.Equal(before, host.State);
    }

    [Fact]
    public async Task The_flows_from_a_published_UDP_port_are_deleted_before_its_container_starts()
    {
        ImmutableArray<HostPort> ports = [new("5060/udp", "", "5060", false), new("443/tcp", "", "443", false)];
        FakeConversionHost host = WithBridge("172.18.0.0/16").Run("pbx", "", one => one with { Ports = ports });

        await Apply(host);

        Assert.Equal(["delete flows 5060", "start pbx"], host.Changes.TakeLast(2));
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
        Assert.Empty(Store.ReadAll().RemoveAll(record => record.IsUndone));
    }

    [Theory]
    [MemberData(nameof(Scenes))]
    public async Task A_failure_at_any_step_restores_the_bridge(string scene)
    {
        foreach ((int step, bool isAfter) in await Moments(scene, isUndo: false))
        {
            FakeConversionHost host = Scene(scene);
            string[] before = host.State;
            ThrowAt(host, step, isAfter, new EngineException(EngineFault.Refused, "no space left"));

            CliException failure = await Assert.ThrowsAsync<CliException>(() => Apply(host));
            Assert.EndsWith(": no space left. The bridge is restored", failure.Message, StringComparison.Ordinal);
            Assert.Equal(before, host.State);
            Assert.Empty(Store.ReadAll());
        }
    }

    [Theory]
    [MemberData(nameof(Interruptions))]
    public async Task An_interruption_at_any_step_ends_with_the_bridge(string scene, bool isUndo, bool reboots)
    {
        foreach ((int step, bool isAfter) in await Moments(scene, isUndo))
        {
            FakeConversionHost host = await Prepared(scene, isUndo);
            ThrowAt(host, step, isAfter, new OperationCanceledException());
            await Assert.ThrowsAsync<OperationCanceledException>(() => Apply(host, isUndo));
            if (reboots)
            {
                host.Reboot("front");
            }

            string outcome = $"the conversion was interrupted while {_progress[^1]}. The bridge is restored";
            Assert.Equal(isUndo ? null : outcome, (await Record.ExceptionAsync(() => Recover(host)))?.Message);
            Assert.Equal(Scene(scene).State, host.State);
            Assert.Empty(Store.ReadAll().RemoveAll(record => record.IsUndone));
        }
    }

    public static IEnumerable<object[]> Interruptions() =>
        from scene in new[] { "new subnet", "kept subnet", "second host" }
        from isUndo in new[] { false, true }
        from reboots in new[] { false, true }
        select new object[] { scene, isUndo, reboots };

    [Fact]
    public async Task A_stop_that_docker_finishes_after_an_interruption_is_awaited()
    {
        FakeConversionHost host = WithBridge("172.18.0.0/16").Run("slow");
        ThrowAt(host, step: 1, isAfter: false, new OperationCanceledException());
        await Assert.ThrowsAsync<OperationCanceledException>(() => Apply(host));

        await Assert.ThrowsAsync<CliException>(() => Recover(host));
        Assert.Equal(["create mesh network", "stop slow", "start slow", "remove mesh network"], host.Changes);
    }

    [Fact]
    public async Task Containers_that_came_or_went_during_an_interruption_are_taken_into_account()
    {
        FakeConversionHost host = Scene("new subnet");
        host.Before = call => Interrupt(call == "disconnect front");
        await Assert.ThrowsAsync<OperationCanceledException>(() => Apply(host));
        host.Before = _ => { };
        host.Containers.Remove("id-old");
        await Assert.ThrowsAsync<CliException>(() => Recover(host.Run("new", "--alias=late")));

        Assert.Contains("new True bridge --alias=late", host.State);
        Assert.Contains("app True bridge --alias=web", host.State);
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
    public async Task A_container_that_starts_nowhere_keeps_its_network_and_the_others_run()
    {
        FakeConversionHost host = Scene("new subnet").Run("broken", "--alias=shop");
        host.Before = call =>
        {
            // As Docker 29 does.
            host.Edit("broken", one => call == "start broken" ? one with { Attachments = [] } : one);
            Refuse(call == "start broken", EngineFault.Refused);
        };

        CliException failure = await Assert.ThrowsAsync<CliException>(() => Apply(host));
        Assert.Contains("back, but container broken does not start: no", failure.Message, StringComparison.Ordinal);
        Assert.Contains("broken False bridge --alias=shop", host.State);
        Assert.Contains("front True bridge", host.State);
        Assert.Empty(Store.ReadAll());
    }

    [Fact]
    public async Task A_restore_that_fails_too_stays_unfinished_until_a_later_attempt_works()
    {
        FakeConversionHost host = Scene("new subnet");
        string[] before = host.State;
        host.Before = _ => Refuse(host.Changes.Contains("remove network"), EngineFault.Unreachable);

        CliException failure = await Assert.ThrowsAsync<CliException>(() => Apply(host));
        Assert.EndsWith("the daemon keeps trying: no", failure.Message, StringComparison.Ordinal);
        Assert.NotNull(new BridgePlanner(host.Survey, host.Mesh, Store.ReadAll()).Plan(new(Name)).Refusal);
        host.Before = _ => { };
        failure = await Assert.ThrowsAsync<CliException>(() => Recover(host));
        Assert.EndsWith("The bridge is restored", failure.Message, StringComparison.Ordinal);
        Assert.Equal(before, host.State);
    }

    [Fact]
    public async Task An_undo_that_gets_no_bridge_returns_to_the_mesh_network()
    {
        FakeConversionHost host = await Prepared("new subnet", isUndo: true);
        string[] converted = host.State;
        host.Before = call => Refuse(call == "create bridge", EngineFault.Refused);

        CliException failure = await Assert.ThrowsAsync<CliException>(() => Apply(host, isUndo: true));
        Assert.Equal("The bridge could not be made (no), so proxy is a mesh network", failure.Message);
        Assert.Equal(converted, host.State);
        Assert.Empty(Unfinished);
    }

    [Fact]
    public async Task A_container_with_rm_and_a_fixed_address_survives_the_conversion_and_its_undoing()
    {
        FakeConversionHost host =
            Scene("kept subnet").Run("job", "--ip=172.20.0.9", one => one with { AutoRemove = true });
        await Apply(host);
        await Apply(host, isUndo: true);
        Assert.Contains("job True bridge --ip=172.20.0.9", host.State);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Undo_leaves_the_mesh_network_to_an_idle_host_that_has_joined_it_unless_that_has_left(bool hasLeft)
    {
        FakeConversionHost host = Scene("new subnet");
        host.Mesh =
            host.Mesh with { Subnets = [new("there", "172.18.0.0/16", "network proxy (driver bridge)", false)] };
        await Apply(host);
        host.Mesh = host.Mesh with { Subnets = [], Hosts = hasLeft ? ["here"] : ["here", "there"] };
        await Apply(host, isUndo: true);

        Assert.Equal(hasLeft, host.Mesh.Networks.IsEmpty);
        Assert.Equal(!hasLeft, _progress.Contains("mesh network proxy stays for there"));
        Assert.Equal(host.Mesh.Networks.Select(one => one.Network.Id), Store.ReadAll().Select(one => one.LeftNetwork));
    }

    /// <summary>The database has started last, and is not healthy straight after a start.</summary>
    private static FakeConversionHost Shop()
    {
        const string Compose = "com.docker.compose.";
        const string OnDatabase = "db:service_healthy:false";
        ImmutableSortedDictionary<string, string> project = Pairs($"{Compose}project=shop");
        FakeConversionHost host = WithBridge("172.18.0.0/16")
            .Run("app", "", one => one with { Labels = project.Add($"{Compose}depends_on", OnDatabase) })
            .Run("db", "", one => one with { Labels = project.Add($"{Compose}service", "db") });
        host.Edit("db", one => one with { Health = EndpointHealth.Healthy });
        host.After = call => host.Edit(
            "db", one => call == "start db" ? one with { Health = EndpointHealth.Starting } : one);
        return host;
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

    /// <summary>The moments before and after each change of an undisturbed run.</summary>
    private async Task<(int Step, bool IsAfter)[]> Moments(string scene, bool isUndo)
    {
        FakeConversionHost host = await Prepared(scene, isUndo);
        await Apply(host, isUndo);
        Store.Delete(Name);
        Assert.InRange(host.Changes.Count, 7, 30);
        return [.. host.Changes.SelectMany((_, step) => new[] { (step, false), (step, true) })];
    }

    private async Task Apply(FakeConversionHost host, bool isUndo = false)
    {
        Conversion conversion = new BridgePlanner(host.Survey, host.Mesh, Store.ReadAll()).Plan(new(Name, isUndo));
        Assert.Empty(conversion.Plan.Blockers);
        if (conversion.Record is { } record)
        {
            await new Converter(host, Store, record, _progress.Add).RunAsync(conversion, CancellationToken.None);
        }
    }

    private Task Recover(FakeConversionHost host) =>
        new Converter(host, Store, Assert.Single(Unfinished), _progress.Add).RecoverAsync(CancellationToken.None);
}
