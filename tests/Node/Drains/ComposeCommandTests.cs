using System.Text;
using MeshNet.Contracts;
using MeshNet.Features.Drains;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Drains;

public sealed class ComposeCommandTests
{
    private const string Up = "up -d --no-deps --no-recreate";

    [Theory]
    [InlineData("", $"docker compose {Up}")]
    [InlineData("docker compose -p up -f a.yml --file=b.yml", $"docker compose -p up -f a.yml --file=b.yml {Up}")]
    [InlineData("docker compose up -d web", $"docker compose {Up}")]
    [InlineData("env A=1 docker-compose up --pull always", $"env A=1 docker-compose {Up} --pull always")]
    [InlineData("./deploy.sh --profile prod", $"./deploy.sh --profile prod {Up}")]
    public void The_users_words_come_before_the_update(string typed, string expected) =>
        Assert.Equal($"{expected} --scale web=4 web", string.Join(' ', Parse(typed).Scale("web", 4)));

    [Theory]
    [InlineData("docker compose down", "'down' does not belong")]
    [InlineData("docker compose -f", "lacks its value")]
    [InlineData("docker compose up --force-recreate", "cannot pass '--force-recreate'")]
    [InlineData("docker compose up -d db", "cannot pass 'db'")]
    public void A_command_that_would_touch_running_containers_is_refused(string typed, string reason) =>
        Assert.Contains(reason, Assert.Throws<CliException>(() => Parse(typed)).Message, StringComparison.Ordinal);

    internal static ComposeCommand Parse(string typed) =>
        ComposeCommand.Parse(typed.Split(' ', StringSplitOptions.RemoveEmptyEntries), "web");
}

public sealed class ComposeCommandFuzzTests
{
    [Fact]
    public void A_damaged_command_is_refused_or_keeps_the_old_containers()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            string typed = Encoding.UTF8.GetString(Fuzz.Damage(random, "docker compose -p shop up -d --pull always"u8));

            Exception? refusal = Record.Exception(() =>
                Assert.Contains("--no-recreate", ComposeCommandTests.Parse(typed).Scale("web", 2)));

            Assert.True(refusal is null or CliException, $"{typed}: {refusal}");
        }
    }
}
