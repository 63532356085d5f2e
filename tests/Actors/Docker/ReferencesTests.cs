using MeshNet.Actors.Docker;
using MeshNet.Actors.Health;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>What the engine's containers refer to, running or not, is told to the mesh and put right where it leads nowhere.</summary>
public sealed class ReferencesTests : EngineTestKit
{
    private const char Demo = 'd';

    public ReferencesTests()
    {
        Engine.Networks.Add(Mesh.Engine(Mesh.EngineId(Demo), "demo", Mesh.Net(7)));
        View = Mesh.Empty.With(Mesh.Network(Mesh.Net(7), "demo")).Bound(Mesh.EngineId(Demo), Mesh.Net(7));
    }

    private IEnumerable<Problem> Broken => ProblemBoard.Of(Sys).Reported.Where(problem => problem.Type == DockerProblems.StaleReference);

    [Fact]
    public void Containers_that_do_not_run_are_told_by_id_by_name_and_by_label()
    {
        Engine.Containers.Add(Stopped('a', "by-id", "demo", Mesh.EngineId(Demo)));
        Engine.Containers.Add(Stopped('b', "by-name", "demo", ""));
        Engine.Containers.Add(Mesh.Container('c', "by-label", running: false, labels: ("meshnet.network", "DEMO")));
        Engine.Containers.Add(Stopped('e', "elsewhere", "bridge", Mesh.EngineId('9')));
        Start();

        Assert.Equal("by-id by-label by-name", string.Join(" ", Told().Containers));
    }

    [Fact]
    public void Fixed_addresses_are_told_also_of_another_drivers_network_that_uses_our_ipam()
    {
        Engine.Networks.Add(Mesh.Engine(Mesh.EngineId('9'), "lan", driver: "macvlan") with { IpamDriver = EngineNames.Driver });
        View = View.Bound(Mesh.EngineId('9'), Mesh.Net(8));
        Engine.Containers.Add(Mesh.Container('a', "by-option", running: false) with
        {
            References = [new("demo", "") { FixedAddress = "10.50.0.9" }, new("lan", "") { FixedAddress = "10.60.0.1" }],
        });
        Engine.Containers.Add(Mesh.Container('c', "by-label", running: false, labels: [("meshnet.network", "demo"), ("meshnet.ip", "10.50.0.3")]));
        Start();

        Assert.Equal(
            ["10.50.0.3 10.50.0.9", "10.60.0.1"], Questions<ReportNetworkUses>()[^1].Uses.Values.Select(use => string.Join(' ', use.Fixed.Select(Ipv4.ToText))));
    }

    [Fact]
    public void A_network_of_another_driver_that_has_the_name_is_not_ours()
    {
        Engine.Networks.Add(Mesh.Engine(Mesh.EngineId('9'), "demo", driver: "bridge"));
        Engine.Containers.Add(Stopped('a', "local", "demo", Mesh.EngineId('9')));
        Start();

        Assert.Empty(Questions<ReportNetworkUses>()[^1].Uses);
    }

    [Fact]
    public void A_container_that_is_created_or_removed_is_told_at_once()
    {
        Start();
        Engine.Containers.Add(Stopped('a', "made", "demo", ""));
        Engine.Emit(EngineEventKind.ContainerCreated, containerId: Mesh.EngineId('a'));
        RunUntilIdle();
        Assert.Equal("made", Assert.Single(Told().Containers));

        Engine.Containers.Clear();
        Engine.Emit(EngineEventKind.ContainerDestroyed, containerId: Mesh.EngineId('a'), time: 2);
        RunUntilIdle();
        Assert.Empty(Questions<ReportNetworkUses>()[^1].Uses);
    }

    [Fact]
    public void A_look_that_ends_after_the_container_s_removal_does_not_bring_it_back()
    {
        Start();
        Engine.Containers.Add(Stopped('a', "short", "demo", ""));
        string call = $"find {Mesh.EngineId('a')}";
        Engine.Hold(call);
        Engine.Emit(EngineEventKind.ContainerCreated, containerId: Mesh.EngineId('a'));
        RunUntilIdle();
        Engine.Emit(EngineEventKind.ContainerDestroyed, containerId: Mesh.EngineId('a'), time: 2);
        RunUntilIdle();
        Do(() => Engine.Release(call));
        RunUntilIdle();

        Assert.All(Questions<ReportNetworkUses>(), report => Assert.Empty(report.Uses));
    }

