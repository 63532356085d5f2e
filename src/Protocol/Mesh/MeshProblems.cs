namespace MeshNet.Protocol.Mesh;

public static class MeshProblems
{
    public static readonly ProblemType<NoValues> NotInMesh = new(
        "not-in-mesh", Severity.Critical, "this host is not in a mesh: run 'meshnet init' or 'meshnet join'", Remedy.Fix("meshnet init"))
    {
        MessageHasAdvice = true,
        Help = "Create a mesh or join one. If the host has lost its state database, rejoin: see /usr/share/doc/meshnet/docs/operations/recover.md.",
    };

    public static readonly ProblemType<string> Quarantined = new(
        "host-quarantined", Severity.Critical, "{reason}", Remedy.Inspect("meshnet node ls"))
    {
        MessageHasAdvice = true,
        Help = "The host allocates no addresses, because its state database is an old copy or has lost records, or because it is a clone or has one. The message says which, "
            + "and how to rejoin. See /usr/share/doc/meshnet/docs/operations/recover.md.",
    };

    public static readonly ProblemType<(string host, string ids)> RejoinPending = new(
        "rejoin-pending",
        Severity.Critical,
        "{host} was restored or copied, and has joined under a new id. Its fixed addresses, clients and exposed "
            + "networks still belong to its former {ids}. If no other machine runs as {host}, run 'meshnet rejoin' on "
            + "{host}",
        Remedy.Fix("meshnet rejoin"))
    {
        MessageHasAdvice = true,
        Help = "Only a person can tell that the former host is off. If that machine is a copy and the original stays, "
            + "run `meshnet rejoin --clone` there. The other hosts show this problem as a warning. See "
            + "/usr/share/doc/meshnet/docs/operations/recover.md.",
    };

    public static readonly ProblemType<(string host, string ids)> RejoinElsewhere = new(
        RejoinPending,
        "{host} was restored at another address or is a clone, and has joined under a new id. Its containers' names, "
            + "fixed addresses, clients, exposed networks and edges still belong to its former {ids}",
        Remedy.Steps("if the former host is off for good, run 'meshnet rejoin' on the new one. If it stays, run "
            + "'meshnet rejoin --clone' there"));

    /// <summary>As the other hosts show it, where the command would be wrong.</summary>
    public static readonly ProblemType<(string host, string ids)> PeerRejoinPending = RejoinPending with
    {
        Severity = Severity.Warning,
        Remedy = Remedy.Inspect("meshnet node ls"),
    };

    private static readonly ProblemType<(string host, string ids)> s_peerRejoinElsewhere =
        RejoinElsewhere with { Severity = Severity.Warning };

    public static readonly ProblemType<NoValues> RejoinStarting = new(
        RejoinPending,
        "this host was restored or copied, and is taking a new id",
        Remedy.Steps("wait a few seconds. If this stays, read 'journalctl -u meshnet'"));

    public static readonly ProblemType<NoValues> RejoinUnanswered = new(
        RejoinPending,
        "this host has a new id, and keeps trying to join its mesh again",
        Remedy.Steps("wait a few seconds. If this stays, start the other hosts. Only if the mesh's key was rotated "
            + "meanwhile, run 'meshnet reset --force', start the daemon, and join with a token"));

    public static readonly ProblemType<NoValues> RejoinUnsettled = new(
        RejoinPending,
        "this host regains its fixed addresses, clients and exposed networks once all hosts have confirmed the "
            + "removal of its former id",
        Remedy.Inspect("meshnet node ls"));

    public static readonly ProblemType<(string name, string reason)> NotTakenOver = new(
        RejoinPending,
        "{name} could not be taken over from this host's former id ({reason})",
        Remedy.Steps("add that client, expose that network or export that bridge again"));

    public static readonly ProblemType<string> Removed = new(
        "host-removed", Severity.Critical, "{reason}", Remedy.Inspect("meshnet join --help"))
    {
        MessageHasAdvice = true,
        Help = "A removal revokes the host's key, so it needs a token. A backup from before a `meshnet rejoin` has a "
            + "removed id too. See /usr/share/doc/meshnet/docs/operations/recover.md.",
    };

    public static readonly ProblemType<NoValues> LeaveUnfinished = new(
        "leave-unfinished",
        Severity.Critical,
        "this host has begun to leave the mesh, which cannot be undone: run 'meshnet leave' to finish",
        Remedy.Fix("meshnet leave"))
    {
        MessageHasAdvice = true,
        Help = "A leave has timed out, was interrupted, or is still running. No container can start on the mesh's "
            + "networks here. The host can join again afterwards.",
    };

    public static readonly ProblemType<string> StoreUnwritable = new(
        "store-unwritable",
        Severity.Critical,
        "{error}", Remedy.Inspect("journalctl -u meshnet -p warning"))
    {
        MessageHasAdvice = true,
        Help = "The state database, the run directory or Docker's data root cannot be written. While it is the "
            + "database, no container can start. If the disk is full or read-only, free space or remount it; the "
            + "daemon needs no restart. If it is failing or the database is damaged, replace the disk and rejoin. "
            + "See /usr/share/doc/meshnet/docs/operations/recover.md.",
    };

    public static readonly ProblemType<(string record, string host, string others, string error)> RecordUnreadable = new(
        "record-unreadable",
        Severity.Warning,
        "record {record} of {host}{others} cannot be read ({error}) and is ignored: run one version of MeshNet on all hosts; if that does not help, let {host} leave the mesh "
            + "and join again",
        Remedy.Inspect("meshnet node ls"))
    {
        MessageHasAdvice = true,
        Help = "Either a later version of MeshNet wrote the record, or the record is damaged.",
    };

    public static readonly ProblemType<(string bucket, string error)> RowDropped = new(
        "store-row-dropped", Severity.Notice, "a row of '{bucket}' in this host's store cannot be read ({error}) and was dropped: check the disk",
        Remedy.Inspect("journalctl -k -p warning"))
    {
        MessageHasAdvice = true,
        Help = "The host fetches the row's content again from the other hosts and from Docker.",
    };

    /// <summary>One problem for each other live host that waits for <c>meshnet rejoin</c>.</summary>
    public static IEnumerable<Problem> OfRejoined(MeshView view, MembershipView members) =>
        from host in members.Members.Values
        where host.Id != view.Self && host.Status is MemberStatus.Alive or MemberStatus.Suspect
        where view.Nodes.ContainsKey(host.Id)
        let named = view.Attributes.GetValueOrDefault(host.Id, AttributesRecord.None).FormerIds()
        let ids = named.Where(id => members.Members.GetValueOrDefault(id) is { Status: not MemberStatus.Left })
        where ids.Any()
        let isInPlace = view.AttributeOf(host.Id, RejoinedHosts.InPlace).Length > 0
        let type = isInPlace ? PeerRejoinPending : s_peerRejoinElsewhere
        select type.Raise(host.Name, (host: host.Name, ids: Describe(ids)));

    /// <summary>A host's former ids, as its problem names them.</summary>
    internal static string Describe(IEnumerable<NodeId> former)
    {
        string[] ids = [.. former.Select(id => id.ToShortString())];
        return ids.Length == 1 ? $"id {ids[0]}" : $"ids {Printable.List(ids[..^1])} and {ids[^1]}";
    }
}
