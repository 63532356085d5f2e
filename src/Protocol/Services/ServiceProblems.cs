namespace MeshNet.Protocol.Services;

/// <summary>The cases in which MeshNet cannot know who should answer a name. Each names the deciding command.</summary>
public static class ServiceProblems
{
    public static readonly ProblemType<(string service, string hosts, string likely)> DataSplit = new(
        "compose-data-split",
        Severity.Warning,
        "the service {service} has separate data on each of {hosts}. Each of those hosts uses only its own copy, and "
            + "all other hosts use the first one named",
        Remedy.Steps(
            "if it is one database, send all clients to the host with the right data, as with "
            + "'meshnet service use {service} {likely}'. If the containers are replicas or the members of a cluster, "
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
            + "2 minutes after the last lookup.",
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
}
