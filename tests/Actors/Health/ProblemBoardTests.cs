using MeshNet.Actors.Docker;
using MeshNet.Actors.Health;

namespace MeshNet.Actors.Tests.Health;

public sealed class ProblemBoardTests : ActorTestKit
{
    [Fact]
    public void A_problem_keeps_its_age_while_its_message_changes_and_loses_it_after_a_break()
    {
        ProblemReporter reporter = new(Sys);
        reporter.Report(DockerProblems.Unreachable.Raise("", "refused"));
        Advance(TimeSpan.FromSeconds(7));
        reporter.Report(DockerProblems.Unreachable.Raise("", "timed out"));
        Assert.Equal(TimeSpan.FromSeconds(7), Assert.Single(ProblemBoard.Of(Sys).Read()).Age);

        reporter.Clear();
        reporter.Report(DockerProblems.Unreachable.Raise("", "timed out"));
        Assert.Equal(TimeSpan.Zero, Assert.Single(ProblemBoard.Of(Sys).Read()).Age);
    }

    [Fact]
    public void A_remedy_takes_a_name_as_one_word()
    {
        Problem problem = DockerProblems.CutOff.Raise("a", (container: "a$(touch RAN)", network: "demo"));
        Assert.Equal(@"docker restart a\$\(touch\ RAN\)", problem.Remedy);
    }

    [Fact]
    public void An_overlong_name_is_shortened_and_gives_no_command()
    {
        string name = new('a', 66_000);
        Problem problem = DockerProblems.CutOff.Raise(name, (container: name, network: "demo"));

        Assert.Equal("", problem.Remedy);
        Assert.InRange(problem.Subject.Length + problem.ToString().Length, 100, 400);
        Assert.Contains("… is cut off from network demo", problem.Message, StringComparison.Ordinal);
    }
}
