namespace MeshNet.Protocol.Networks;

/// <summary>Describes what blocks a network's removal (R13): running containers, and stopped ones that could not start without it, on any host, reachable or not.</summary>
internal static class NetworkUsers
{
    private const int NamedMax = 5;

    /// <summary>Null if nothing blocks it.</summary>
    /// <param name="isDeliberate">
    /// Only containers block it. Docker's removals must not set this: they are part of everyday commands, a client's
    /// key cannot be printed again, and no Compose file would create a kept network again.
    /// </param>
    public static string? Refusal(MeshContext context, NetworkView network, bool isDeliberate = false) =>
        RefusalForContainers(context, network) ?? (isDeliberate ? null : RefusalWhileIdle(network));

    private static string? RefusalWhileIdle(NetworkView network)
    {
        string name = network.Record.Name;
        string command = ShellCommand.Of($"meshnet network rm {name}");
        bool isKept = KeepLabel.IsIn(network.Record.Labels) && !network.NameLoses;
        return RefusalForClients(network) ?? (isKept
            ? $"network {name} has the label {KeepLabel.Name}. To remove it, run '{command}'"
            : null);
    }

    private static string? RefusalForClients(NetworkView network)
    {
        string[] clients = [.. ClientView.NamesIn(network)];
        if (clients.Length == 0)
        {
            return null;
        }

        string name = network.Record.Name;
        string more = clients.Length > NamedMax ? $" and {clients.Length - NamedMax} more" : "";
        return $"network {name} has WireGuard clients ({string.Join(", ", clients.Take(NamedMax))}{more}). "
            + $"To remove it and end their access to it, run 'meshnet network rm {ShellCommand.Word(name)}'";
    }

    private static string? RefusalForContainers(MeshContext context, NetworkView network)
    {
        string running = Running(context, network);
        // A network that lost its name takes no new containers: references to it move to the winner (R16).
        string stopped = network.NameLoses ? "" : Stopped(context, network);
        return (running, stopped) switch
        {
            ("", "") => null,
            (_, "") => $"network {network.Record.Name} has active endpoints: {running}",
            ("", _) => $"network {network.Record.Name} is in use by stopped containers: {stopped}",
            _ => $"network {network.Record.Name} has active endpoints: {running}; and stopped containers use it too: {stopped}",
        };
    }

    /// <summary>Why a network cannot get another definition, and how to change it.</summary>
    public static string RefusalToRedefine(MeshContext context, NetworkView network, ImmutableArray<string> differences)
    {
        string name = network.Record.Name;
        IEnumerable<NodeId> owners = network.Endpoints.Values.Where(endpoint => !endpoint.IsClient)
            .Select(endpoint => endpoint.Owner).Union(network.Users);
        string hosts = string.Join(", ", owners.Select(context.Table.NameOf).Order(StringComparer.Ordinal));
        string changed = $"network {name} cannot be changed ({string.Join("; ", differences.Take(NamedMax))})";
        if (RefusalForContainers(context, network) is null && RefusalWhileIdle(network) is { } kept)
        {
            return $"{changed}, because the old {kept}, then repeat this command";
        }

        return RefusalForContainers(context, network) is { } users
            ? $"{changed} while its old definition is in use on {hosts}. Remove its containers there, as with 'docker compose down', then repeat this command. "
                + $"If that definition is the right one, correct this host's. The old {users}"
            : $"{changed} until its old definition is removed: run 'meshnet network rm {ShellCommand.Word(name)}', then repeat this command";
    }

    /// <summary>Null unless this host has endpoints.</summary>
    public static string? RefusalToLeave(MeshContext context)
    {
        ILookup<bool, string> byIsHost = (
            from network in context.Table.Networks
            from endpoint in network.Endpoints.Values
            where endpoint.Owner == context.Self && !endpoint.IsClient
            select (endpoint.IsHost, Name: endpoint.IsHost ? network.Record.Name : endpoint.Name))
            .Distinct().ToLookup(own => own.IsHost, own => own.Name);
        string[] clients = [.. context.Table.Networks.SelectMany(network => network.Endpoints.Values)
            .Where(endpoint => endpoint.Owner == context.Self && endpoint.IsClient).Select(endpoint => endpoint.Name).Distinct().Take(NamedMax)];
        return byIsHost.Contains(false)
                ? $"this host still has containers on networks of the mesh ({string.Join(", ", byIsHost[false].Take(NamedMax))}): remove them, then try again"
            : byIsHost.Contains(true)
                ? $"this host still exposes networks ({string.Join(", ", byIsHost[true].Take(NamedMax))}): run 'meshnet network unexpose' for each, then try again"
            : clients.Length > 0 ? $"this host still has WireGuard clients ({string.Join(", ", clients)}): run 'meshnet client rm' for each, then try again"
            : null;
    }

    private static string Running(MeshContext context, NetworkView network)
    {
        EndpointView[] users = [.. network.Endpoints.Values.Where(endpoint => !endpoint.IsClient)];
        string[] named = [.. users.Take(NamedMax).Select(endpoint => Describe(context, network.Record, endpoint))];
        string more = users.Length > named.Length ? $" and {users.Length - named.Length} more" : "";
        return string.Join(", ", named) + more;
    }

    private static string Describe(MeshContext context, NetworkRecord network, EndpointView endpoint)
    {
        string name = endpoint.Name.Length > 0 ? endpoint.Name : network.TextOf(endpoint.Address);
        string host = context.Table.NameOf(endpoint.Owner);
        return endpoint.IsHost ? $"host {host} itself (run 'meshnet network unexpose {ShellCommand.Word(network.Name)}' there)" : $"{name} on {host}";
    }

    private static string Stopped(MeshContext context, NetworkView network)
    {
        List<string> phrases = [];
        foreach ((NodeId owner, NetworkUse use) in network.Uses)
        {
            HashSet<string> active =
                [.. network.Endpoints.Values.Where(endpoint => endpoint.Owner == owner).Select(endpoint => endpoint.Name)];
            string[] names = [.. use.Containers.Where(name => !active.Contains(name))];
            if (names.Length > 0)
            {
                string others = use.More ? " and others" : "";
                phrases.Add($"{string.Join(", ", names)}{others} on {context.Table.NameOf(owner)}{Absence(context, owner)}");
            }
        }

        return phrases.Count == 0
            ? ""
            : $"{string.Join("; ", phrases)}. Unless you still need the stopped ones, remove them with 'docker rm'";
    }

    private static string Absence(MeshContext context, NodeId owner) =>
        owner == context.Self || context.Requester.Peers.Contains(owner) ? ""
        : $", which is unreachable (if it is gone for good: 'meshnet node rm {ShellCommand.Word(context.Table.NameOf(owner))}')";
}
