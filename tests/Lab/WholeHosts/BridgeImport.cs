namespace MeshNet.Lab.Tests.WholeHosts;

internal enum Interruption
{
    KilledCommand,
    KilledDaemon,
    PowerCut,
}

/// <summary>
/// A host's bridge is imported and restored, with an interruption of each. The world stays as it is, so the oracle
/// expects of the mesh network whatever it expects of the bridge.
/// </summary>
/// <param name="Moment">The index in <see cref="Moments"/> of the step at which they are interrupted.</param>
internal sealed record BridgeImport(Network Bridge, Interruption Interruption, int Moment)
{
    /// <summary>How the steps' lines of progress begin, in both directions.</summary>
    public static readonly string[] Moments =
        ["stopping", "disconnecting", "removing", "connecting", "starting", "comparing"];

    private int Host => Bridge.Host;

    private string Command => $"meshnet import --from bridge {Bridge.Name}";

    /// <summary>No steps without a running container, or with a policy, which only a mesh network enforces.</summary>
    public Step[] StepsIn(World world)
    {
        Container[] members = [.. world.Containers.Where(one => one.Networks.Contains(Bridge))];
        if (!members.Any(one => one.IsRunning) || members.Any(one => one.Allowed.Length > 0))
        {
            return [];
        }

        Line isBridge = new(Host, $"sh -c '{Command} | grep \"becomes a mesh network\"'");
        return
        [
            new($"Import with {Interruption}", world, [.. Interrupted(world, "--apply")])
            {
                Notices = Interruption == Interruption.KilledCommand
                    ? []
                    : [(Host, "import-failed")],
            },
            new("Import", world, [new(Host, $"{Command} --apply")]),
            new($"Undo with {Interruption}", world, [.. Interrupted(world, "--undo --apply"), isBridge]),
        ];
    }

    private IEnumerable<Line> Interrupted(World world, string flags)
    {
        Line begin = new(
            Host,
            $"sh -c 'rm -f /run/steps; mkfifo /run/steps; {Command} {flags} >/run/steps 2>&1 </dev/null & "
                + $"grep -q ^{Moments[Moment]} /run/steps && kill -KILL $!'");
        Line end = new(Host, $"sh -c 'while {Command} | grep -q \"the daemon is making\"; do sleep 0.5; done'");

        // After a boot, the bridge's containers are the import's to start.
        IEnumerable<Line> others =
            from one in world.Running
            where one.Host == Host && !one.Networks.Contains(Bridge)
            from name in one.Names
            select one.Docker($"start {name}");
        return Interruption switch
        {
            Interruption.KilledCommand => [begin, end],
            Interruption.KilledDaemon =>
                [begin, Line.Lab($"stop {Host} meshnet KILL"), Line.Lab($"start {Host} meshnet"), end],
            _ => [begin, Line.Lab($"crash {Host}"), Line.Lab($"boot {Host}"), end, .. others],
        };
    }
}
