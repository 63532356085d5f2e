namespace MeshNet.Messages;

/// <summary>The desired routes from this host and its exported bridges to other hosts' bridges and to routed networks. A pure function of the mesh view.</summary>
/// <param name="Self">This host.</param>
/// <param name="Own">The bridges that it exports.</param>
/// <param name="Others">The bridges that other hosts export, in host order.</param>
/// <param name="Hosts">The underlay addresses of the other hosts that have a plain path.</param>
public sealed record BridgePlan(NodeRecord Self, ValueArray<ExportedBridge> Own, ValueArray<RemoteBridge> Others, ValueArray<IPAddress> Hosts)
{
    /// <summary>The networks in routed mode.</summary>
    public ValueArray<RoutedNetwork> Networks { get; init; } = [];

    /// <summary>
    /// The hosts without a plain path to their advertised address. No route leads to that address, even if it is in
    /// this host's subnet: it may be another site's.
    /// </summary>
    public ValueArray<NodeRecord> Tunnelled { get; init; } = [];

    /// <summary>Those of them that the tunnel's transit link leads to, with their address on it.</summary>
    public ValueArray<(NodeRecord Host, IPAddress Address)> Transit { get; init; } = [];

    /// <summary>The stored view may lack the latest remote containers, so their routes stay.</summary>
    public bool KeepsUnknown { get; init; }

    /// <returns>Null until this host has announced its address.</returns>
    public static BridgePlan? Of(MeshView view)
    {
        if (!view.Nodes.TryGetValue(view.Self, out NodeRecord? self))
        {
            return null;
        }

        HostPaths paths = new(view);
        ILookup<bool, NodeRecord> byPlain = view.Nodes.Where(node => node.Key != view.Self).ToLookup(
            node => paths.IsPlain(view.Self, node.Key) && paths.Privacy.AllowsRoutes(view.Self, node.Key),
            node => node.Value);
        return new(
            self,
            view.Bridges.GetValueOrDefault(view.Self, []),
            [
                .. from host in view.Bridges
                   where host.Key != view.Self && view.Nodes.ContainsKey(host.Key)
                   from bridge in host.Value
                   select new RemoteBridge(view.Nodes[host.Key], bridge),
            ],
            [.. byPlain[true].Select(host => host.Vtep)])
        {
            KeepsUnknown = view.KeepsUnknown,
            Tunnelled = [.. byPlain[false]],
            Transit =
            [
                .. from host in view.Nodes
                   where TransitPlan.VtepOf(host.Key, view, paths) is not null && !paths.IsPlain(view.Self, host.Key)
                   select (host.Value, paths.AddressesOf(host.Key).Source),
            ],
            Networks = [.. view.Networks.Values.SelectMany(network => RoutedNetwork.Of(view, network))],
        };
    }

    /// <summary>False if the plan would be empty, which is found without going through the hosts.</summary>
    public static bool IsWanted(MeshView view) => !view.Bridges.IsEmpty || view.Networks.Values.Any(RoutedNetwork.IsRouted);

    /// <summary>False if the plan cannot have changed: most views change only endpoints of networks that are not routed.</summary>
    public static bool HasRelevantChange(MeshView last, MeshView view) =>
        !HostPaths.AreSame(last, view) || last.KeepsUnknown != view.KeepsUnknown || !ReferenceEquals(last.Bridges, view.Bridges)
        || view.Networks.ChangedSince(last.Networks).Any(id => RoutedNetwork.IsRouted(view.Networks.GetValueOrDefault(id) ?? last.Networks[id]));

    public bool IsEmpty => Own.IsEmpty && Others.IsEmpty && Networks.IsEmpty;
}

/// <summary>A bridge that another host exports.</summary>
public sealed record RemoteBridge(NodeRecord Host, ExportedBridge Bridge);
