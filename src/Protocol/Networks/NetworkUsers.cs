namespace MeshNet.Protocol.Networks;

/// <summary>
/// Who keeps a network from being removed, in words (R13): containers on it, and on any host those that do not run but would not start
/// again without it, whether that host can be reached or not.
/// </summary>
internal static class NetworkUsers
{
    private const int NamedMax = 5;

    /// <summary>Null when nobody does.</summary>
    public static string? Refusal(MeshContext context, NetworkView network)
    {
        string running = Running(context, network);
        // One that lost its name takes no containers any more: what refers to it goes over to the one that has the name (R16).
        string recentlyReleased = network.NameLoses ? "" : RecentlyReleased(context, network);
        return (running, recentlyReleased) switch
        {
            ("", "") => null,
            (_, "") => $"network {network.Record.Name} has active endpoints: {running}",
            ("", _) => $"network {network.Record.Name} is in use by containers that do not run: {recentlyReleased}",
            _ => $"network {network.Record.Name} has active endpoints: {running}; and containers that do not run use it too: {recentlyReleased}",
        };
    }

    private static string Running(MeshContext context, NetworkView network)
    {
        string[] named = [.. network.Endpoints.Values.Take(NamedMax).Select(endpoint => Describe(context, network.Record, endpoint))];
        string more = network.Endpoints.Count > named.Length ? $" and {network.Endpoints.Count - named.Length} more" : "";
        return string.Join(", ", named) + more;
    }

    private static string Describe(MeshContext context, NetworkRecord network, EndpointView endpoint)
    {
        string name = endpoint.Name.Length > 0 ? endpoint.Name : network.TextOf(endpoint.Address);
        return $"{name} on {context.Table.NameOf(endpoint.Owner)}";
    }

    private static string RecentlyReleased(MeshContext context, NetworkView network)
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

        return phrases.Count == 0 ? "" : $"{string.Join("; ", phrases)}. Remove them with 'docker rm', then try again";
    }

    private static string Absence(MeshContext context, NodeId owner) =>
        owner == context.Self || context.Requester.Peers.Contains(owner) ? ""
        : $", which does not answer (if it is gone for good: 'meshnet node rm {ShellCommand.Word(context.Table.NameOf(owner))}')";
}
