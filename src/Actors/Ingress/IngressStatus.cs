using MeshNet.Actors.Docker.Labels;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Services;

namespace MeshNet.Actors.Ingress;

/// <summary>To the ingress actor. Reply: <see cref="IngressStatus"/>.</summary>
public sealed record GetIngressStatus;

/// <summary>This host's ingress ports.</summary>
public sealed record IngressStatus(ImmutableArray<IngressPortStatus> Ports);

/// <param name="Error">Why this host does not forward the port, as the end of a message about it; empty if it does.</param>
public sealed record IngressPortStatus(IngressService Service, IngressRoute Route, string Error)
{
    public bool IsOpen => Error.Length == 0 && Route.Exclusion is null;

    /// <summary>Why this host's firewall rules for ingress could not be written; null if they were.</summary>
    public string? RulesError { get; init; }

    /// <inheritdoc cref="IIngressKernel.FindEarlierRules"/>
    public string? Doubt { get; init; }

    /// <summary>Which of the service's containers this host's clients may use, and why.</summary>
    public ServiceAnswer Answer { get; init; } = ServiceAnswer.None;

    /// <summary>All containers that get the connections are on hosts that do not respond.</summary>
    public bool AreHostsSilent { get; init; }

    /// <summary>The containers that get connections, and are not known to serve them.</summary>
    public ImmutableArray<(IngressMember Member, IngressFinding Finding)> Findings { get; init; } = [];
}

public static class IngressProblems
{
    public static readonly ProblemType<(string port, string service, string reason)> PortUnavailable = new(
        "ingress-port-unavailable",
        Severity.Critical,
        "port {port} is not forwarded to the service {service} on this host: it {reason}", Remedy.Inspect("meshnet ingress ls"))
    {
        Help = "Another program or container has the port, or some ports of the range. The daemon binds a port "
            + "within 5 s after it is free.",
    };

    public static readonly ProblemType<(string port, string container, string reason)> ContainerUnreachable = new(
        "ingress-container-unreachable", Severity.Critical, "port {port} is not forwarded to container {container}: it {reason}", Remedy.Inspect("docker inspect {container}"))
    {
        Delay = TimeSpan.FromSeconds(2),
        Help = "An ingress port can forward to a container only if the container has a default route. A container that "
            + "is only on `--internal` networks has none.",
    };

    public static readonly ProblemType<string> RepliesUnguarded = new(
        "ingress-link-unused",
        Severity.Notice,
        "if this host's firewall is flushed, the replies of container {container} to ingress clients can leave "
            + "unencrypted for a moment, because the container has a user namespace",
        Remedy.Inspect("docker inspect {container}"))
    {
        Help = "Under Docker's `userns-remap`, the kernel refuses the rule that prevents this. The container's ports "
            + "work without it, except UDP ports past a VPN in the container.",
    };

    public static readonly ProblemType<string> Ipv6Proxied = new(
        "ingress-ipv6-proxied", Severity.Notice, "ingress on this host hides the addresses of IPv6 clients, because {reason}", Remedy.Inspect("meshnet ingress ls"))
    {
        // The transit links follow a change of the host's settings at their next resync.
        Delay = TimeSpan.FromSeconds(20),
        Help = "The containers accept IPv6, but this host cannot forward it, so the daemon proxies those connections. Before you set `net.ipv6.conf.all.forwarding=1` on a "
            + "host that relies on router advertisements, set `accept_ra=2` for that interface.",
    };

    public static readonly ProblemType<(string port, string service, string host)> UnknownHost = new(
        LabelProblems.Invalid,
        "port {port} of the service {service} is for {host}, but the mesh has no such host or edge",
        Remedy.Inspect("meshnet node ls"))
    {
        Severity = Severity.Warning,
    };

