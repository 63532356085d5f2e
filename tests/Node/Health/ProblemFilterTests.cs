using Akka.Actor;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Health;
using MeshNet.Daemon.Health;
using MeshNet.Node.Wiring;
using MeshNet.Protocol.Epochs;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Paths;

namespace MeshNet.Node.Tests.Health;

public sealed class ProblemFilterTests : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("filter");

    public void Dispose() => _system.Dispose();

    [Fact]
    public void A_problem_shows_only_after_its_delay() =>
        Assert.Equal(["host-unreachable b"], Shown((MemberProblems.Unreachable with { Delay = TimeSpan.FromHours(1) }).Raise("a", (host: "a", address: "")), Unreachable("b")));

    [Fact]
    public void A_cause_hides_its_effects() =>
        Assert.Equal(["host-quarantined "], Shown(DockerProblems.NetworkRefused.Raise("demo", (network: "demo", error: "no")), MeshProblems.Quarantined.Raise("", "a clone")));

    [Fact]
    public void A_quarantined_host_does_not_advise_a_restart_that_would_leave_the_container_down() =>
        Assert.Equal(["host-quarantined "], Shown(DockerProblems.CutOff.Raise("web", (container: "web", network: "demo")), MeshProblems.Quarantined.Raise("", "a clone")));

    [Fact]
    public void A_container_that_is_cut_off_is_not_reported_again_by_its_link() => Assert.Equal(
        ["container-cut-off web"],
        Shown(
            DockerProblems.CutOff.Raise("web", (container: "web", network: "demo")),
            (DriverProblems.UnknownLink with { Delay = TimeSpan.Zero }).Raise("mn1", (network: "demo", link: "mn1"))));

    [Fact]
    public void The_reason_for_a_quarantine_is_shown_once() =>
        Assert.Equal(["host-quarantined "], Shown(ContainerProblems.NotUpdated.Raise("", "a clone"), MeshProblems.Quarantined.Raise("", "a clone")));

    [Fact]
    public void A_cause_about_one_host_hides_nothing_about_another() =>
        Assert.Equal(["host-unreachable b", "removal-pending a"], Shown(Unreachable("a"), Unreachable("b"), EpochProblems.RemovalPending.Raise("a", "waits")));

    [Fact]
    public void A_host_that_is_off_gets_no_advice_about_firewalls_and_clear_text()
    {
        Assert.Equal(["no-path b", "host-unreachable a"], Shown(Unreachable("a"), NoPath("a"), NoPath("b")));

        static Problem NoPath(string host) =>
            (PathProblems.NoPath with { Delay = TimeSpan.Zero }).Raise(host, (host, "allow UDP port 7949"));
    }

    [Fact]
    public void An_announced_problem_is_a_notice_and_is_not_shown_beside_itself()
    {
        Problem problem = DockerProblems.CutOff.Raise("web", (container: "web", network: "demo"));
        ProblemBoard board = ProblemBoard.Of(_system);
        board.Announce(problem);
        Assert.Equal(Severity.Notice, Assert.Single(ProblemFilter.Shown(board, [])).Type.Severity);

        new ProblemReporter(_system).Report(problem);
        Assert.Equal(Severity.Critical, Assert.Single(ProblemFilter.Shown(board, [])).Type.Severity);
    }

    [Fact]
    public void A_container_that_is_cut_off_is_not_advised_to_drop_its_policy()
    {
        Problem cutOff = DockerProblems.CutOff.Raise("web", ("web", "demo"));

        Assert.Equal(
            ["container-cut-off web", "label-invalid web2 meshnet.allow"], Shown(cutOff, Idle("web"), Idle("web2")));

        static Problem Idle(string name) => (LabelProblems.IgnoredWithoutNetwork with { Delay = TimeSpan.Zero })
            .Raise($"{name} meshnet.allow", (name, "it does nothing"));
    }

    [Fact]
    public void A_removed_host_does_not_advise_a_restart_that_would_fail()
    {
        Problem cutOff = (DockerProblems.CutOff with { Delay = TimeSpan.Zero }).Raise("web", ("web", "demo"));

        Assert.Equal(["host-removed "], Shown(MeshProblems.Removed.Raise("", "it was removed"), cutOff));
    }

    /// <summary>Two problems that hide each other would leave the status empty.</summary>
    [Fact]
    public void No_problem_explains_itself()
    {
        ILookup<ProblemType, ProblemType> effects = ProblemRegistry.Causes.SelectMany(cause => cause.Effects, (cause, effect) => (cause.Cause, effect))
            .ToLookup(pair => pair.Cause, pair => pair.effect);
        Assert.All(effects, cause =>
        {
            ProblemType[] reached = [.. cause];
            for (int step = 0; reached.Length > 0 && step < effects.Count; step++)
            {
                Assert.DoesNotContain(cause.Key, reached);
                reached = [.. reached.SelectMany(effect => effects[effect]).Distinct()];
            }
        });
    }

    private static Problem Unreachable(string host) => (MemberProblems.Unreachable with { Delay = TimeSpan.Zero }).Raise(host, (host, address: ""));

    private IEnumerable<string> Shown(params Problem[] problems)
    {
        new ProblemReporter(_system).Report(problems);
        return ProblemFilter.Shown(ProblemBoard.Of(_system), ProblemRegistry.Causes).Select(problem => $"{problem.Type.Code} {problem.Subject}");
    }
}
