namespace MeshNet.Protocol.Containers;

/// <summary>Turns Docker's port bindings into <see cref="PublishedRange"/>s.</summary>
public static class MappedPorts
{
    private const string Everywhere = "0.0.0.0";

    /// <param name="chosen">What the container asks for. Where that has no address, Docker may have a default.</param>
    /// <param name="open">What Docker has opened.</param>
    public static string Describe(IEnumerable<EnginePort> chosen, IEnumerable<EnginePort> open)
    {
        PublishedRange[] opened = [.. Of(open)];
        HashSet<PortRange> known = [.. opened.Select(one => one.OnHost)];
        PublishedRange[] all = [.. opened, .. Of(chosen).Where(one => !known.Contains(one.OnHost))];
        HashSet<PublishedRange> listed = [.. all];

        // Docker lists a port on all addresses once for each family.
        return PublishedRange.Describe(
            all.Where(one => one.Address != "[::]" || !listed.Contains(one with { Address = Everywhere })));
    }

    private static IEnumerable<PublishedRange> Of(IEnumerable<EnginePort> bindings) =>
        from one in bindings
        let inside = PortRange.Parse(one.ContainerPort)
        let outside = PortRange.Parse($"{one.HostPort}/{inside?.Protocol}")
        where inside is not null && outside is { First: > 0 }
        let address = one.HostAddress.Contains(':') ? $"[{one.HostAddress.Trim('[', ']')}]" : one.HostAddress
        select new PublishedRange(address.Length > 0 ? address : Everywhere, outside!.Value, inside!.Value.First);
}
