namespace MeshNet.Messages;

/// <summary>
/// Finds the hosts that have taken a new id and wait for <c>meshnet rejoin</c> (R9). Each names its former id in an
/// attribute, so that the others report one problem instead of all that follows from that id's records.
/// </summary>
public static class RejoinedHosts
{
    /// <summary>The attribute with the former id, if that cannot be running.</summary>
    public const string InPlace = "former-id";

    /// <summary>The attribute with the former id, if that may be running elsewhere.</summary>
    public const string Elsewhere = "former-id-elsewhere";

    public static bool NamesFormer(this AttributesRecord attributes, NodeId former) =>
        (attributes.Values.GetValueOrDefault(InPlace) ?? attributes.Values.GetValueOrDefault(Elsewhere)) is { } id
        && id == $"{former}";

    /// <summary>Whether this host's former id was removed between two views, which frees its addresses.</summary>
    public static bool HasRejoinedSince(this MeshView view, MeshView? before) =>
        before is not null && AwaitsRejoin(before) && !AwaitsRejoin(view);

    /// <summary>The record of the host that has had this id; null if there is none.</summary>
    public static NodeRecord? RejoinedFrom(this MeshView view, NodeId former) => view.Attributes
        .Where(host => host.Value.NamesFormer(former))
        .Select(host => view.Nodes.GetValueOrDefault(host.Key))
        .FirstOrDefault(host => host is not null);

    private static bool AwaitsRejoin(MeshView view) =>
        view.AttributeOf(view.Self, InPlace).Length > 0 || view.AttributeOf(view.Self, Elsewhere).Length > 0;
}
