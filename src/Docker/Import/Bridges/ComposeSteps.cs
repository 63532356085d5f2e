using MeshNet.Contracts;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>
/// Says how to move a network that a Compose file defines. It is not converted, because the file would no longer
/// describe it: Compose would then ignore the file's settings, even <c>internal: true</c>.
/// </summary>
internal static class ComposeSteps
{
    private const string Prefix = "com.docker.compose.";

    /// <param name="options">The driver options that the file does not have yet.</param>
    public static ConversionPlan AddTo(
        ConversionPlan plan,
        LocalNetwork bridge,
        ImmutableArray<HostContainer> containers,
        ImmutableSortedDictionary<string, string> options)
    {
        HostContainer[] members = [.. containers.Where(container => container.On(bridge.Name) is not null)];
        HostContainer[] loose = [.. members.Where(container => container.Project is null)];
        HostContainer? own = members.FirstOrDefault(container => container.Project == bridge.Project);
        string[] guests = [.. members.Select(one => one.Project).OfType<string>().Except([bridge.Project!])];
        string file = own?.Labels.GetValueOrDefault($"{Prefix}project.config_files")?.Split(',')[0] ?? "its file";
        return plan with
        {
            Action = "edit-compose-file",
            Summary = $"the Compose project {bridge.Project} defines it, so change {file} instead of converting it",
            NewSubnets = [],
            Blockers =
            [
                new(
                    "compose-defined",
                    "Compose has created the network: follow the steps below. If all files declare it external by "
                        + "now, add --external instead"),
                .. plan.Blockers,
            ],
            Warnings =
            [
                .. plan.Warnings.Where(warning => warning.Code != "subnet-changes"),
                new("subnet-changes", "the network gets another subnet, unless the file gives one"),
                new("recreated", "'docker compose down' loses all data outside named volumes and bind mounts"),
            ],
            Containers = [.. plan.Containers.Select(container => Redone(container, loose))],
            ComposeLines = [.. LinesOf(bridge, options)],
            Commands =
            [
                .. loose.Select(one => ShellCommand.Of($"docker network disconnect {bridge.Name} {one.Name}")),
                $"# run your usual 'docker compose down' for {string.Join(", then ", [.. guests, bridge.Project])}, "
                    + "with the same files and profiles as for 'up'",
                $"# check that 'docker network ls' no longer lists {bridge.Name}",
                "# now add the lines to the file",
                $"# run your usual 'docker compose up -d' for {string.Join(", then ", [bridge.Project, .. guests])}",
                .. loose.Select(one => ConnectCommand(one.On(bridge.Name)!, one.Name)),
            ],
        };
    }

    private static PlannedContainer Redone(PlannedContainer container, HostContainer[] loose) => container with
    {
        NewAddress = container.IsFixed ? container.Address : "",
        Restarts = loose.All(other => other.Name != container.Name),
        Effect = loose.Any(other => other.Name == container.Name) ? "is reconnected" : "is created again",
    };

    private static string ConnectCommand(Attachment attachment, string container) =>
        ShellCommand.Of($"docker network connect {attachment.Options.Add(attachment.Network)} {container}");

    private static IEnumerable<string> LinesOf(
        LocalNetwork bridge, ImmutableSortedDictionary<string, string> options) =>
    [
        "networks:",
        $"  {bridge.Labels.GetValueOrDefault($"{Prefix}network", "default")}:",
        "    driver: meshnet",
        "    ipam:",
        "      driver: meshnet",
        .. options.Take(1).Select(_ => "    driver_opts:"),
        .. options.Select(option => $"      {option.Key}: \"{option.Value}\""),
    ];
}
