using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Docker;

/// <summary>Problems with syncing containers' names, ports and labels to the mesh.</summary>
public static class ContainerProblems
{
    public static readonly ProblemType<(string container, string limit, string labels)> LabelsOmitted = new(
        "container-details-omitted",
        Severity.Warning,
        "the replicated labels of container {container} exceed {limit} bytes, so the mesh's Docker API lacks {labels}: recreate it with shorter labels, or narrow "
            + "meshnet.docker-api.label-prefixes",
        Remedy.Inspect("docker inspect {container}"))
    {
        MessageHasAdvice = true,
        Help = "The container's labels, names or exposed ports exceed what the mesh replicates. Its networks are "
            + "unaffected. A proxy that would lack one of its labels gets none of them, and does not route to it.",
    };

    public static readonly ProblemType<(string container, string count, string limit)> PortsOmitted = new(
        LabelsOmitted,
        "container {container} exposes {count} port ranges; only the first {limit} have SRV records",
        Remedy.Inspect("docker inspect {container}"))
    {
        Severity = Severity.Notice,
    };

    public static readonly ProblemType<(string container, string reason)> NamesOmitted = new(
        LabelsOmitted,
        "container {container} is missing some of its DNS names: {reason}", Remedy.Inspect("docker inspect {container}"))
    {
        Severity = Severity.Notice,
    };

    public static readonly ProblemType<(string container, string reason)> HostsFileUnwritable = new(
        MeshProblems.StoreUnwritable,
        "container {container} may be unable to resolve its own name: {reason}", Remedy.Fix("docker restart {container}"))
    {
        Severity = Severity.Notice,
    };

    public static readonly ProblemType<(string container, string reason)> NotInspected = new(
        "container-not-inspected", Severity.Notice, "container {container} could not be inspected: {reason}", Remedy.Inspect("docker inspect {container}"))
    {
        Help = "Docker did not answer in time, so the container's aliases and health may be out of date. The daemon tries again.",
    };

    public static readonly ProblemType<(string container, string labels)> SecretReplicated = new(
        "container-label-secret",
        Severity.Notice,
        "container {container} seems to have a credential in the label {labels}, which every host stores: move it to a file that only the proxy reads",
        Remedy.Inspect("docker inspect {container}"))
    {
        MessageHasAdvice = true,
        Help = "Labels that match `docker-api.label-prefixes` are copied to every host, and shown to every container that mounts the mesh's Docker API.",
    };

    public static readonly ProblemType<string> NotUpdated = new(
        "container-not-updated", Severity.Notice, "a container's names or health could not be updated in the mesh: {reason}", Remedy.Inspect("meshnet endpoint ls"))
    {
        Help = "The mesh refused the update. The container keeps its previous names until its next change.",
    };

    public static readonly ProblemType<string> StopsUnwatched = new(
        GatewayProblems.ForwardingOff,
        "stopping containers are removed from shared DNS names just after the stop signal instead of before it: {reason}",
        Remedy.Inspect("sysctl fs.inotify"))
    {
        Severity = Severity.Notice,
    };
}
