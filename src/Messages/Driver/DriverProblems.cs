namespace MeshNet.Messages;

public static class DriverProblems
{
    public static readonly ProblemType<string> RuleOverridden = new(
        "routing-rule-overridden",
        Severity.Warning,
        "{rules} come before MeshNet's, so large packets may be lost on paths with a smaller MTU: restart that "
            + "program, or give its rules a priority above 3",
        Remedy.Inspect("ip rule"))
    {
        Delay = TimeSpan.FromSeconds(5),
        MessageHasAdvice = true,
        Help = "A path with a smaller MTU needs one routing rule, which the daemon keeps ahead of other programs' "
            + "rules. It uses no priority below 3, because that would break a VPN that starts later.",
    };

    public static readonly ProblemType<(string network, string reason)> OverlayPending = new(
        "overlay-pending", Severity.Critical, "network {network}: overlay: {reason}", Remedy.Inspect("meshnet network ls"))
    {
        Delay = TimeSpan.FromSeconds(5),
        Help = "Containers on this host are attached to a network that the daemon cannot set up in the kernel. The daemon leaves their interfaces as they are.",
    };

    public static readonly ProblemType<(string network, string endpoint, string reason)> EndpointWithheld = new(
        "endpoint-not-programmed", Severity.Critical, "network {network}: endpoint {endpoint}: {reason}", Remedy.Inspect("meshnet network inspect {network}"))
    {
        Delay = TimeSpan.FromSeconds(2),
        Help = "This host sends no packets to the container. If another container has the same address or MAC, restart the container that the message names. If the hosts mix "
            + "IPv4 and IPv6, or two of them have one address, set `advertise`.",
    };

    public static readonly ProblemType<(string network, string endpoint, string reason, string container)> InterfaceMissing = new(
        "interface-missing", Severity.Critical, "network {network}: endpoint {endpoint}: {reason}", Remedy.Fix("docker restart {container}"))
    {
        Delay = TimeSpan.FromSeconds(5),
        Help = "A container's veth was deleted, and the daemon could not recreate it.",
    };

    public static readonly ProblemType<(string network, string link)> UnknownLink = new(
        "link-without-endpoint",
        Severity.Warning,
        "network {network}: link {link}: a container uses it, but meshnet knows no endpoint for it, so it is left alone: restart that container",
        Remedy.Inspect("docker network inspect {network}"))
    {
        Delay = TimeSpan.FromSeconds(5),
        MessageHasAdvice = true,
        Help = "The host's state was lost or rolled back while the container ran. Restart the container.",
    };

    public static readonly ProblemType<(string container, string what, string reason)> Ipv6Lost = new(
        "container-lost-ipv6", Severity.Notice, "{container} lost {what} while starting: {reason}; restart it", Remedy.None)
    {
        Help = "Docker disables IPv6 in a container that it sees on no IPv6 network, and the daemon could not enable it again.",
    };
}
