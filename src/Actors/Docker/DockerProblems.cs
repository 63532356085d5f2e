namespace MeshNet.Actors.Docker;

public static class DockerProblems
{
    /// <summary>Such a network still works on the host, so this refusal is only a notice.</summary>
    public const string NeedsIpv4 = "does not support IPv6-only networks (Docker 28 does): containers here can join "
        + "with the label meshnet.network";

    public static readonly ProblemType<string> Unreachable = new(
        "docker-unreachable", Severity.Critical, "docker: {error}", Remedy.Inspect("systemctl status docker"))
    {
        Delay = TimeSpan.FromSeconds(15),
        Help = "dockerd is down, hangs, or listens on another socket than `docker-socket`. The daemon keeps reconnecting.",
    };

    public static readonly ProblemType<string> NetworkMissing = new(
        "network-missing", Severity.Critical, "network {network} is missing in Docker on this host, so no container can join it here", Remedy.Inspect("journalctl -u docker -n 50"))
    {
        Delay = TimeSpan.FromSeconds(15),
        Help = "The daemon has not been able to create the network yet. Usually dockerd hangs or is overloaded.",
    };

    public static readonly ProblemType<(string network, string driver, string id)> NetworkNameTaken = new(
        "network-name-taken",
        Severity.Critical,
        "network {network} is missing in Docker on this host, because a network with driver {driver} has that name: "
            + "to move a bridge's containers into the mesh, see 'meshnet import --from bridge {network}'. Otherwise "
            + "remove the local network with 'docker network rm {id}', or the mesh's with 'meshnet network rm {network}'",
        Remedy.Inspect("meshnet import --from bridge {network}"))
    {
        MessageHasAdvice = true,
        Help = "A local Docker network has the same name as a network of the mesh. Import the bridge, or "
            + "remove one of the two.",
    };

    public static readonly ProblemType<(string network, string error)> NetworkRefused = new(
        "network-not-created", Severity.Critical, "network {network} cannot be created in Docker on this host: {error}", Remedy.Inspect("journalctl -u docker -n 50"))
    {
        MessageHasAdvice = true,
        Help = "dockerd refused to create its copy of the network. The daemon keeps trying.",
    };

    public static readonly ProblemType<(string network, string error, string id)> NetworkNotRemoved = new(
        "network-not-removed", Severity.Warning, "network {network} was deleted but still exists in Docker on this host: {error}", Remedy.Inspect("docker network inspect {id}"))
    {
        Delay = TimeSpan.FromSeconds(5),
        Help = "Remove its local containers. If it has none, dockerd has miscounted its endpoints (moby#42119): restart dockerd.",
    };

    public static readonly ProblemType<(string cause, string error, string id)> NetworkNotEvicted = new(
        "network-copy-in-use", Severity.Warning, "{cause}: it must be removed from Docker on this host, but is in use: {error}", Remedy.Inspect("docker network inspect {id}"))
    {
        Help = "This host's Docker has a network that duplicates or conflicts with a network of the mesh. Remove that network's containers on this host, so that the daemon "
            + "can remove it.",
    };

    public static readonly ProblemType<(string network, string error, string id)> NetworkStray = new(
        "network-not-in-mesh", Severity.Critical, "network {network} on this host is not part of the mesh: {error}", Remedy.Fix("docker network rm {id}"))
    {
        Help = "Docker has a network with the driver meshnet that the mesh does not know, because it is left over or because the mesh refused it. Remove its containers, and "
            + "then the network.",
    };

    public static readonly ProblemType<(string network, string error)> NetworkRedefined = new(
        "network-redefined", Severity.Critical, "containers cannot start on network {network} on this host: {error}", Remedy.Inspect("meshnet network ls"))
    {
        MessageHasAdvice = true,
        Help = "The network was created here with another definition than the one that other hosts still use. Removing it here brings the old definition back.",
    };

    public static readonly ProblemType<(string network, string error, string id)> IpamRefused = new(
        "network-without-ipam", Severity.Critical, "network {network} on this host gets no addresses from meshnet: {error}", Remedy.Inspect("docker network inspect {id}"))
    {
        MessageHasAdvice = true,
        Help = "A network of another driver, such as macvlan, has `--ipam-driver meshnet`, but the mesh cannot manage its subnet. The message says why.",
    };

    public static readonly ProblemType<(string container, string network)> CutOff = new(
        "container-cut-off",
        Severity.Critical,
        "container {container} is cut off from network {network}, because this host has joined the mesh under a new "
            + "id, or its state database was lost or restored",
        Remedy.Fix("docker restart {container}"))
    {
        Help = "A restart gives the container a new interface. On a restored host, the daemon connects such "
            + "containers again by itself, one at a time, and the message says so.",
    };

