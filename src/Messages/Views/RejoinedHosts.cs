namespace MeshNet.Messages;

/// <summary>How far this host is with a rejoin (R9).</summary>
public enum RejoinStage
{
    /// <summary>Its id does not come from a rejoin.</summary>
    None,

    /// <summary>Its former ids still hold their addresses.</summary>
    Pending,

    /// <summary>Its former id is another machine's, which keeps all that it has.</summary>
    Clone,

    /// <summary>Its former ids are removed, and their addresses are free.</summary>
    Finished,
}

/// <summary>
/// Finds the hosts that have taken a new id and wait for <c>meshnet rejoin</c> (R9). Each names its former ids in
/// attributes, so that the others report one problem instead of all that follows from those ids' records.
/// </summary>
public static class RejoinedHosts
{
    /// <summary>The attribute with the first former id, if that cannot be running.</summary>
    public const string InPlace = "former-id";

    /// <summary>The attribute with the first former id, if that may be running elsewhere.</summary>
    public const string Elsewhere = "former-id-elsewhere";

    /// <summary>The attribute with the other former ids, separated by blanks.</summary>
    public const string Further = "former-ids";

    private static readonly string[] s_attributes = [InPlace, Elsewhere, Further];

    public static IEnumerable<NodeId> FormerIds(this AttributesRecord attributes) =>
        from name in s_attributes
        from text in attributes.Values.GetValueOrDefault(name)?.Split(' ') ?? []
        where text.Length == 32 && text.All(char.IsAsciiHexDigit)
        select NodeId.Parse(text);

    public static bool NamesFormer(this AttributesRecord attributes, NodeId former) =>
        attributes.FormerIds().Contains(former);

    public static bool NamesInPlace(this AttributesRecord attributes, NodeId former) =>
        attributes.Values.GetValueOrDefault(InPlace) == $"{former}";

    /// <summary>Whether the addresses of this host's former ids have become free between two views.</summary>
    public static bool HasRejoinedSince(this MeshView view, MeshView? before) =>
        before?.Rejoin == RejoinStage.Pending && view.Rejoin == RejoinStage.Finished;

    /// <summary>The record of the host that has had this id; null if there is none.</summary>
    public static NodeRecord? RejoinedFrom(this MeshView view, NodeId former) => view.Attributes
        .Where(host => host.Value.NamesFormer(former))
        .Select(host => view.Nodes.GetValueOrDefault(host.Key))
        .FirstOrDefault(host => host is not null);
}
