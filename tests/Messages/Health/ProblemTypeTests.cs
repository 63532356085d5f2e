namespace MeshNet.Messages.Tests.Health;

public sealed class ProblemTypeTests
{
    private static readonly ProblemType<(string container, string network, string address)> s_type =
        new("container-detached", Severity.Critical, "{container} is not on {network}", Remedy.Fix("docker network connect --ip {address} {network} {container}")) { Help = "" };

    [Fact]
    public void A_value_is_text_in_the_message_and_one_word_in_the_remedy()
    {
        Problem problem = s_type.Raise("web", (container: "web", network: "a$(b) {c}", address: "10.0.0.2"));

        Assert.Equal("web is not on a$(b) {c}", problem.Message);
        Assert.Equal(@"docker network connect --ip 10.0.0.2 a\$\(b\)\ \{c\} web", problem.Remedy);
    }

    [Fact]
    public void A_command_that_only_inspects_is_not_offered_as_a_remedy()
    {
        ProblemType<string> lost = new("host-lost", Severity.Warning, "{host} is lost", Remedy.Inspect("meshnet node ls"));

        Assert.Equal("a is lost: to see more, run 'meshnet node ls'", lost.Raise("a", "a").ToString());
        Assert.Equal("a is lost: run 'meshnet node rm a'", (lost with { Remedy = Remedy.Fix("meshnet node rm {host}") }).Raise("a", "a").ToString());
    }
}
