using System.Text.Json;

namespace MeshNet.Deploy.Tests;

/// <summary>For each test, a fresh mesh of two cloud machines, with the container `near` on the first and the web server `far` on the second.</summary>
public abstract class CloudPair(BuiltPackages packages) : IAsyncLifetime
{
    protected static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    private static readonly string Prefix = Environment.GetEnvironmentVariable("MESHNET_LAB_PREFIX") ?? "mnt-";

    protected Machine First { get; } = new(1, Prefix);

    protected Machine Second { get; } = new(2, Prefix);

    public async Task InitializeAsync()
    {
        _ = (await Machine.Script(Prefix, "up", "2", "cloud")).Output;
        await Task.WhenAll(Install(First), Install(Second));
        _ = (await Second.Shell((await First.Shell("meshnet init")).Output)).Output;
        _ = (await First.Shell("docker network create -d meshnet --ipam-driver meshnet demo")).Output;
        await Eventually.Prints("the second engine has the network", () => Second.Shell("docker network inspect demo"), _ => true, Timeout);
        const string Run = "docker run -d --restart always --stop-timeout 0 --network demo";
        _ = (await First.Shell($"{Run} --name near busybox sleep 1000000")).Output;
        _ = (await Second.Shell($"{Run} --name far -l meshnet.service=web -l meshnet.ingress=8080:80 busybox busybox httpd -f -h /bin")).Output;
        await Succeeds(First, "docker exec near ping -c 1 -W 1 far");
    }

    public async Task DisposeAsync() => _ = (await Machine.Script(Prefix, "down")).Output;

    protected static Task<string> Succeeds(Machine machine, string line) => Eventually.Prints(line, () => machine.Shell($"sleep 0.5; {line}"), _ => true, Timeout);

    /// <summary>Runs what the doctor prints after "fix:" for the first finding with this text.</summary>
    /// <returns>That command.</returns>
    protected static async Task<string> PasteRemedy(Machine machine, string finding)
    {
        (CommandResult doctor, _) = await Eventually.Becomes(
            $"the doctor finds '{finding}'", () => machine.Shell("meshnet doctor --json"), said => said.Stdout.Contains(finding, StringComparison.Ordinal), Timeout);
        using JsonDocument report = JsonDocument.Parse(doctor.Stdout);
        string remedy = report.RootElement.EnumerateArray().SelectMany(matter => matter.GetProperty("Findings").EnumerateArray())
            .First(one => one.GetProperty("What").GetString()!.Contains(finding, StringComparison.Ordinal)).GetProperty("Mend").GetString()!;
        _ = (await machine.Shell(remedy)).Output;
        return remedy;
    }

    private async Task Install(Machine machine)
    {
        await machine.GiveImage();
        machine.Give(packages.Deb);
        _ = (await machine.Shell($"apt-get install -y ./{Path.GetFileName(packages.Deb)} && systemctl enable --now meshnet")).Output;
    }
}
