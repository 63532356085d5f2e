namespace MeshNet.Protocol.Ingress;

/// <summary>
/// A container with an ingress port that Docker keeps restarting. It has no endpoint most of the time, so its host
/// lists it in an attribute.
/// </summary>
public sealed record CrashingContainer(NodeId Host, string Name, IngressPort Port)
{
    public const string Attribute = "ingress-crashes";

    /// <limit of="Containers" beyond="the rest is not reported">Ingress ports of crashing containers per host</limit>
    public const int PerHostMax = 32;

    public static IEnumerable<CrashingContainer> All(MeshView view) =>
        from host in view.Nodes.Keys
        from line in view.AttributeOf(host, Attribute).Split('\n', StringSplitOptions.RemoveEmptyEntries)
        let words = line.Split(' ', 2)
        from port in IngressLabel.Read(words[^1]).Ports
        select new CrashingContainer(host, words[0], port);

    /// <summary>Its line in the attribute.</summary>
    public static string Describe(string name, IngressPort port) =>
        string.IsNullOrEmpty(port.Hosts) ? $"{name} {port.Ports}" : $"{name} {port.Ports}@{port.Hosts}";
}

/// <summary>
/// An ingress port's containers. One that crashes counts as that even in the moments in which it runs.
/// </summary>
public sealed record PortContainers(PortRange Ports, int Running, ImmutableArray<CrashingContainer> Crashing)
{
    public string Count => $"{Running} of {Running + Crashing.Length}";

    public static IEnumerable<PortContainers> All(MeshView view)
    {
        IngressServices services = new();
        services.Follow(view);
        CrashingContainer[] crashing = [.. CrashingContainer.All(view)];
        return
            from ports in services.All.Select(service => service.Ports).Union(crashing.Select(one => one.Port.Ports))
            let running = services.All.Where(service => service.Ports == ports).SelectMany(service => service.Members)
                .Count(member => !member.Endpoint.IsOnDeadHost && !crashing.Any(one => IsSame(one, member)))
            select new PortContainers(ports, running, [.. crashing.Where(one => one.Port.Ports == ports)]);

        static bool IsSame(CrashingContainer one, IngressMember member) =>
            one.Host == member.Host && one.Name == member.Endpoint.Name;
    }

    /// <summary>The end of a sentence about the port.</summary>
    public string Describe(MeshView view) => $"has {Count} containers running, because "
        + $"{Printable.List([.. NamesIn(view)])} {(Crashing.Length == 1 ? "keeps" : "keep")} crashing";

    public IEnumerable<string> NamesIn(MeshView view) =>
        Crashing.Select(one => $"{one.Name} on {view.Nodes[one.Host].Name}");
}
