using MeshNet.Contracts;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>How one container gets to the new network.</summary>
/// <param name="Settings">What it is connected with; null if it only shares another container's namespace.</param>
/// <param name="RestartReason">Empty if it does not run, or is reconnected while it runs.</param>
public sealed record Move(HostContainer Container, Attachment? Settings, string RestartReason)
{
    public bool Restarts => RestartReason.Length > 0;
}

/// <summary>Decides which containers restart, and in which order they start.</summary>
internal static class Moves
{
    /// <remarks>
    /// An automatic address changes. Docker could only keep it as a fixed one, which an updater would then copy to a
    /// second container.
    /// </remarks>
    /// <returns>In the order in which to start them.</returns>
    public static ImmutableArray<Move> Plan(
        string network, ImmutableArray<HostContainer> containers, Addressing addressing, bool isToMesh)
    {
        List<Move> moves = [.. containers.Select(container => Own(container, container.On(network)))];
        bool hasChange = moves.Any(move => move.Container.Running && Changes(move.Settings));
        List<Move> ordered = [];
        foreach (Move move in moves.OrderBy(Rank).ThenBy(move => move.Container.StartedAt, StringComparer.Ordinal))
        {
            Add(move, []);
        }

        return [.. ordered];

        bool Changes(Attachment? settings) => settings is not null
            && ((settings.Address != settings.FixedAddress && settings.Address.Length > 0)
                || (settings.Ipv6Address != NewIpv6(settings) && settings.Ipv6Address.Length > 0));

        string NewIpv6(Attachment settings) => settings.FixedIpv6Address.Length == 0 && isToMesh
            ? addressing.CounterpartOf(settings.FixedAddress)
            : settings.FixedIpv6Address;

        Move Own(HostContainer container, Attachment? settings) => new(container, settings, (container, settings) switch
        {
            ({ Running: false }, _) or (_, null) => "",
            _ when Changes(settings) => "its address changes",
            (_, { Address: "", Ipv6Address: "" }) => "it has no address at the moment",
            ({ ConfiguresInterfaces: true, AutoRemove: false }, _) => "it may have configured its interface",
            _ => "",
        });

        // A proxy such as nginx resolves its backends' names when it starts, so servers with ports come last. But a
        // low fixed address must be taken before another container gets it.
        int Rank(Move move) => move switch
        {
            _ when addressing.IsAmongFirst(move.Settings?.FixedAddress ?? "", containers.Length) && HasAutomatic() => 0,
            { Container.PublishesPorts: true } => 2,
            _ => 1,
        };

        bool HasAutomatic() => moves.Any(move => move is { Restarts: true, Settings.FixedAddress: "" });

        void Add(Move move, ImmutableArray<Move> dependents)
        {
            if (dependents.Contains(move) || ordered.Any(known => known.Container.Id == move.Container.Id))
            {
                return;
            }

            moves.FindAll(other => move.Container.Follows(other.Container))
                .ForEach(other => Add(other, dependents.Add(move)));
            ordered.Add(move with { RestartReason = ReasonFor(move, ordered, hasChange) });
        }
    }

    /// <summary>Adds what keeps containers from being stopped and reconnected.</summary>
    public static void Check(ImmutableArray<Move> moves, LocalNetwork from, HostSurvey host, Findings findings)
    {
        foreach (Move move in moves)
        {
            HostContainer container = move.Container;
            if (move.Restarts && container.AutoRemove)
            {
                findings.Block(
                    "removed-by-stop",
                    $"container {container.Name} must restart, because {move.RestartReason}, but it has "
                        + "--rm, so a stop would remove it: stop it yourself, and run it again afterwards");
            }
            else if (container.Paused)
            {
                string command = ShellCommand.Of($"docker unpause {container.Name}");
                findings.Block("paused", $"container {container.Name} is paused: run '{command}'");
            }

            if (host.ForgetsMacAddresses && move.Settings is { MacAddress.Length: > 0 } settings)
            {
                findings.Block(
                    "mac-address",
                    $"container {container.Name} has the chosen MAC address {settings.MacAddress}, which Docker 25 to "
                        + "29.2 forgets when it reconnects a container: remove it, as with 'docker compose down', and "
                        + "create it again afterwards");
            }

            // Docker looks that id up at each start, and nothing can change it.
            string mode = container.NetworkMode;
            if (mode.Length > 0 && container.On(mode) is null && from.Id.StartsWith(mode, StringComparison.Ordinal))
            {
                findings.Block(
                    "created-by-id",
                    $"container {container.Name} was created with the network's id instead of its name, as Compose "
                        + "2.19 to 2.29 does, and could not start without that id: remove it, as with "
                        + "'docker compose down', and create it again afterwards");
            }
        }
    }

    public static ImmutableArray<PlannedContainer> Describe(string network, ImmutableArray<Move> moves) =>
    [
        .. from move in moves.OrderBy(move => move.Container.Name, StringComparer.Ordinal)
           where move.Settings is not null || move.Restarts
           let now = move.Container.On(network) ?? new(network, "", [])
           let addresses = now.FixedAddresses.Append(now.Address).Append(now.Ipv6Address)
           select new PlannedContainer(
               move.Container.Name,
               move.Container.Running,
               addresses.FirstOrDefault(address => address.Length > 0, ""),
               now.FixedAddresses.Any(),
               move.Settings?.FixedAddresses.FirstOrDefault() ?? "",
               move.Restarts,
               EffectOf(move) + string.Concat(PortChangesOf(move))),
    ];

    private static string EffectOf(Move move) => move switch
    {
        { Restarts: true } => $"restarts: {move.RestartReason}",
        { Container.Running: false } => "stays stopped",
        _ => "keeps running",
    };

    private static IEnumerable<string> PortChangesOf(Move move) => move.Container.Ports
        .Where(port => port.IsRandom).Select(port => $"; its random host port {port.Number} changes");

    /// <param name="earlier">Includes the containers that it depends on.</param>
    /// <param name="hasChange">The address of some running container changes.</param>
    private static string ReasonFor(Move move, List<Move> earlier, bool hasChange)
    {
        if (move.Restarts || !move.Container.Running)
        {
            return move.RestartReason;
        }

        if (earlier.Find(other => other.Restarts && move.Container.Needs(other.Container)) is { } owner)
        {
            return $"it depends on {owner.Container.Name}";
        }

        bool mayBeProxy = move is { Settings: not null, Container: { PublishesPorts: true, AutoRemove: false } };
        return hasChange && mayBeProxy ? "it may have cached an address that changes" : "";
    }
}
