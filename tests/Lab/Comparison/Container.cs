namespace MeshNet.Lab.Tests.Comparison;

/// <summary>A running container of a <see cref="Site"/>. Outputs are joined into one line.</summary>
internal sealed record Container(LabHost Host, string Name)
{
    /// <summary>The image and command of a container that runs a shell command, keeps its output, and then idles.</summary>
    public static string[] Running(string first) => ["lab", "sh", "-c", $"( :; {first}\n) >/tmp/running 2>&1; mv /tmp/running /tmp/first; exec sleep 100000"];

    public async Task<string> FirstOutput() => OneLine(await Eventually.Prints($"{Name} has run its first command", () => Host.In(Name, "cat", "/tmp/first"), _ => true));

    /// <summary>What a shell command prints in it, whether it succeeds or not.</summary>
    public async Task<string> Run(string command) => OneLine((await Host.In(Name, "sh", "-c", command)).Stdout);

    /// <summary>Repeats the command until it prints something, for what takes effect a moment after its cause.</summary>
    public async Task<string> RunUntilOutput(string command) =>
        (await Eventually.Becomes($"'{command}' prints something in {Name}", () => Run(command), output => output.Length > 0, TimeSpan.FromSeconds(20))).Value;

    /// <summary>Runs a shell command with the host's programs in its network namespace. The command must succeed.</summary>
    public async Task<string> Administer(string command) => OneLine((await Host.Exec("nsenter", "-t", await ProcessId(), "-n", "sh", "-ec", command)).Output);

    public async Task<string> ProcessId() => (await Host.Docker("inspect", "-f", "{{.State.Pid}}", Name)).Output;

    private static string OneLine(string text) => string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
}
