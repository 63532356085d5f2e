namespace MeshNet.Protocol.Dns;

/// <summary>
/// The DNS label of each host, as in <c>web.docker-node1</c>: its name up to the first dot, or its short id if that is ambiguous. The full name would capture the
/// real names in a host's domain, such as <c>grafana.host1.example.com</c>.
/// </summary>
public sealed class HostLabels
{
    public static readonly HostLabels None = new(default, []);

    private readonly ImmutableSortedDictionary<NodeId, string> _labels;
    private readonly ImmutableSortedDictionary<NameText, NodeId> _hosts;

    public HostLabels(NodeId self, IEnumerable<KeyValuePair<NodeId, NodeRecord>> hosts)
    {
        Self = self;
        _labels = (
            from host in hosts
            group host.Key by NameComparer.Fold(host.Value.Name.Split('.')[0]) into sameName
            from id in sameName
            select KeyValuePair.Create(id, sameName.Count() == 1 && sameName.Key.Length > 0 && DnsName.IsValid(sameName.Key) ? sameName.Key : id.ToShortString()))
            .ToImmutableSortedDictionary();
        _hosts = ImmutableSortedDictionary.Create<NameText, NodeId>(NameText.Order)
            .SetItems(_labels.Select(host => KeyValuePair.Create((NameText)host.Value, host.Key)))
            .SetItems(_labels.Keys.Select(host => KeyValuePair.Create((NameText)host.ToShortString(), host)));
    }

    public NodeId Self { get; }

    /// <summary>The hosts on this one's private or trusted networks. Set only by <see cref="WithPaths"/>.</summary>
    public ImmutableSortedSet<NodeId> Near { get; private init; } = [];

    public static HostLabels Of(MeshView view) => new(view.Self, view.Nodes);

    public static HostLabels WithPaths(MeshView view) => new(view.Self, view.Nodes) { Near = [.. NearIn(view)] };

    /// <summary>The value of <see cref="Near"/> for a view, in ascending order.</summary>
    public static IEnumerable<NodeId> NearIn(MeshView view)
    {
        HostPaths paths = new(view);
        return view.Nodes.Keys.Where(host => host != view.Self && paths.IsNear(view.Self, host));
    }

    /// <summary>The host-qualified form of a name.</summary>
    public string Qualify(string name, NodeId host) => $"{name}.{_labels.GetValueOrDefault(host) ?? host.ToShortString()}";

    /// <param name="label">In lower case. A short id always works.</param>
    public bool TryFind(NameText label, out NodeId host) => _hosts.TryGetValue(label, out host);
}