    [Fact]
    public void A_lookup_that_ends_after_the_next_list_does_not_bring_a_removed_container_back()
    {
        Start();
        Engine.Containers.Add(Stopped('a', "short", "demo", ""));
        string call = $"find {Mesh.EngineId('a')}";
        Engine.Hold(call);
        Engine.Emit(EngineEventKind.ContainerCreated, containerId: Mesh.EngineId('a'));
        RunUntilIdle();
        EngineContainer gone = Engine.Containers[0];
        Engine.Containers.Clear();
        Engine.Emit(EngineEventKind.ContainerDestroyed, containerId: Mesh.EngineId('a'), time: 2);
        Advance(TimeSpan.FromSeconds(31));
        // What the engine had read before.
        Engine.Containers.Add(gone);
        Do(() => Engine.Release(call));
        RunUntilIdle();

        Assert.All(Questions<ReportNetworkUses>(), report => Assert.Empty(report.Uses));
    }

    [Fact]
    public void While_the_engine_is_away_nothing_is_taken_back()
    {
        Engine.Containers.Add(Stopped('a', "kept", "demo", Mesh.EngineId(Demo)));
        Start();
        int reports = Questions<ReportNetworkUses>().Length;
        Engine.Die();
        Advance(TimeSpan.FromMinutes(5));

        Assert.Equal(reports, Questions<ReportNetworkUses>().Length);
        Assert.Equal("kept", Assert.Single(Told().Containers));
    }

    [Fact]
    public void A_stopped_container_whose_network_was_made_anew_is_connected_to_the_present_one()
    {
        Engine.Containers.Add(Stopped('a', "web", "demo", Mesh.EngineId('f')));
        Engine.Details[Mesh.EngineId('a')] = StaleWeb;
        Start();

        Assert.Contains("reconnect a demo d", Engine.Calls);
        Assert.DoesNotContain("start a", Engine.Calls);
        Assert.Empty(Notices);
    }

    [Fact]
    public void A_listing_that_began_before_the_network_was_made_anew_does_not_hide_it()
    {
        EngineNetwork present = Engine.Networks.Single(network => network.Id == Mesh.EngineId(Demo));
        Start();
        Engine.Networks.Remove(present);
        Engine.Networks.Add(Mesh.Engine(Mesh.EngineId('9'), "slow"));
        Engine.Containers.Add(Stopped('b', "other", "slow", Mesh.EngineId('9')));
        Engine.Hold("network 9");
        Advance(TimeSpan.FromSeconds(31));
        Engine.Networks.Add(present);
        Do(() => Engine.Emit(EngineEventKind.NetworkCreated, present.Id, "meshnet"));
        Do(() => Engine.Release("network 9"));

        Engine.Containers.Add(Stopped('a', "web", "demo", Mesh.EngineId('f')));
        Engine.Details[Mesh.EngineId('a')] = StaleWeb;
        Do(() => Engine.Emit(EngineEventKind.ContainerCreated, containerId: Mesh.EngineId('a'), time: 2));
        Assert.Contains("reconnect a demo d", Engine.Calls);
    }

