namespace MeshNet.Messages.Tests.Health;

public sealed class ProblemTypeTests
{
    private static readonly ProblemType s_type =
        new("container-detached", Severity.Critical, "{container} is not on {network}", "docker network connect --ip {address} {network} {container}") { Help = "" };

    [Fact]
    public void A_value_is_text_in_the_message_and_one_word_in_the_remedy()
    {
        Problem problem = s_type.Raise("web", "web", "a$(b) {c}", "10.0.0.2");

        Assert.Equal("web is not on a$(b) {c}", problem.Message);
        Assert.Equal(@"docker network connect --ip 10.0.0.2 a\$\(b\)\ \{c\} web", problem.Remedy);
    }

    [Fact]
    public void A_missing_value_is_named() =>
        Assert.Contains("container, network, address", Assert.Throws<ArgumentException>(() => s_type.Raise("web", "web")).Message, StringComparison.Ordinal);
}
