namespace MeshNet.Testing;

internal enum ProjectCommand
{
    None = 0,
    Up = 1,
    Down = 2,
    DownUp = 3,

    /// <summary><c>up --force-recreate</c>, which must keep the container's address.</summary>
    Recreate = 4,

    /// <summary><c>stop</c>, <c>network prune</c> and <c>start</c>.</summary>
    PruneStart = 5,

    /// <summary><c>network create</c>, <c>rm</c>, <c>create</c> and <c>run</c>, on another network.</summary>
    RemoveCreateRun = 6,
}

/// <param name="Commands">One for each host; they run at the same time.</param>
/// <param name="Paused">The index of the host whose daemon stands still most of the time, or -1.</param>
internal sealed record CommandRound(ProjectCommand[] Commands, int Paused);

/// <summary>
/// Commands for one Compose project on several hosts, all of which succeed on Docker's bridge. The last round leaves
/// the project up everywhere. The simulator and the lab play the same sequences.
/// </summary>
/// <param name="Subnet">Empty for an automatic one, like <paramref name="OtherSubnet"/>.</param>
internal sealed record CommandSequence(int Seed, string Subnet, string OtherSubnet, CommandRound[] Rounds)
{
    /// <summary>The keys of the project's networks.</summary>
    public string[] Networks => Seed % 4 == 3 ? ["default", "back"] : ["default"];

    public string SubnetOf(string network) =>
        network == "default" ? Subnet : Subnet.Replace(".1.0/", ".3.0/", StringComparison.Ordinal);

    public static CommandSequence Draw(int seed, int hosts)
    {
        Random random = new(seed);
        string? range = new[] { null, "10.72", "172.29" }[random.Next(3)];
        bool[] isUp = new bool[hosts];
        List<CommandRound> rounds = [];
        for (int left = 2 + random.Next(2); left > 0; left--)
        {
            ProjectCommand[] commands = DrawRound(random, isUp);
            rounds.Add(new(commands, random.Next(3) == 0 ? random.Next(hosts) : -1));
            isUp = [.. commands.Zip(isUp, IsUpAfter)];
        }

        rounds.Add(new([.. isUp.Select(up => up ? ProjectCommand.None : ProjectCommand.Up)], Paused: -1));
        return new(seed, range is null ? "" : $"{range}.1.0/24", range is null ? "" : $"{range}.2.0/24", [.. rounds]);
    }

    public override string ToString() => $"sequence {Seed} ({string.Join('+', Networks)}, subnet '{Subnet}'): "
        + string.Join("; ", Rounds.Select(round => $"{string.Join('|', round.Commands)} paused {round.Paused}"));

    private static bool IsUpAfter(ProjectCommand command, bool wasUp) =>
        command == ProjectCommand.Up || (wasUp && command != ProjectCommand.Down);

    private static ProjectCommand[] DrawRound(Random random, bool[] isUp)
    {
        ProjectCommand[] whenDown = [ProjectCommand.None, ProjectCommand.Up, ProjectCommand.RemoveCreateRun];
        ProjectCommand[] whenUp = Enum.GetValues<ProjectCommand>();
        while (true)
        {
            bool isEverywhere = random.Next(5) < 2;
            ProjectCommand[] commands = isEverywhere
                ? [.. isUp.Select(up => up ? ProjectCommand.DownUp : ProjectCommand.Up)]
                : [.. isUp.Select(up => random.GetItems(up ? whenUp : whenDown, 1)[0])];
            if (!RacesWithRemoval(commands, isUp))
            {
                return commands;
            }
        }
    }

    /// <summary>
    /// A command can fail if another removes its unused network at that moment. With bridges both would have to run on
    /// one host; docs/concepts/bridge-differences.md lists this difference.
    /// </summary>
    private static bool RacesWithRemoval(ProjectCommand[] commands, bool[] isUp)
    {
        bool mayBeRemoved = isUp.Contains(true)
            && commands.Where((_, host) => isUp[host]).All(one => one is ProjectCommand.Down or ProjectCommand.DownUp);
        int others = commands.Count(one => one == ProjectCommand.RemoveCreateRun);
        return (mayBeRemoved && commands.Contains(ProjectCommand.Up))
            || others > 1
            || (others == 1 && commands.Contains(ProjectCommand.PruneStart));
    }
}
