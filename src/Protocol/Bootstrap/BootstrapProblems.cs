namespace MeshNet.Protocol.Bootstrap;

public static class BootstrapProblems
{
    public static readonly ProblemType<string> SeedsSilent = new(
        "bootstrap-waiting",
        Severity.Critical,
        "this host waits for the seeds {seeds}, which do not answer: start their daemons, open the gossip port, and compare the secret files",
        Remedy.Inspect("meshnet config show"))
    {
        MessageHasAdvice = true,
        Help = "A mesh is founded only when the seed list is complete and long enough, all seeds answer, and none "
            + "knows of an existing mesh. Several addresses or names of one host count as one seed. Founding then "
            + "takes `bootstrap.stable-margin` and a few seconds, or longer while the list keeps changing. If a "
            + "seed is gone for good and no mesh exists, run `meshnet init` on one host.",
    };

    public static readonly ProblemType<string> SeedsUnknown = new(
        SeedsSilent,
        "the seed list is incomplete: {error}", Remedy.Inspect("meshnet config show"));

    public static readonly ProblemType<(string found, string needed)> TooFewSeeds = new(
        SeedsSilent,
        "this host waits for more seeds: the list leads to {found}, and meshnet.bootstrap.min-seeds asks for {needed}",
        Remedy.Inspect("meshnet config show"));

    public static readonly ProblemType<string> Founding = new(
        SeedsSilent,
        "this host waits for {founder} to found the mesh: if that takes more than a minute, run 'meshnet status' there",
        Remedy.Inspect("meshnet status"))
    {
        MessageHasAdvice = true,
    };

    public static readonly ProblemType<string> MembersSilent = new(
        SeedsSilent,
        "a mesh exists, but its members {members} no longer answer: start one of them, or found another mesh with 'meshnet init'",
        Remedy.Inspect("meshnet status"))
    {
        MessageHasAdvice = true,
    };

    public static readonly ProblemType<(string one, string other)> TwoMeshes = new(
        "bootstrap-two-meshes", Severity.Critical,
        "{one} and {other} share the bootstrap secret, but are in different meshes: on each host of one of them, run 'meshnet leave' and join the other",
        Remedy.Inspect("meshnet node ls"))
    {
        MessageHasAdvice = true,
        Help = "Two meshes were founded with one secret. They never merge, and a new host joins neither of them.",
    };

    public static readonly ProblemType<NoValues> NoSeedInMesh = new(
        "bootstrap-no-seed", Severity.Warning, "no seed is a live member of this mesh, so new hosts cannot find it", Remedy.Inspect("meshnet config show"))
    {
        Delay = TimeSpan.FromSeconds(30),
        Help = "Start a seed, or list other hosts in `bootstrap.seeds`.",
    };

    public static readonly ProblemType<string> SecretDiffers = new(
        "bootstrap-secret-differs", Severity.Critical,
        "this host waits for the seeds {seeds}, which have another bootstrap secret or none: give all hosts the same secret file", Remedy.Inspect("meshnet config show"))
    {
        MessageHasAdvice = true,
        Help = "To join a mesh that was made without a secret file, or whose key was rotated, put its token into the file.",
    };

    public static readonly ProblemType<string> SecretOutdated = new(
        "bootstrap-secret-outdated", Severity.Warning,
        "the bootstrap secret is not valid in mesh {mesh}, so no host can join with it: put the mesh's current secret into the secret file, or the token that 'meshnet token' "
            + "prints on a member",
        Remedy.Inspect("meshnet token --json"))
    {
        MessageHasAdvice = true,
        Help = "A key rotation revokes the secret, and 'meshnet token replace-secret' makes a new one valid. No restart is needed.",
    };

    public static readonly ProblemType<string> SecretUnusable = new("bootstrap-secret-unusable", Severity.Warning, "{error}", Remedy.Inspect("meshnet config show"))
    {
        MessageHasAdvice = true,
        Help = "The secret file is missing, unreadable or invalid. Give it the same content as on the other hosts; it is read again every few seconds.",
    };

    public static readonly ProblemType<string> SecretExposed = new(
        "bootstrap-secret-exposed", Severity.Warning, "every user of this host can read the bootstrap secret in {file}", Remedy.Fix("chmod 600 {file}"))
    {
        Help = "The daemon could not change the file's mode itself, as on a read-only file system. "
            + "The secret gives full access to the mesh. Rotate the key if someone may have read it.",
    };

    public static readonly ProblemType<string> Failed = new(
        "bootstrap-failed", Severity.Critical, "this host could not enter a mesh, and keeps trying ({error})", Remedy.Inspect("meshnet doctor"))
    {
        Help = "The message has the error that `meshnet init` or `meshnet join` would print.",
    };

    public static readonly ProblemType<NoValues> Left = new(
        "bootstrap-left", Severity.Critical,
        "this host left its mesh, so it ignores its seeds: to join again, paste the line that 'meshnet token' prints on a member", Remedy.Inspect("meshnet join --help"))
    {
        MessageHasAdvice = true,
        Help = "After `meshnet leave`, a host does not rejoin through its seeds. It uses them again after `meshnet reset`.",
    };

    /// <summary>Those that say why a host is not in a mesh yet.</summary>
    public static ImmutableArray<ProblemType> Waiting { get; } =
        [SeedsSilent, TwoMeshes, SecretDiffers, SecretOutdated, SecretUnusable, Failed, Left];
}
