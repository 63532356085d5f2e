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
        string[] guests =
        [
            .. members.Where(container => container.Project is not null && container.Project != bridge.Project)
                .DistinctBy(container => container.Project).Select(ComposeOf),
        ];
        string owner = own is null ? ShellCommand.Of($"docker compose -p {bridge.Project!}") : ComposeOf(own);
        string file = own?.Labels.GetValueOrDefault($"{Prefix}project.config_files")?.Split(',')[0] ?? "its file";
        return plan with
        {
            Action = "edit-compose-file",
            Summary = $"the Compose project {bridge.Project} defines it, so change {file} instead of converting it",
            NewSubnets = [],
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
                .. guests.Append(owner).Select(compose => $"{compose} down"),
                "# now add the lines to the file",
                .. guests.Prepend(owner).Select(compose => $"{compose} up -d"),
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

    /// <summary>The Compose command that has created a container, from the labels that Compose gave it.</summary>
    private static string ComposeOf(HostContainer container)
    {
        IEnumerable<string> flags = Values("config_files").SelectMany(file => new[] { "-f", file })
            .Concat(Values("environment_file").SelectMany(file => new[] { "--env-file", file }))
            .Prepend(container.Project!);
        string compose = ShellCommand.Of($"docker compose -p {flags}");
        return container.Labels.TryGetValue($"{Prefix}project.working_dir", out string? directory)
            ? $"cd {ShellCommand.Word(directory)} && {compose}"
            : compose;

        string[] Values(string label) => container.Labels.GetValueOrDefault($"{Prefix}project.{label}", "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries);
    }
}
