namespace MeshNet.Protocol.Bootstrap;

/// <summary>Finds the identities that re-imaged hosts have left behind: dead members whose name and address a live one has.</summary>
public static class FormerIdentities
{
    /// <summary>
    /// All of them if this host is the re-imaged one with the lowest id, otherwise none. When most voters were re-imaged, only one removal that names them all can
    /// succeed.
    /// </summary>
    public static ImmutableArray<NodeId> ToRemove(MembershipView view, ImmutableSortedSet<NodeId> removed)
    {
        (NodeId Former, NodeId Live)[] pairs =
        [
            .. from former in view.Members.Values
               // Behind NAT, a host at another site may have the same name and address.
               where former.Status == MemberStatus.Dead && !removed.Contains(former.Id) && !former.IsOutboundOnly
               from live in view.Members.Values
               where live.HasTakenPlaceOf(former)
               select (former.Id, live.Id),
        ];
        return pairs.Length > 0 && pairs.Min(pair => pair.Live) == view.Self ? [.. pairs.Select(pair => pair.Former).Distinct()] : [];
    }
}
