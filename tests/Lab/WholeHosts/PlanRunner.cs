using MeshNet.Lab.Tests.Compatibility;

namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>Plays plans on one lab, which is made anew only if a failure has spoilt it or a plan needs another.</summary>
public sealed class PlanRunner : IAsyncLifetime
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(10);

    private readonly DockerLab _lab = DockerLab.Another(Topology.Hosts.Length, Topology.LabOptions);
    private readonly HashSet<(int Host, string Code)> _notices = [];
    private bool _isClean;
    private bool _isRemapped;

    internal string[] SetUp =>
    [
        $"lab/up {_lab.Hosts.Count} {string.Join(' ', Topology.LabOptions)} --engine {Engine}",
        $"{Prepare}",
    ];

    private static string Engine => Environment.GetEnvironmentVariable("MESHNET_LAB_ENGINE") ?? "newest";

    private static bool IsOnLastRelease => Environment.GetEnvironmentVariable("MESHNET_TESTS_LAST_RELEASE") == "yes";

    private Line Prepare => new(
        null,
        $"tests/Lab/WholeHosts/prepare {Release.Last.Commit}{(IsOnLastRelease ? " all" : "")}"
            + (_isRemapped ? " userns" : ""));

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync();

    internal static string CommandFor(int seed) => (IsOnLastRelease ? "MESHNET_TESTS_LAST_RELEASE=yes " : "")
        + $"tests/run --hosts 1 --seed {seed} --engine {Engine}";

    /// <returns>Null if the hosts agreed with the model after every step.</returns>
    internal async Task<Failure?> Play(Plan plan)
    {
        if (_isClean && plan.IsRemapped != _isRemapped)
        {
            _lab.IsSpoilt = true;
            _isClean = false;
        }

        if (!_isClean)
        {
            _isRemapped = plan.IsRemapped;
            _notices.Clear();

            // Under userns-remap, the kernel refuses a rule for ingress replies: docs/guides/ingress.md.
            _notices.UnionWith(Topology.Members.Where(_ => _isRemapped).Select(host => (host, "ingress-link-unused")));
            await _lab.InitializeAsync();
            _ = (await Run(Prepare)).Output;
        }

        _isClean = false;
        Failure? failure = await PlaySteps(plan);
        _lab.IsSpoilt = failure?.Findings[0].SpoilsLab == true;
        if (!_lab.IsSpoilt)
        {
            await Clear();
            _isClean = true;
        }

        return failure;
    }

    private async Task<Failure?> PlaySteps(Plan plan)
    {
        List<Step> played = [];
        foreach (Step step in plan.Steps())
        {
            played.Add(step);
            if (await Play(step) is { Length: > 0 } findings)
            {
                return new(plan, [.. played], findings);
            }
        }

        return null;
    }

    private async Task<Finding[]> Play(Step step)
    {
        foreach (Line line in step.Lines)
        {
            CommandResult result = await Run(line);
            if (result.Ok == line.MustFail)
            {
                string detail = $"ended with {result.ExitCode}: {result.Stderr}";
                return [new($"{line}", detail, line.Text.Split(' ')) { SpoilsLab = true }];
            }
        }

        _notices.UnionWith(step.Notices);
        return await new AnswerOracle(_lab, step.After, _notices).Check(step.IsUpgrade);
    }

    private Task<CommandResult> Run(Line line) => line.Host is { } host
        ? _lab.Hosts[host - 1].Exec("sh", "-c", line.Text)
        : _lab.Shell(line.Text, s_timeout);

    /// <summary>
    /// The next seed's UDP flows use the same ports, and must not find this seed's in conntrack. Its databases have
    /// the same names, and a volume of this seed's would count as their older copy.
    /// </summary>
    private async Task Clear()
    {
        await _lab.Clear();
        if ((await _lab.Hosts[0].AskMesh("services")).Contains("by choice", StringComparison.Ordinal))
        {
            _ = (await _lab.Hosts[0].MeshNet("service", "forget", "shop/db")).Output;
        }

        foreach (LabHost host in _lab.Hosts)
        {
            await _lab.RemoveLocalNetworks(host, $"bridge{host.Number}");
            _ = (await host.Docker("volume", "prune", "-f")).Output;
            foreach (string end in (string[])["--sport", "--dport"])
            {
                CommandResult result = await host.Exec("conntrack", "-D", "-p", "udp", end, $"{Topology.PeerPort}");
                Assert.Contains("have been deleted", result.Stderr, StringComparison.Ordinal);
            }
        }
    }
}
