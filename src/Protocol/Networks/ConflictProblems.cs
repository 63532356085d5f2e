namespace MeshNet.Protocol.Networks;

public static class ConflictProblems
{
    public static readonly ProblemType<(string network, string subnets, string host)> NetworkName = new(
        "network-name-conflict",
        Severity.Critical,
        "network {network} ({subnets}) on {host} was created while another of that name existed elsewhere, and takes no new containers: move its containers to the other one, "
            + "then remove it",
        Remedy.Inspect("meshnet network ls"))
    {
        MessageHasAdvice = true,
        HasOwnEvent = true,
        Help = "Two hosts created a network of this name at the same moment, or during a network partition.",
    };

    public static readonly ProblemType<(string container, string address, string host, string network)> ContainerName = new(
        "container-name-conflict",
        Severity.Critical,
        "container {container} ({address}) on {host} cannot be reached by its name in network {network}, "
            + "because another container has that name: rename one of the two, "
            + "or remove its host if that is gone or was reset",
        Remedy.Inspect("meshnet endpoint ls"))
    {
        MessageHasAdvice = true,
        HasOwnEvent = true,
        Help = "Rename or remove one container, or remove its lost host.",
    };

    public static readonly ProblemType<(string network, string host, string winner)> Subnet = new(
        "subnet-conflict",
        Severity.Critical,
        "{network}, created on {host}, overlaps {winner} and lost the conflict, so it takes no new containers: remove one of the two",
        Remedy.Inspect("meshnet network ls"))
    {
        MessageHasAdvice = true,
        HasOwnEvent = true,
        Help = "Two hosts created networks with overlapping subnets at the same moment, or during a network partition. Move the containers off one of the networks, and remove "
            + "it.",
    };

    public static readonly ProblemType<(string network, string subnet, string other)> HostSubnet = new(
        "subnet-overlaps-host",
        Severity.Warning,
        "network {network} ({subnet}) overlaps {other} on this host, which its containers here cannot reach: remove what has that subnet, or recreate the network with another "
            + "--subnet",
        Remedy.Inspect("ip route"))
    {
        MessageHasAdvice = true,
        HasOwnEvent = true,
        Help = "A local route or Docker network has the same addresses.",
    };
}
