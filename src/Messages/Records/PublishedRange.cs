namespace MeshNet.Messages;

/// <summary>Ports of a host that lead to as many ports of a container, as <c>-p</c> gives them.</summary>
/// <param name="Address">The host's address, in brackets if it is IPv6.</param>
public sealed record PublishedRange(string Address, PortRange OnHost, ushort ContainerPort)
{
    /// <limit of="Containers" beyond="the rest are not shown">Port mappings of a container on the web page</limit>
    public const int PerContainerMax = 32;

    public PortRange InContainer =>
        OnHost with { First = ContainerPort, Last = (ushort)(ContainerPort + OnHost.Count - 1) };

    /// <summary>Reads <see cref="ContainerLabels.Mappings"/>. A damaged entry is left out.</summary>
    public static IEnumerable<PublishedRange> Parse(string label) =>
        from entry in label.Split(',')
        let parts = entry.Split(' ')
        where parts.Length == 3
        let ports = (OnHost: PortRange.Parse(parts[1]), InContainer: PortRange.Parse(parts[2]))
        where ports is (not null, not null)
        select new PublishedRange(parts[0], ports.OnHost!.Value, ports.InContainer!.Value.First);

    /// <summary>The value of <see cref="ContainerLabels.Mappings"/>. Ports in a row become one range.</summary>
    public static string Describe(IEnumerable<PublishedRange> mappings)
    {
        List<PublishedRange> ranges = [];
        IEnumerable<PublishedRange> ordered = mappings.Distinct()
            .OrderBy(one => $"{one.Address} {one.OnHost.Protocol}", StringComparer.Ordinal)
            .ThenBy(one => (one.OnHost.First, one.ContainerPort));
        foreach (PublishedRange next in ordered)
        {
            if (ranges is [.., var last] && last.IsContinuedBy(next))
            {
                ranges[^1] = last with { OnHost = last.OnHost with { Last = next.OnHost.Last } };
            }
            else
            {
                ranges.Add(next);
            }
        }

        IEnumerable<PublishedRange> shown = ranges.Take(PerContainerMax);
        return string.Join(',', shown.Select(one => $"{one.Address} {one.OnHost} {one.ContainerPort}"));
    }

    private bool IsContinuedBy(PublishedRange next) =>
        (next.Address, next.OnHost.Protocol) == (Address, OnHost.Protocol)
        && (next.OnHost.First, next.ContainerPort) == (OnHost.Last + 1, InContainer.Last + 1);
}
