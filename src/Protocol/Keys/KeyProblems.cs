namespace MeshNet.Protocol.Keys;

public static class KeyProblems
{
    public static readonly ProblemType<(string count, string id)> LeftOut = new(
        "key-missed",
        Severity.Critical,
        "the mesh's key was rotated without this host, because it had been removed, was offline for too long or for more than {count} rotations, or was joining with the old "
            + "token: to use it again, run 'meshnet reset --force', start the daemon, "
            + "then join with what 'meshnet token' prints on another host, and --replace {id}",
        Remedy.Fix("meshnet reset --force"))
    {
        MessageHasAdvice = true,
        Help = "Rejoin with the new token. See /usr/share/doc/meshnet/docs/operations/recover.md.",
    };

    public static readonly ProblemType<string> UnknownMaker = new(
        "key-maker-unknown",
        Severity.Critical,
        "the mesh has a new key, but {host}, which created it, is unknown here: run 'meshnet key rotate' once more, on a host that was already in the mesh when this one was "
            + "last connected",
        Remedy.Inspect("meshnet key status"))
    {
        MessageHasAdvice = true,
        Help = "A host accepts a new mesh key only from a host whose public key it already knows.",
    };

    public static readonly ProblemType<string> Forged = new(
        "key-forged",
        Severity.Critical,
        "a new mesh key that claims to come from {host} failed authentication: it was forged, or one of the two hosts was restored from a backup. If this host stays cut off, "
            + "run 'meshnet reset --force', start the daemon, and join again",
        Remedy.Inspect("meshnet key status"))
    {
        MessageHasAdvice = true,
        Help = "The token may have leaked. See /usr/share/doc/meshnet/docs/operations/rotate-keys.md.",
    };

    public static readonly ProblemType<string> Stranger = new(
        "key-from-stranger",
        Severity.Warning,
        "a new key created by {host} was sent under a retired mesh key and is ignored: either a leaked token is being used, or a part of the mesh was cut off during a key "
            + "rotation; in that case run 'meshnet key rotate' on a host that both parts know",
        Remedy.Inspect("meshnet key status"))
    {
        MessageHasAdvice = true,
        Help = "See /usr/share/doc/meshnet/docs/operations/rotate-keys.md.",
    };

    public static readonly ProblemType<string> RotationStuck = new(
        "key-rotation-stuck", Severity.Warning, "{progress}: see their status; if a host is gone for good, remove it with 'meshnet node rm'", Remedy.Inspect("meshnet key status"))
    {
        MessageHasAdvice = true,
        Help = "A key rotation has waited 30 s for the hosts named.",
    };

    public static readonly ProblemType<string> HostLockedOut = new(
        "key-locks-host-out",
        Severity.Warning,
        "{host} joined with an old token while the mesh's key was being rotated, and is shut out: run 'meshnet reset --force' there, start the daemon, and join with what "
            + "'meshnet token' prints here, and with --replace and its id",
        Remedy.Inspect("meshnet token"))
    {
        MessageHasAdvice = true,
        Help = "See /usr/share/doc/meshnet/docs/operations/recover.md.",
    };

    public static readonly ProblemType<string> RemovedHasKey = new(
        "removed-host-has-key",
        Severity.Warning,
        "the mesh's key is still on the disk of {hosts}, and lets whoever has it join again in spite of the removal: run 'meshnet key rotate', which also replaces the token",
        Remedy.Fix("meshnet key rotate"))
    {
        MessageHasAdvice = true,
        Help = "The rotation that follows a removal is overdue, or would end the bootstrap secret of a mesh from "
            + "0.2.0. After 'meshnet token upgrade', a removal leaves that secret and other hosts' tokens valid.",
    };

    public static readonly ProblemType<string> RemovedHasSecret = new(
        "removed-host-has-secret",
        Severity.Warning,
        "the bootstrap secret is still on the disk of {hosts}, and lets whoever has it join again in spite of the removal: write a new one into the secret file and run "
            + "'meshnet token replace-secret', or run 'meshnet token accept-secret' if the disk is wiped",
        Remedy.Inspect("meshnet token ls"))
    {
        MessageHasAdvice = true,
        Help = "See /usr/share/doc/meshnet/docs/operations/remove-a-host.md.",
    };

    public static readonly ProblemType<(string restriction, string hosts)> Unconfirmed = new(
        "restriction-unconfirmed",
        Severity.Warning,
        "{restriction} is not confirmed by {hosts}, and may not be in force there: start or reconnect each such host, "
            + "or remove it with 'meshnet node rm'",
        Remedy.Inspect("meshnet node ls"))
    {
        MessageHasAdvice = true,
        Delay = TimeSpan.FromSeconds(5),
        Help = "A host enforces a lock-out or a revocation as soon as it hears from any member that has it.",
    };

    public static readonly ProblemType<(string host, string token, string id)> RevokedTokenUsed = new(
        "revoked-token-used",
        Severity.Warning,
        "{host} joined with the revoked token {token}, through a host that had not heard of the revocation: run "
            + "'meshnet node rm {id} --force', or 'meshnet key rotate' if you know the host and want to keep it",
        Remedy.Inspect("meshnet node ls"))
    {
        MessageHasAdvice = true,
        Help = "The host is a full member until you remove it. "
            + "See /usr/share/doc/meshnet/docs/operations/rotate-keys.md.",
    };

    public static readonly ProblemType<string> HostsAway = new(
        "key-not-delivered",
        Severity.Notice,
        "the mesh's key was rotated while {hosts} could not be reached: a host that comes back within seven days gets it automatically",
        Remedy.None)
    {
        Help = "A host that stays away for more than seven days must rejoin. In a mesh whose token is still its key, so must a host that has missed five rotations.",
    };

    public static readonly ProblemType<string> PublicKeyChanged = new(
        "public-key-changed",
        Severity.Notice,
        "the log of {host} shows a changed public key, which is ignored: if that host was not restored from a backup, somebody who has the token forged it: see "
            + "/usr/share/doc/meshnet/docs/operations/rotate-keys.md",
        Remedy.None)
    {
        Help = "A host's public key is recorded when it is first seen, and must never change afterwards.",
    };

    public static readonly ProblemType<string> PublicKeyInvalid = new(
        "public-key-invalid", Severity.Notice, "the log of {host} shows an invalid public key: that host will not get new mesh keys", Remedy.None)
    {
        Help = "Let that host leave and join again before the next key rotation.",
    };
}
