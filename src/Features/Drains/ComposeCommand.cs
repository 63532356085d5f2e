using MeshNet.Contracts;

namespace MeshNet.Features.Drains;

/// <summary>The user's Compose command, split so that an update can add its own subcommands and options.</summary>
/// <param name="Program">Everything up to the subcommand, such as <c>docker compose -p shop</c>.</param>
/// <param name="UpOptions">What the user has written after <c>up</c>.</param>
public sealed record ComposeCommand(ValueArray<string> Program, ValueArray<string> UpOptions)
{
    private static readonly string[] s_takeValue =
    [
        "-f", "--file", "-p", "--project-name", "--project-directory", "--env-file", "--profile", "--ansi",
        "--progress", "--parallel", "--log-level", "-c", "--context", "-H", "--host",
    ];

    /// <summary>The update adds these itself.</summary>
    private static readonly string[] s_implied = ["-d", "--detach", "--no-deps", "--no-recreate"];

    /// <summary>These touch no container that runs.</summary>
    private static readonly string[] s_harmless =
        ["--build", "--no-build", "--quiet-pull", "--pull", "always", "missing", "never"];

    /// <param name="words">None for plain <c>docker compose</c>.</param>
    /// <exception cref="CliException">The command would do more than start the service's containers.</exception>
    public static ComposeCommand Parse(string[] words, string service)
    {
        words = words.Length == 0 ? ["docker", "compose"] : words;

        // Without such a word, the first is the user's wrapper.
        int end = Math.Max(Array.FindIndex(words, word => word.EndsWith("compose", StringComparison.Ordinal)), 0) + 1;
        while (end < words.Length && words[end].StartsWith('-'))
        {
            end += s_takeValue.Contains(words[end]) ? 2 : 1;
        }

        if (end > words.Length)
        {
            throw new CliException($"the option {words[^1]} of the Compose command lacks its value");
        }

        string[] rest = words[end..];
        if (rest is [not "up", ..])
        {
            throw new CliException(
                $"'{rest[0]}' does not belong in the Compose command: give only the program and its options, as in "
                + "'-- docker compose -p shop -f shop.yml'");
        }

        string[] options = [.. rest.Skip(1).Where(word => word != service && !s_implied.Contains(word))];
        return options.FirstOrDefault(word => !s_harmless.Contains(word.Split('=')[0])) is { } other
            ? throw new CliException($"an update cannot pass '{other}' to 'up': only --build and --pull go with it")
            : new([.. words[..end]], [.. options]);
    }

    /// <summary>Prints the ids of the service's running containers.</summary>
    public string[] List(string service) => [.. Program, "ps", "-q", service];

    /// <summary>Leaves the existing containers as they are, and adds new ones from today's file and image.</summary>
    public string[] Scale(string service, int count) =>
        [.. Program, "up", "-d", "--no-deps", "--no-recreate", .. UpOptions, "--scale", $"{service}={count}", service];
}
