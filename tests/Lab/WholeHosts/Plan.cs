namespace MeshNet.Lab.Tests.WholeHosts;

/// <param name="Upgraded">The hosts that start their containers under the last release, and are then upgraded.</param>
internal sealed record Plan(Container[] Containers, int[] Upgraded, Incident[] Incidents)
{
    /// <summary>What follows the incidents; null for nothing.</summary>
    public BridgeImport? Import { get; init; }

    /// <summary>The members' Docker runs with userns-remap.</summary>
    public bool IsRemapped { get; init; }

    /// <summary>What comes last; null for nothing.</summary>
    public Restore? Restore { get; init; }

    /// <summary>The plan ends with <see cref="Projects.FailOver"/>.</summary>
    public bool HasFailover { get; init; }

    public List<Step> Steps()
    {
        World first = new(Containers);
        Line[] setUp =
        [
            .. Upgraded.SelectMany(host => SwitchProgram(host, "product/", "product/release/")),
            .. first.Networks.SelectMany(network => network.Create()),
            .. Containers.SelectMany(container => container.Run()),
            .. Upgraded.SelectMany(host => SwitchProgram(host, "product/release/", "product/")),
        ];
        bool isUpgrade = Upgraded.Length > 0;
        List<Step> steps = [new(isUpgrade ? "StartAndUpgrade" : "Start", first, setUp) { IsUpgrade = isUpgrade }];
        foreach (Incident incident in Incidents)
        {
            steps.AddRange(incident.StepsIn(steps[^1].After));
        }

        steps.AddRange(Import?.StepsIn(steps[^1].After) ?? []);
        steps.AddRange(Restore?.StepsIn(steps[^1].After) ?? []);
        steps.AddRange(HasFailover ? Projects.FailOver(steps[^1].After) : []);
        return steps;
    }

    private static Line[] SwitchProgram(int host, string from, string to) =>
    [
        Line.Lab($"stop {host} meshnet"),
        new(host, $"sed -i s,{from},{to}, /run/lab/bin/meshnet"),
        Line.Lab($"start {host} meshnet"),
    ];
}