    public static readonly ProblemType<(string container, string network)> CutOffUntilRejoin = new(
        CutOff,
        "container {container} is cut off from network {network}, because its address belongs to this host's former id",
        Remedy.Steps("if it has a fixed address or MAC, it is connected again after 'meshnet rejoin', and otherwise "
            + "in a few seconds. Do not restart it"));

    public static readonly ProblemType<(string container, string network)> CutOffUntilItsTurn = new(
        CutOff,
        "container {container} is being connected to network {network} again, after this host's rejoin",
        Remedy.Steps("wait a few seconds. If this stays, restart the container"));

    public static readonly ProblemType<(string container, string network, string command)> NetworkLost = new(
        "container-network-lost",
        Severity.Critical,
        "container {container} has lost network {network}",
        Remedy.Fix("{command}"))
    {
        Delay = TimeSpan.FromSeconds(2),
        Help = "Docker 29 drops a network when a start fails, and a rejoin can lose one. The container runs without "
            + "it. The command connects it with its aliases and addresses. If those had not been saved, create the "
            + "container again. If you disconnected it on purpose while the daemon was down, connect and disconnect "
            + "it once more.",
    };

    public static readonly ProblemType<(string container, string network)> NetworkSettingsLost = new(
        NetworkLost,
        "container {container} has lost network {network} with any aliases and fixed address",
        Remedy.Steps("create the container again, for example with 'docker compose up -d --force-recreate'"));

    public static readonly ProblemType<string> PortsClosed = new(
        "container-ports-closed",
        Severity.Critical,
        "the published ports of container {container} are closed, as happens on Docker 29 when a container's networks "
            + "change after a live-restore",
        Remedy.Fix("docker restart {container}"))
    {
        Delay = TimeSpan.FromSeconds(5),
        Help = "After a restart with `live-restore`, Docker 29 cannot move a container's ports to or from a "
            + "single-interface network. `docker network connect` may also fail with \"endpoint not found\". A "
            + "restart of the container cures both.",
    };

    public static readonly ProblemType<(string container, string networks, string error)> StaleReference = new(
        "container-network-stale",
        Severity.Warning,
        "container {container} refers to an old copy of network {networks}, which Docker has since recreated, and cannot be connected to the current one: {error}. Remove the "
            + "container and create it again",
        Remedy.Inspect("docker inspect {container}"))
    {
        MessageHasAdvice = true,
        Help = "The container cannot start as it is.",
    };

    public static readonly ProblemType<(string container, string error)> NotRevived = new(
        "container-not-revived", Severity.Notice, "container {container} may need to be running, but could not be started: {error}", Remedy.None)
    {
        Help = "Docker gives up on a restart policy when its start fails. If the network was the cause, the daemon "
            + "keeps trying. It then starts the containers that depend on this one, and the notice ends.",
    };

    public static readonly ProblemType<(string what, string error)> CheckFailed = new(
        "docker-check-failed", Severity.Notice, "{what}: {error}", Remedy.None)
    {
        Help = "Docker's state could not be compared with the mesh's. The daemon retries.",
    };

    public static readonly ProblemType<(string network, string reason)> NetworkDiscarded = new(
        "network-discarded", Severity.Notice, "network {network}, which was created on this host, was removed from Docker again: {reason}", Remedy.None)
    {
        Help = "Docker tells MeshNet the name and labels of a network only after it has created the network, so MeshNet can refuse them only by removing the network again.",
    };

    public static readonly ProblemType<(string network, string subnets, string shown)> StaleSubnet = new(
        "network-subnet-stale",
        Severity.Notice,
        "network {network} has the subnet {subnets}, although Docker on this host shows {shown}",
        Remedy.None)
    {
        Help = "Docker chose a subnet before MeshNet knew the network's name. Containers get the right addresses.",
    };

    public static readonly ProblemType<(string network, string what)> Ignored = new(
        "network-setting-ignored", Severity.Notice, "network {network} ignores {what}", Remedy.None)
    {
        Help = "Docker's bridge accepts the setting, so MeshNet does too.",
    };

    public static readonly ProblemType<string> RemovalRefused = new(
        "network-removal-refused",
        Severity.Notice,
        "the removal of a network was refused, although Docker reported success, "
            + "and the network returns to this host unless another one takes its name: {reason}",
        Remedy.None)
    {
        Help = "The network is still in use, as after `docker compose down` on one of several hosts. Nothing needs to "
            + "be done: it can be removed once nothing uses it.",
        KeepsOnlyLatest = true,
    };

    public static ProblemType<(string container, string network)> CutOffAt(RejoinStage? stage) => stage switch
    {
        RejoinStage.Pending => CutOffUntilRejoin,
        RejoinStage.Finished => CutOffUntilItsTurn,
        _ => CutOff,
    };
}
