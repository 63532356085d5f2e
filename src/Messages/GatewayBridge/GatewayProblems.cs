namespace MeshNet.Messages;

public static class GatewayProblems
{
    public static readonly ProblemType<string> Misconfigured = new(
        "docker-gwbridge-misconfigured",
        Severity.Warning,
        "docker_gwbridge: {flaws}: when no container uses it, remove it and meshnet recreates it",
        Remedy.Fix("docker network rm docker_gwbridge"))
    {
        Help = "Docker's gateway bridge overlaps a network, differs from the settings, or lacks NAT.",
    };

    public static readonly ProblemType<(string container, string reason)> ConnectFailed = new(
        "egress-not-connected", Severity.Notice, "container {container} has no egress and no published ports: {reason}", Remedy.Fix("docker restart {container}"))
    {
        Help = "With `meshnet.egress.gateway = meshnet`, the container is connected after Docker has started it, so `docker run` cannot report this.",
    };

    public static readonly ProblemType<(string address, string reason)> ContainerUnknown = new(
        "egress-container-unknown",
        Severity.Notice,
        "the container at {address} has no egress and no published ports, because Docker did not identify it ({reason}): restart that container",
        Remedy.Inspect("meshnet endpoint ls"))
    {
        Help = "With `meshnet.egress.gateway = meshnet`, the daemon must ask Docker which container an endpoint belongs to.",
    };

    public static readonly ProblemType<(string container, string port, string network)> PortMissesServer = new(
        "published-port-misses-server",
        Severity.Notice,
        "container {container} listens on {port} only at its address on network {network}, but published ports arrive "
            + "on another interface: listen at 0.0.0.0, or create the network with -o single-interface=true",
        Remedy.Inspect("docker inspect {container}"))
    {
        MessageHasAdvice = true,
        Help = "A server that binds its hostname, as Next.js does by default, listens only on `eth0`. "
            + "The daemon checks every 10 s in a container's first minute, and then every 5 minutes.",
    };

    public static readonly ProblemType<(string container, string network)> RandomPortUnlisted = new(
        "random-port-unlisted",
        Severity.Notice,
        "container {container} has a random host port, which Docker cannot list on network {network}: choose the port, "
            + "as in -p 8080:80, or create the network without single-interface=true",
        Remedy.Inspect("meshnet status --full"))
    {
        MessageHasAdvice = true,
        Help = "`docker port`, `docker compose port` and Testcontainers do not find the port. Status lists it.",
    };

    public static readonly ProblemType<(string container, string network)> TraefikPortUnlisted = new(
        "traefik-port-unlisted",
        Severity.Notice,
        "Traefik on Docker's socket finds no port for container {container}, because Docker lists none on network "
            + "{network}: add the label traefik.http.services.NAME.loadbalancer.server.port",
        Remedy.Inspect("docker inspect {container}"))
    {
        MessageHasAdvice = true,
        Help = "The network has `single-interface=true`, and Traefik answers 404. It finds exposed ports on a network "
            + "with two interfaces, and through MeshNet's Docker API.",
    };

    public static readonly ProblemType<string> Ipv6Confined = new(
        "ipv6-without-egress",
        Severity.Notice,
        "IPv6 cannot leave network {network}, because its containers' gateway bridge has none: create the network "
            + "with -o single-interface=true",
        Remedy.Inspect("meshnet network inspect {network}"))
    {
        MessageHasAdvice = true,
        Help = "The setting `meshnet.egress.docker-gwbridge-ipv6-subnet` has the same effect on every network. The "
            + "host must also forward IPv6, which Docker before 27 does not see to.",
    };

    public static readonly ProblemType<string> Ipv6NotForwarded = new(
        Ipv6Confined,
        "IPv6 cannot leave network {network}, because this host does not forward it (an uplink that uses router "
            + "advertisements needs accept_ra=2)",
        Remedy.Fix("sysctl -w net.ipv6.conf.all.forwarding=1"));

    public static readonly ProblemType<NoValues> ForwardingOff = new(
        "sysctl-wrong",
        Severity.Critical,
        "net.ipv4.ip_forward is 0, so no container can reach the outside", Remedy.Fix("sysctl -w net.ipv4.ip_forward=1"))
    {
        Help = "The message names the kernel setting: forwarding, `rp_filter`, or the limit of conntrack or inotify. "
            + "Put the new value into `/etc/sysctl.d` to keep it. Docker turns forwarding on unless `daemon.json` "
            + "has `ip-forward` off, and systemd-networkd and NetworkManager can turn it off for one interface. A "
            + "host that forwards IPv6 ignores router advertisements unless `accept_ra` is 2. After changing "
            + "`rp_filter`, restart the containers, and after raising inotify's limits, the daemon.",
    };

    public static readonly ProblemType<string> Ipv6ForwardingOff = new(
        ForwardingOff,
        "{user}: IPv6 forwarding is off on this host (an uplink that uses router advertisements needs accept_ra=2)",
        Remedy.Fix("sysctl -w net.ipv6.conf.all.forwarding=1"));
}
