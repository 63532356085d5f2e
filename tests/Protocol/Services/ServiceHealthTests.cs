using MeshNet.Protocol.Alerts;
using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Tests.Services;

public sealed class ServiceHealthTests
{
    private static readonly Drawn s_first = new(1, Host: 1, "shop", "web");
    private static readonly Drawn s_second = new(2, Host: 2, "shop", "web");
    private static readonly CrashedContainer s_crash = new("id", "c1", 3, "demo", ["shop/web"]);
    private static readonly MembershipView s_members = new(new(3), ImmutableSortedDictionary<NodeId, Member>.Empty);

    [Theory]
    [InlineData(EndpointHealth.Healthy, ServiceState.Healthy, "", "")]
    [InlineData(EndpointHealth.Unhealthy, ServiceState.Failed, "c1 on host1 is unhealthy", "docker logs c1")]
    [InlineData(EndpointHealth.Paused, ServiceState.Idle, "c1 on host1 is paused", "docker unpause c1")]
    [InlineData(EndpointHealth.Stopping, ServiceState.Idle, "c1 on host1 is stopping", "")]
    [InlineData(EndpointHealth.NotListening, ServiceState.Idle, "c1 on host1 does not listen on its port", "")]
    [InlineData(EndpointHealth.Starting, ServiceState.Idle, "c1 on host1 is starting", "")]
    public void Only_a_failure_is_a_problem(EndpointHealth health, ServiceState state, string cause, string advice)
    {
        MeshView view = ViewOf([s_first with { Health = health }]);

        ServiceHealth service = Assert.Single(ServiceHealth.All(view));

        Assert.Equal((state, cause), (service.State, service.Cause));
        Assert.Contains(advice, service.Advice, StringComparison.Ordinal);
        Assert.Equal(state == ServiceState.Failed ? 1 : 0, ProblemsOf(view).Length);
    }

    [Fact]
    public void Status_and_the_webhook_say_the_same_of_a_service_on_a_dead_host()
    {
        MeshView view = new DrawnMesh([s_first], []) { DeadHost = 1 }.ViewOn(3);

        Problem problem = Assert.Single(ProblemsOf(view));
        Alert reported = new($"{problem.Type.Code} {problem.Subject}", "host2", $"{problem} [service-failed]");

        Assert.Equal(
            "service shop/web in network demo has no healthy container: c1 is on host1, which is unreachable: "
                + "bring host1 back, or start the service on another host",
            $"{problem}");
        Assert.Equal([reported with { Host = "" }], ServiceAlerts.AddTo([reported], view, s_members));
    }

    [Fact]
    public void The_death_of_a_chosen_host_is_posted_once_with_advice_that_is_safe_for_a_standby()
    {
        DrawnMesh mesh = new([s_first, s_second], []) { DeadHost = 1, Choices = new() { ["shop/web"] = 1 } };
        Alert waiting = new("service-name-unanswered shop/web", "host2", "the clients get no answer");

        IEnumerable<Alert> alerts = ServiceAlerts.AddTo([waiting], mesh.ViewOn(3), s_members);

        Alert posted = Assert.Single(alerts, one => !one.IsExplained);
        Assert.EndsWith(
            "host1 was chosen for shop/web, but that host is dead: bring host1 back; to use host2 instead, promote its "
                + "copy if that is a standby, and run 'meshnet service use shop/web host2'. Only if every copy may "
                + "take writes, run 'meshnet service use shop/web --all' [service-failed]",
            posted.Text,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, Severity.Notice, 0)]
    [InlineData(false, Severity.Critical, 1)]
    public void A_shutdown_is_posted_only_if_it_takes_the_last_container(bool hasOther, Severity severity, int alerts)
    {
        HostDrain drain = new() { ForShutdown = true, Servers = [$"{s_crash with { ExitCode = 0 }}"] };
        MeshView view = ViewOf([s_first with { IsRunning = false }, s_second with { IsRunning = hasOther }]);
        AttributesRecord attributes = AttributesRecord.None.With(HostDrain.Attribute, $"{drain}");
        view = view with { Attributes = view.Attributes.SetItem(new(1), attributes) };

        Problem problem = Assert.Single(ProblemsOf(view));

        Assert.Equal(severity, problem.Type.Severity);
        Assert.Contains("c1 is on host1, which was shut down", problem.Message, StringComparison.Ordinal);
        Assert.Equal(alerts, ServiceAlerts.AddTo([], view, s_members).Count());
    }

    [Fact]
    public void A_lost_replica_is_a_notice_and_is_not_posted()
    {
        MeshView view = ViewOf([s_first with { IsRunning = false }, s_second], s_crash);

        Problem notice = Assert.Single(ProblemsOf(view));

        Assert.Equal(Severity.Notice, notice.Type.Severity);
        Assert.Contains("has 1 ready: c1 on host1 has exited with code 3", notice.Message, StringComparison.Ordinal);
        Assert.Empty(ServiceAlerts.AddTo([], view, s_members));
    }

    [Theory]
    [InlineData(false, ServiceState.Failed)]
    [InlineData(true, ServiceState.Degraded)]
    public void A_stop_after_a_crash_that_the_service_has_outlived_is_no_failure(bool isOutlived, ServiceState state)
    {
        Drawn[] down = [s_first with { IsRunning = false }, s_second with { IsRunning = false }];

        Assert.Equal(ServiceState.Idle, Assert.Single(ServiceHealth.All(ViewOf(down))).State);
        Assert.Equal(
            state, Assert.Single(ServiceHealth.All(ViewOf(down, s_crash with { IsOutlived = isOutlived }))).State);
    }

    [Fact]
    public void A_container_that_keeps_crashing_is_not_ready_while_it_runs()
    {
        string id = ViewOf([s_first]).Networks.Values.Single().Endpoints.Values.Single().Record.ContainerId;

        Problem problem = Assert.Single(ProblemsOf(ViewOf([s_first], s_crash with { Id = id })));

        Assert.Equal((Severity.Critical, "on host1, run 'docker logs c1'"), (problem.Type.Severity, problem.Advice));
    }

    [Fact]
    public void A_single_container_that_has_exited_is_a_notice_on_its_own_host_and_is_posted()
    {
        MeshView view = ViewOf([s_second], s_crash with { Services = [] });

        Assert.Empty(ProblemsOf(view));
        Assert.Equal(Severity.Notice, Assert.Single(ProblemsOf(view with { Self = new(1) })).Type.Severity);
        Assert.StartsWith(
            "container c1 on host1 has exited with code 3",
            Assert.Single(ServiceAlerts.AddTo([], view, s_members)).Text,
            StringComparison.Ordinal);
    }

    private static Problem[] ProblemsOf(MeshView view) =>
        [.. ServiceProblems.Of(ServiceHealth.WithFailures(view), view, s_members)];

    private static MeshView ViewOf(Drawn[] containers, CrashedContainer? onFirstHost = null)
    {
        MeshView view = new DrawnMesh(containers, []).ViewOn(3);
        AttributesRecord attributes = AttributesRecord.None.With(CrashedContainer.Attribute, $"{onFirstHost}");
        return view with { Attributes = view.Attributes.Add(new(1), attributes) };
    }
}
