namespace MeshNet.Protocol.Ingress;

/// <summary>What labels may open on this host: <c>meshnet.ingress</c>.</summary>
/// <param name="Addresses">Empty for all.</param>
/// <param name="Ports">Empty for all.</param>
public sealed record IngressLimits(bool IsEnabled, ValueArray<IPAddress> Addresses, ValueArray<PortRange> Ports)
{
    /// <limit of="Containers" beyond="the settings are refused">Entries in <c>ingress.addresses</c>, and in <c>ingress.ports</c></limit>
    public const int EntriesMax = 64;

    public static readonly IngressLimits None = new(IsEnabled: true, [], []);

    /// <summary>Whether the daemon tests the ports of edges from outside by itself.</summary>
    public bool ProbesEdges { get; init; } = true;

    /// <summary>Why a host does not open a service's port; null if it does.</summary>
    public string? FindExclusion(IngressService service, NodeRecord host) =>
        service.Hosts?.ToArray() is { } names && !names.Any(name => IngressService.IsNamed(host, name)) ? $"its label names only {Printable.List([.. names])}"
        : !service.Members.Any(member => member.AsksFor(host))
            ? "this host is public or at another site than the container, so the label must name it, as in "
                + $"{service.Ports.Numbers}:{service.Members[0].Port.ContainerPorts}@{host.Name}"
        : !IsEnabled ? "meshnet.ingress.enabled is off"
        : FindUnlisted(service.Ports);

    /// <summary>A range opens only as a whole, but several entries may cover it together.</summary>
    private string? FindUnlisted(PortRange wanted)
    {
        int next = wanted.First;
        foreach (PortRange listed in Ports.Where(wanted.Overlaps).OrderBy(range => range.First))
        {
            next = listed.First <= next ? Math.Max(next, listed.Last + 1) : next;
        }

        if (Ports.IsEmpty || next > wanted.Last)
        {
            return null;
        }

        return $"{(wanted.Count == 1 ? "it" : $"its port {next}")} is not in meshnet.ingress.ports";
    }
}
