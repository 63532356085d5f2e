namespace MeshNet.Protocol.Endpoints;

/// <summary>
/// Container name conflicts on a network. The smaller stamp wins (R16), so a container takes a name over from a dead host with a stamp below the holder's. Every
/// version agrees on that winner, and it keeps the name when the dead host returns. Replicas on different hosts do not conflict.
/// </summary>
public static class EndpointNames
{
    /// <summary>Docker or Compose chose the container's name, so its user could not avoid that of a container on another host.</summary>
    public static bool IsGenerated(string name, IReadOnlyDictionary<string, string> labels) => DockerNames.IsRandom(name) || ComposeNames.IsGenerated(name, labels);

    /// <param name="isNameGenerated">See <see cref="IsGenerated"/>.</param>
    public static EndpointKind KindOf(NetworkView? network, bool isNameGenerated) =>
        isNameGenerated || network?.Record.DriverOptions.SharesNames == true ? EndpointKind.Replica : EndpointKind.Container;

    /// <summary>Why an endpoint of this host cannot have a name, in Docker's own wording because people search for it; null when it can.</summary>
    internal static string? Refusal(MeshContext context, NetworkId network, EndpointId self, string name, EndpointKind kind) =>
        Rivals(context, network, self, name, kind).FirstOrDefault(other => Refuses(context, other)) is { } holder
        && context.Table.Network(network) is { } view
            ? $"endpoint with name {name} already exists in network {view.Record.Name}{(holder.Name == name ? "" : $", as {holder.Name}")}"
                + $", on host {context.Table.NameOf(holder.Owner)}{(holder.Name == name ? "" : ": names are case-insensitive")}"
            : null;

    /// <summary>The <see cref="Refusal"/> of a container's name, with its remedy.</summary>
    internal static string? ContainerRefusal(
        MeshContext context, NetworkId network, EndpointId self, string name, EndpointKind kind)
    {
        if (Refusal(context, network, self, name, kind) is not { } refusal)
        {
            return null;
        }

        EndpointView holder = Rivals(context, network, self, name, kind).First(other => Refuses(context, other));
        if (holder.Owner == context.Self || !holder.IsContainer)
        {
            return $"{refusal}. Choose another name";
        }

        string remedy = kind == EndpointKind.Replica
            ? "rename the container on that host, or remove its container_name in Compose"
            : "choose another one, or remove container_name from the Compose service on both hosts";
        return $"{refusal}. A name that you set must be unique across hosts: {remedy}";
    }

    /// <summary>The stamp with which an endpoint takes a name over; null unless all its rivals for that name yield.</summary>
    internal static ulong? TakeoverStamp(MeshContext context, NetworkId network, EndpointId self, string name, EndpointKind kind) =>
        Rivals(context, network, self, name, kind) is [_, ..] others && others.All(other => Yields(context, other))
            ? Math.Max(others.Min(other => other.Record.Lamport), 1) - 1
            : null;

    /// <summary>An exited container of this host does not: its endpoint is deleted when Docker starts another of that name.</summary>
    private static bool Yields(MeshContext context, EndpointView holder) =>
        (holder.IsOnDeadHost || (holder.HasExited && holder.Owner != context.Self))
        && !context.FormerIds.IsOriginal(holder.Owner)
        && !context.Copies.IsOriginal(holder);

    /// <summary>
    /// A host that may be restored or a clone starts its containers beside those of its former id. Their stamps are
    /// larger, so they get their names when that id is removed.
    /// </summary>
    private static bool Refuses(MeshContext context, EndpointView holder) =>
        !Yields(context, holder) && !context.FormerIds.All.Contains(new(holder.Owner, IsInPlace: false));

    private static EndpointView[] Rivals(MeshContext context, NetworkId network, EndpointId self, string name, EndpointKind kind) =>
    [
        .. context.Table.Endpoints(network).Named(name).Where(other =>
            other.Id != self && (other.Owner == context.Self || kind != EndpointKind.Replica || other.Record.Kind != EndpointKind.Replica)),
    ];
}
