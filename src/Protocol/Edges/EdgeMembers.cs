namespace MeshNet.Protocol.Edges;

/// <summary>Decides which hosts belong in an edge's file, from the attributes that they publish.</summary>
public static class EdgeMembers
{
    /// <summary>The host's public key for all edges. A host makes it when it first hears of one.</summary>
    public const string KeyAttribute = "edge-key";

    /// <summary>The names of the edges that do not answer the host, or forward nothing.</summary>
    public const string SilentAttribute = "edges-silent";

    /// <summary>The attribute that is set once a WireGuard client of the host was added through this edge.</summary>
    public static string ClientsAttribute(EdgeRecord edge) => $"edge-clients:{edge.Name}";

    /// <summary>The attribute with the host's <see cref="EdgePorts.Summary"/>.</summary>
    public static string ArrivalsAttribute(EdgeRecord edge) => $"edge-arrivals:{edge.Name}";

    /// <summary>
    /// Where this host's WireGuard clients connect to edges, as phrases such as "7952 of edge cloud".
    /// </summary>
    public static IEnumerable<string> ClientPorts(MeshView view) =>
        from edge in view.Edges
        where edge.Find(view.Self) is not null && view.AttributeOf(view.Self, ClientsAttribute(edge)).Length > 0
        select $"{edge.Find(view.Self)!.ClientPort} of edge {edge.Name}";

    public static bool IsSilent(EdgeRecord edge, MeshView view) =>
        view.AttributeOf(view.Self, SilentAttribute).Split(' ').Contains(edge.Name);

    /// <returns>Null if the host has published none.</returns>
    public static WireGuardKey? KeyOf(NodeId host, MeshView view)
    {
        Span<byte> bytes = stackalloc byte[WireGuardKey.Length];
        bool isRead = Convert.TryFromBase64String(view.AttributeOf(host, KeyAttribute), bytes, out int length);
        return isRead && length == bytes.Length ? new(bytes) : null;
    }

    /// <summary>The hosts of a new file. Those of the former file keep their numbers.</summary>
    public static ValueArray<EdgeHost> For(ValueArray<EdgeHost> former, MeshView view)
    {
        EdgeHost[] kept = [.. former.Where(host => host.Key.Equals(KeyOf(host.Id, view)))];
        IEnumerable<int> free = Enumerable.Range(1, EdgeRecord.HostsMax).Except(kept.Select(host => (int)host.Number));
        IEnumerable<EdgeHost> added = view.Nodes.Keys.Except(kept.Select(host => host.Id))
            .Where(host => KeyOf(host, view) is not null)
            .Zip(free, (host, number) => new EdgeHost(host, KeyOf(host, view)!, (byte)number));
        return [.. kept.Concat(added).DistinctBy(host => host.Key).OrderBy(host => host.Number)];
    }

    /// <summary>Why the edge needs a new file; null if it does not.</summary>
    public static string? FindChange(EdgeRecord edge, MeshView view)
    {
        if (edge.Hosts.Any(host => !view.Nodes.ContainsKey(host.Id)))
        {
            return "still admits a host that is no longer in the mesh";
        }

        ImmutableArray<string> missing =
            [.. For(edge.Hosts, view).Except(edge.Hosts).Select(host => view.Nodes[host.Id].Name)];
        return missing.IsEmpty ? null : $"lacks {Printable.List(missing)}";
    }
}
