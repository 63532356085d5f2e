namespace MeshNet.Protocol.Endpoints;

/// <summary>
/// Container name conflicts on a network. The smaller stamp wins (R16), so a container takes a name over from a dead host with a stamp below the holder's. Every
/// version agrees on that winner, and it keeps the name when the dead host returns.
/// </summary>
internal static class EndpointNames
{
    /// <summary>Why an endpoint cannot have a name, in Docker's own wording because people search for it; null when it can.</summary>
    public static string? Refusal(MeshContext context, NetworkId network, EndpointId self, string name) =>
        Others(context, network, self, name).FirstOrDefault(other => !other.IsOnDeadHost) is { } holder && context.Table.Network(network) is { } view
            ? $"endpoint with name {name} already exists in network {view.Record.Name}"
                + (holder.Name == name ? "" : $", as {holder.Name}: names are case-insensitive")
            : null;

    /// <summary>The stamp with which an endpoint takes a name over; null unless all others of that name are on dead hosts.</summary>
    public static ulong? TakeoverStamp(MeshContext context, NetworkId network, EndpointId self, string name) =>
        Others(context, network, self, name) is [_, ..] others && others.All(other => other.IsOnDeadHost)
            ? Math.Max(others.Min(other => other.Record.Lamport), 1) - 1
            : null;

    private static EndpointView[] Others(MeshContext context, NetworkId network, EndpointId self, string name) =>
        [.. context.Table.Endpoints(network).Named(name).Where(other => other.Id != self)];
}