    [Fact]
    public void One_that_should_run_and_could_not_is_started_as_well()
    {
        Engine.Containers.Add(Stopped('a', "web", "demo", Mesh.EngineId('f')));
        Engine.Details[Mesh.EngineId('a')] = StaleWeb with
        {
            RestartPolicy = "always",
            StartError = $"network {Mesh.EngineId('f')} not found",
        };
        Start();
        Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(["reconnect a demo d", "start a"], Engine.Calls.Where(call => call[..3] is "rec" or "sta"));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void One_that_runs_or_restarts_is_left_alone(bool running, bool restarting)
    {
        Engine.Containers.Add(Stopped('a', "web", "demo", Mesh.EngineId('f')) with { Running = running, Restarting = restarting });
        Engine.Details[Mesh.EngineId('a')] = Mesh.Details('a', "web");
        Start();

        Assert.DoesNotContain(Engine.Calls, call => call.StartsWith("reconnect", StringComparison.Ordinal));
    }

    [Fact]
    public void What_cannot_be_put_right_is_a_problem_until_the_container_is_gone()
    {
        Engine.Containers.Add(Stopped('a', "web", "demo", Mesh.EngineId('f')));
        Engine.Details[Mesh.EngineId('a')] = StaleWeb;
        Engine.Refusals["reconnect a demo d"] = "invalid address 10.99.0.5";
        Start();
        string problem = Assert.Single(Broken).Message;
        Assert.Contains("container web refers to an old copy of network demo", problem);
        Assert.Contains("invalid address 10.99.0.5", problem);

        Engine.Containers.Clear();
        Engine.Emit(EngineEventKind.ContainerDestroyed, containerId: Mesh.EngineId('a'), time: 2);
        RunUntilIdle();
        Assert.Empty(Broken);
    }

    [Fact]
    public void What_somebody_else_puts_right_is_no_problem_any_more()
    {
        Break("invalid address 10.99.0.5");
        Start();
        Assert.Single(Broken);

        Engine.Containers[0] = Stopped('a', "web", "demo", Mesh.EngineId(Demo)) with { Running = true };
        List();
        Assert.Empty(Broken);
    }

    [Fact]
    public void A_container_that_went_while_the_engine_could_not_tell_is_no_problem_any_more()
    {
        Break("invalid address 10.99.0.5");
        Start();
        Engine.Containers.Clear();
        List();
        Assert.Empty(Broken);
    }

    [Fact]
    public void A_container_that_goes_while_it_is_put_right_is_no_problem()
    {
        Break("no such container");
        Engine.Hold("reconnect a demo d");
        Start();
        Engine.Containers.Clear();
        Engine.Emit(EngineEventKind.ContainerDestroyed, containerId: Mesh.EngineId('a'), time: 2);
        RunUntilIdle();
        Do(() => Engine.Release("reconnect a demo d"));
        RunUntilIdle();
        Assert.Empty(Broken);
    }

    [Fact]
    public void One_that_has_never_run_is_not_started()
    {
        Break("");
        Engine.Details[Mesh.EngineId('a')] = StaleWeb with
        {
            RestartPolicy = "always",
            StartError = $"network {Mesh.EngineId('f')} not found",
            NeverRan = true,
        };
        Start();
        Assert.Contains("reconnect a demo d", Engine.Calls);
        Assert.DoesNotContain("start a", Engine.Calls);
    }

    [Fact]
    public void A_reference_that_leads_somewhere_after_all_is_not_reported_as_put_right()
    {
        Break("");
        Engine.Hold("inspect a");
        Start();
        Engine.Networks.Add(Mesh.Engine(Mesh.EngineId('f'), "demo"));
        Do(() => Engine.Release("inspect a"));
        RunUntilIdle();
        Assert.Empty(Notices);
    }

    [Fact]
    public void A_stale_reference_is_not_repaired_while_Docker_is_away()
    {
        Break("");
        Start();
        Do(Engine.Die);
        Engine.Calls.Clear();

        Advance(TimeSpan.FromMinutes(2));

        Assert.DoesNotContain("inspect a", Engine.Calls);
    }

    [Fact]
    public void A_new_container_costs_one_lookup_for_all_actors()
    {
        Start();
        Engine.Containers.Add(Stopped('a', "web", "demo", ""));

        Do(() => Engine.Emit(EngineEventKind.ContainerCreated, containerId: Mesh.EngineId('a')));
        RunUntilIdle();

        Assert.Single(Engine.Calls, $"find {Mesh.EngineId('a')}");
    }

    [Fact]
    public void One_that_the_user_has_disconnected_meanwhile_is_left_alone()
    {
        Engine.Containers.Add(Stopped('a', "web", "demo", Mesh.EngineId('f')));
        Engine.Details[Mesh.EngineId('a')] = StaleWeb with { Endpoints = [] };
        Start();

        Assert.DoesNotContain(Engine.Calls, call => call.StartsWith("reconnect", StringComparison.Ordinal));
    }

    private static EngineContainerDetails StaleWeb =>
        Mesh.Details('a', "web", process: 0, endpoints: new EngineEndpoint(Mesh.EngineId('f'), "", []));

    private void Break(string refusal)
    {
        Engine.Containers.Add(Stopped('a', "web", "demo", Mesh.EngineId('f')));
        Engine.Details[Mesh.EngineId('a')] = StaleWeb;
        if (refusal.Length > 0)
        {
            Engine.Refusals["reconnect a demo d"] = refusal;
        }
    }

    private void List() => Advance(TimeSpan.FromMinutes(1));

    private NetworkUse Told() => Questions<ReportNetworkUses>()[^1].Uses[Mesh.Net(7)];

    private static EngineContainer Stopped(char id, string name, string network, string networkId) =>
        Mesh.Container(id, name, running: false, mode: network) with { References = [new(network, networkId)] };
}
