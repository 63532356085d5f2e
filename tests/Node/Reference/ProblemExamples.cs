namespace MeshNet.Node.Tests.Reference;

/// <summary>
/// Whole messages for the problems whose declared message says little, because other code supplies most of it. Braces enclose what varies or comes from the system,
/// and empty braces separate two parts that different code writes. <see cref="ProblemExamplesTests"/> looks for the rest in the source.
/// </summary>
internal static class ProblemExamples
{
    private const string Rotation = "the mesh's key is being rotated to {2-9f3a1c07}; hosts not using it yet: {docker-node3}";
    private const string TwoNetworks = "network {demo} was created on two hosts at once";
    private const string PingsLost = "pings from {web} do not arrive at {db}";
    private const string Ufw = "{ufw} is active{}";

    public static readonly ImmutableDictionary<string, string> ByCode = new Dictionary<string, string>
    {
        ["host-quarantined"] = "other hosts know of a later start of this host, at {192.168.205.12:7947}: its state "
            + "was restored from an older copy, or another machine runs a copy of it. "
            + "{}No container can start here until it has a new id, which it takes by itself once no other machine "
            + "runs as this host. If one does, run 'meshnet rejoin --clone' on the one that is the copy",
        ["port-not-listening"] = "{db }does not listen on {5432/tcp}, but on {3306/tcp}",
        ["host-removed"] = "this host was removed from the mesh ({}by {docker-node1}): "
            + "its containers are cut off from the mesh's networks, and other hosts "
            + "take over its addresses. That also happens to a backup from before a 'meshnet rejoin'. To come back, "
            + "run 'meshnet token' on a host of the mesh, and paste its 'meshnet join' line here. Then follow "
            + "'meshnet status'",
        ["store-unwritable"] = "the disk under {/var/lib/meshnet} is full: nothing was written; free some space there, and the same command works again",
        ["host-cloned"] = "two machines use host id {c2775e10}: {192.168.205.12:7947} and {192.168.205.13:7947}; one is a clone of the other. A quarantine does not prove "
            + "which: it can hit the original. On the machine that you know to be the copy, run "
            + "'meshnet rejoin --clone'. If the original is in quarantine, follow its status after that",
        ["mesh-full"] = "host {c2775e10} is not accepted: the mesh has {10000} members, the limit of membership.members-max; remove hosts that are gone with 'meshnet node rm'",
        ["removal-pending"] = "{docker-node3} ({c2775e10}) was removed by {docker-node1}: "
            + "{docker-node1} takes over its addresses and networks{} after {}"
            + "the acknowledgement of {docker-node2}",
        ["bootstrap-secret-unusable"] = "{/etc/meshnet/meshnet.conf:4:17}: the secret file {/etc/meshnet/secret} cannot be used: {Could not find file '/etc/meshnet/secret'}",
        ["host-report-missing"] = "the containers reach each other, but {docker-node2} did not report its state: {docker-node2 (192.168.205.11:7947) did not respond within 2 s}",
        ["record-unreadable"] = "record {RECORD} of {docker-node2}, like {2} more,{} cannot be read ({ERROR}) and is ignored: run one version of MeshNet on all hosts; "
            + "if that does not help, let {docker-node2} leave the mesh and join again",
        ["key-rotation-stuck"] = Rotation + ": see their status; if a host is gone for good, remove it with 'meshnet node rm'",
        ["api-not-listening"] = "the management API cannot be served at {127.0.0.1:8558}: {Failed to bind to address http://127.0.0.1:8558: address already in use}. "
            + "Correct meshnet.management.host and port, or stop what uses the port ('ss -lntp' shows it)",
        ["docker-api-not-listening"] = "the mesh's Docker API cannot be served at {/run/meshnet/docker-api/docker.sock}: {}another process is listening on "
            + "{/run/meshnet/docker-api/docker.sock}: stop it (is another 'meshnet node' running?), or choose another {docker-api.socket}. The daemon retries; "
            + "meshnet.docker-api.socket sets another path",
        ["docker-unreachable"] = "docker: {}not reachable at {/var/run/docker.sock}: {}no Docker daemon listens there; {}"
            + "start Docker (systemctl start docker) or give the right path with --docker-socket",
        ["docker-check-failed"] = "Docker's state could not be reconciled with the mesh{}: {}"
            + "Docker did not answer {GET /containers/json} within {10} s: "
            + "it may be waiting for a lock or for a network plugin; try again later",
        ["network-copy-in-use"] = TwoNetworks + "{}: it must be removed from Docker on this host, but is in use: {network demo has active endpoints}",
        ["label-attach-failed"] = "container {web}: {}address {10.1.0.9} of the label {meshnet.ip} is in none of its networks {demo}",
        ["kernel-error"] = "network {demo}: {}create {vxlan mnvx0}: {File exists (EEXIST): A VXLAN device with the specified VNI already exists}",
        ["overlay-pending"] = "network {demo}: overlay: {}the network is no longer in the mesh",
        ["endpoint-not-programmed"] = "network {demo}: endpoint {db 10.16.1.97}: {}its host {docker-node2} has the same VXLAN address as this one, {192.168.205.10}: "
            + "set 'advertise' to a different address on each",
        ["interface-missing"] = "network {demo}: endpoint {web 10.16.1.2}: {}its interface is gone, and its container is not known yet",
        ["network-setting-ignored"] =
            "network {back} ignores {}-p (ports) of container {db}, because it is internal",
        ["route-unavailable"] = "no route to {172.18.0.0/16}, bridge {docker0} of {docker-node2}: another exported bridge overlaps it. Give one of them another subnet",
        ["daemon-unavailable"] = "the meshnet daemon is not running on this host, or is still starting (nothing is listening on {/run/meshnet/meshnet.sock}): "
            + "start it with 'systemctl start meshnet', or with 'meshnet node' as root. "
            + "If it does not stay up, 'journalctl -u meshnet' says why",
        ["ports-untested"] = Ufw + ", and no other host has tested whether {}UDP and TCP {7947} (gossip) and UDP {7948} (VXLAN){} are open",
        ["relay-needed"] = "this host is behind a symmetric NAT{}, seen as {198.51.100.23}, which takes another public port for each destination, so hole punching fails{}"
            + "; traffic to {office} needs a relay",
        ["overlay-foreign-rules"] = PingsLost + ", and the network's namespace has foreign nftables rules: table {bridge filter}",
        ["pings-lost"] = PingsLost + ", although no fault was found on the path",
    }.ToImmutableDictionary();

    /// <returns>The message as a user reads it, or null if the problem has no example.</returns>
    public static string? Of(ProblemType type) => ByCode.TryGetValue(type.Code, out string? example) ? string.Concat(example.Split('{', '}')) : null;
}
