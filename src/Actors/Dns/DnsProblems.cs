using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Dns;

/// <summary>Problems with the DNS and the virtual IPs of this host's containers.</summary>
public static class DnsProblems
{
    /// <summary>Longer than one retry or repair, which a starting container or one that reloads its firewall may need.</summary>
    private static readonly TimeSpan s_delay = TimeSpan.FromSeconds(12);

    public static readonly ProblemType<(string container, string reason)> Missing = new(
        "dns-missing", Severity.Critical, "container {container} has no mesh DNS: {reason}", Remedy.Fix("docker restart {container}"))
    {
        Delay = s_delay,
        Help = "The container runs, but its queries do not reach the daemon. If it has a firewall of its own, that must accept all traffic on the loopback "
            + "interface. Otherwise a restart sets DNS up again.",
    };

    public static readonly ProblemType<(string container, string server)> Bypassed = new(
        "dns-bypassed",
        Severity.Warning,
        "container {container} has no mesh DNS: its resolv.conf sends queries to {server}. List 127.0.0.11 there instead, and set other servers with --dns",
        Remedy.Inspect("docker exec {container} cat /etc/resolv.conf"))
    {
        Delay = s_delay,
        Help = "The container mounts or rewrites its `/etc/resolv.conf`, so it cannot resolve other containers.",
    };

    public static readonly ProblemType<(string container, string reason)> VirtualIpsFailed = new(
        "virtual-ips-failed", Severity.Critical, "container {container} cannot reach virtual IPs: {reason}", Remedy.Inspect("meshnet doctor"))
    {
        Delay = s_delay,
        Help = "The rules could not be installed in the container, usually because the kernel lacks a module. The daemon retries every few seconds.",
    };

    public static readonly ProblemType<(string service, string network, string reason)> VirtualIpMissing = new(
        "virtual-ip-missing",
        Severity.Warning,
        "service {service} has no virtual IP in network {network}: {reason}",
        Remedy.Inspect("meshnet address-space {network}"))
    {
        Delay = s_delay,
        Help = "The label `meshnet.vip` needs a free IPv4 address of the network. The daemon keeps trying, and "
            + "meanwhile the name resolves to the containers' own addresses.",
    };

    public static readonly ProblemType<(string action, string reason)> StateUnsaved = new(
        MeshProblems.StoreUnwritable,
        "the list of containers that use the mesh's DNS cannot be {action}, so they will lose it when the daemon restarts: {reason}",
        Remedy.Inspect("df /run"))
    {
        Severity = Severity.Warning,
    };
}
