namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>Who passes the rules with addresses in <c>meshnet.allow</c>: docs/guides/policy.md.</summary>
internal static class OutsideModel
{
    /// <summary>Every IPv6 address of the lab.</summary>
    private const string Ipv6 = "2001:db8::/32";

    private static readonly string[] s_senders = [Topology.Internet, Topology.Router, Ipv6];

    /// <summary>Gives every second container that has a port a rule, without changing what else a seed draws.</summary>
    public static Container WithRule(Container container, int index)
    {
        Mapping? first = container.Published.Concat(container.Ingress).FirstOrDefault();
        if (first is null || index % 2 == 0 || container.Networks[0].IsBridge)
        {
            return container;
        }

        Port? port = index % 4 == 1 ? null : first.Port with { Number = first.Target };
        return container with { Allowed = [.. container.Allowed, new(s_senders[index / 2 % s_senders.Length], port)] };
    }

    public static Container WithoutRule(Container container) =>
        container with { Allowed = [.. container.Allowed.Where(rule => !s_senders.Contains(rule.Sender))] };

    public static bool IsGuarded(Container container) => container.Allowed.Any(rule => s_senders.Contains(rule.Sender));

    /// <summary>Takes the containers that refuse the probe's client from its answers.</summary>
    /// <param name="host">The host or edge that the client asks.</param>
    /// <param name="source">The client's IPv4 address there, if it is outside the mesh.</param>
    public static Probe Restrict(Probe probe, Owner[] owners, int host, string? source)
    {
        Client client = probe.Client;
        string? sender = probe.Target.Contains(':', StringComparison.Ordinal) ? Ipv6 : source;
        Owner[] refusing = client == Client.On(host) ? [] : [.. owners.Where(owner => Refuses(owner, sender))];
        string[] closed = [.. refusing.Where(owner => !MayBypass(probe, owner.Container)).Select(one => one.Server)];
        return probe with
        {
            Servers = [.. probe.Servers.Except(closed)],
            Owners = probe.Owners?.Except(closed).ToArray(),
            MayBeClosed = probe.MayBeClosed || refusing.Length > 0,
        };
    }

    private static bool Refuses(Owner owner, string? sender)
    {
        Port port = owner.Mapping.Port with { Number = owner.Mapping.Target };
        return IsGuarded(owner.Container) && !owner.Container.Allowed
            .Any(rule => (rule.Port ?? port) == port && (rule.Sender is null || rule.Sender == sender));
    }

    /// <summary>A peer's flow may be the replies to the server's own call, and a bridge joins its containers.</summary>
    private static bool MayBypass(Probe probe, Container server) =>
        (probe.IsFlow && Topology.PortNumbers.Any(server.CallsPeerFrom))
        || server.Networks.Intersect(probe.Client.Container?.Networks ?? []).Any(network => network.IsBridge);
}