    public static readonly ProblemType<(string port, string container, string hosts, string entry)> NotPublic = new(
        "ingress-closed-on-public-hosts",
        Severity.Notice,
        "port {port} of container {container} stays closed on {hosts}, where the internet or another site could reach it",
        Remedy.Steps("to open it there, write meshnet.ingress={entry}"))
    {
        Help = "A label that names no host opens a port on hosts with a public address, or at another site, only if "
            + "the container's own host has a public address. Naming the port's hosts after an `@` ends this notice.",
    };

    public static readonly ProblemType<(string port, string container, string service)> PortConflict = new(
        "ingress-port-conflict",
        Severity.Critical,
        "port {port} is not forwarded to container {container}, because the service {service} uses it: choose another port in the label meshnet.ingress, or, if "
            + "they are one service, give both the same meshnet.service",
        Remedy.Inspect("docker inspect {container}"))
    {
        MessageHasAdvice = true,
        Help = "Two services ask for the same ingress port, or for ranges that overlap. The earlier one keeps its "
            + "ports, and the later one gets none. All containers of one service need the same range.",
    };

    public static readonly ProblemType<(string container, string port, string service)> EdgesDiffer = new(
        "ingress-edges-differ",
        Severity.Warning,
        "container {container} gets no visitors at {port} while its edge sends them to another host, because a "
            + "container of the service {service} on this host names another edge",
        Remedy.Steps("name the same edges in both labels, or run the containers on different hosts"))
    {
        Help = "A host cannot tell from which edge another host has a visitor, so it does not guess.",
    };

    public static readonly ProblemType<(string limit, string count)> ConnectionLimit = new(
        "ingress-connection-limit",
        Severity.Warning,
        "the ingress proxy's limit of {limit} connections was reached, and it refused {count}: have containers connect to the service by name, and other clients over IPv4",
        Remedy.Inspect("meshnet ingress ls"))
    {
        MessageHasAdvice = true,
        Help = "The daemon proxies ingress connections from 127.0.0.1, from local containers, and over IPv6 where the kernel cannot forward them. Each uses open files. "
            + "The problem ends 2 minutes after the last refusal.",
    };

    public static readonly ProblemType<(string port, string container, string other, string service)> Overlap = new(
        PortConflict,
        "{port} is not forwarded to container {container}, because it overlaps {other} of the service {service}",
        Remedy.Inspect("meshnet ingress ls"));

    public static readonly ProblemType<(string range, string ports)> RangeIncomplete = new(
        PortUnavailable,
        "the ingress range {range} is open except for {ports}, which this host already uses",
        Remedy.Inspect("ss -lntup"))
    {
        Severity = Severity.Warning,
        // A UDP client has a port for a moment, too.
        Delay = TimeSpan.FromSeconds(10),
    };

    public static readonly ProblemType<(string port, string container, string reason)> NotServed = new(
        "ingress-not-served",
        Severity.Warning,
        "ingress port {port} does not work: container {container} {reason}",
        Remedy.Inspect("docker inspect {container}"))
    {
        Delay = TimeSpan.FromSeconds(15),
        Help = "The second port in `meshnet.ingress=HOSTPORT:PORT` must be one on which the server listens, at "
            + "0.0.0.0. A server that listens at its hostname needs a network with `single-interface=true`. One "
            + "that listens nowhere may still be starting, which is only a notice.",
    };

    public static readonly ProblemType<(string port, string container, string reason)> NoListener = new(
        NotServed,
        "ingress port {port} has no server: container {container} {reason}",
        Remedy.Inspect("docker logs {container}"))
    {
        Severity = Severity.Notice,
        Delay = TimeSpan.FromSeconds(15),
    };

    public static readonly ProblemType<(string port, string count, string container)> Crashing = new(
        ServiceProblems.Crashing,
        "ingress port {port} has {count} containers running, because container {container} keeps crashing",
        Remedy.Inspect("docker logs {container}"))
    {
        Severity = Severity.Critical,
    };

    internal static Problem Of(IngressFinding finding, string container) =>
        (finding.Verdict == IngressVerdict.Idle ? NoListener : NotServed)
            .Raise($"{container} {finding.Ports}", ($"{finding.Ports}", container, finding.Reason));
}
