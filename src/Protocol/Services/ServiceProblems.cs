namespace MeshNet.Protocol.Services;

/// <summary>Services that have failed, and the cases in which MeshNet cannot know who should answer a name.</summary>
public static class ServiceProblems
{
    /// <summary>A container that Docker restarts once counts as healthy again before this.</summary>
    private static readonly TimeSpan s_restartTime = TimeSpan.FromSeconds(15);

    public static readonly ProblemType<(string service, string hosts, string likely)> DataSplit = new(
        "compose-data-split",
        Severity.Warning,
        "the service {service} has separate data on each of {hosts}. Each of those hosts uses only its own copy, and "
            + "all other hosts use the first one named",
        Remedy.Steps(
            "if it is one database, send all clients to the host with the right data, as with "
            + "'meshnet service use {service} {likely}'. Only if every copy may take writes, as in a cluster, "
            + "run 'meshnet service use {service} --all'"))
    {
        Delay = TimeSpan.FromSeconds(3),
        Help = "A writable volume, directory or file counts unless it is in memory or on a known network file system, "
            + "such as NFS. A stopped container counts too, and so does one on a dead host. A copy without a "
            + "container counts if it is the oldest, or if its host has other containers on the network; "
            + "`meshnet service forget` drops it. The commands work on any host, also while others are off.",
    };

    public static readonly ProblemType<(string name, string network, string alternatives)> Ambiguous = new(
        "service-name-unanswered",
        Severity.Critical,
        "a client on this host asks for {name} in network {network}, and gets no answer, because several services "
            + "have that name",
        Remedy.Steps(
            "have the client ask for one of {alternatives}. If they are replicas, give them all the label "
            + "meshnet.service={name}"))
    {
        Help = "Containers with that name run, but MeshNet cannot know whether the client means them. "
            + "`meshnet service inspect NAME` shows who gets which container. An ambiguous name is reported until "
            + "2 minutes after the last lookup. The same code is reported if the host that was chosen for a service is "
            + "dead or runs none of its containers, and if a name stays reserved for a removed container.",
    };

    public static readonly ProblemType<(string service, string host)> Reserved = new(
        Ambiguous,
        "the container of {service} on {host} was removed, and its name stays reserved, so that its project does not "
            + "reach another service of that name",
        Remedy.Steps(
            "start it again. If the project is to use the other service, run 'meshnet service forget {service}'"))
    {
        Severity = Severity.Warning,
        Delay = TimeSpan.FromSeconds(10),
    };

    public static readonly ProblemType<(string service, string reason)> ChosenIsDown = new(
        Ambiguous,
        "the clients of {service} get no answer: {reason}",
        Remedy.Inspect("meshnet service inspect {service}"))
    {
        MessageHasAdvice = true,
        Delay = TimeSpan.FromSeconds(10),
    };

    public static readonly ProblemType<(string service, string networks, string cause, string advice)> Failed = new(
        "service-failed",
        Severity.Critical,
        "service {service} in network {networks} has no healthy container: {cause}",
        Remedy.Steps("{advice}"))
    {
        Delay = s_restartTime,
        Help = "Its containers are unhealthy, are on an unreachable host, or have exited with an error. Correct what "
            + "their logs name, on their hosts. A container that you stop, pause or remove is no failure, nor is an "
            + "exit with code 0. A service that has lost only some containers gives a notice. A container of no "
            + "service is reported by its own host: as a warning if it is unhealthy, and as a notice if it has exited.",
    };

    public static readonly ProblemType<(string service, int ready, string cause, string advice)> Degraded = new(
        Failed, "service {service} has lost containers, and has {ready} ready: {cause}", Remedy.Steps("{advice}"))
    {
        Severity = Severity.Notice,
        Delay = s_restartTime,
    };

    public static readonly ProblemType<(string cause, string advice)> SingleFailed =
        new(Failed, "container {cause}", Remedy.Steps("{advice}"))
        {
            Severity = Severity.Warning,
            Delay = s_restartTime,
        };

    public static readonly ProblemType<(string container, string code)> Crashing = new(
        "container-crashing",
        Severity.Warning,
        "container {container} keeps crashing, and has last exited with code {code}",
        Remedy.Inspect("docker logs {container}"))
    {
        Help = "Correct what the container's log names, or stop the container. One counts as crashing if Docker "
            + "restarts it and it fails again within 10 s, or three times in a row within 5 minutes each. With an "
            + "ingress port it is critical, and any exit within 10 s counts.",
    };

    /// <summary>What this host's status says of the services and containers that have failed.</summary>
    public static IEnumerable<Problem> Of(IEnumerable<ServiceHealth> failing, MeshView view, MembershipView members) =>
        from health in failing
        where !IsRestored(health, view, members)
        let isSingle = health.Service is null
        where !isSingle || health.Failures.Any(one => one.Host == view.Self)

        // Most single containers that exit with an error are commands that somebody has tried.
        select isSingle && health.Failures.All(one => one.Crash is not null) ? Of(health).AsNotice() : Of(health);

    /// <param name="health">It has a failed container.</param>
    public static Problem Of(ServiceHealth health)
    {
        (string name, string networks) = (health.Name, Printable.List(health.Networks));
        return health switch
        {
            { Service: null } => SingleFailed.Raise(health.Subject, (health.Cause, health.Advice)),
            { State: ServiceState.Degraded } => Degraded.Raise(name, (name, health.Ready, health.Cause, health.Advice)),
            _ => Failed.Raise(name, (name, networks, health.Cause, health.Advice)),
        };
    }

    /// <summary>Its failed containers are those of a restored or copied host, which has a problem of its own.</summary>
    public static bool IsRestored(ServiceHealth health, MeshView view, MembershipView members) =>
        health.Failures.All(one => view.RejoinedFrom(one.Host) is not null
            || members.Members.GetValueOrDefault(one.Host) is { IsQuarantined: true, Status: not MemberStatus.Dead });
}
