using MeshNet.Actors.Driver;
using MeshNet.Contracts;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Policy;

namespace MeshNet.Diagnostics.Trace;

/// <summary>The expected path from a local container to another, according to the replica.</summary>
/// <param name="Node">This host's name.</param>
/// <param name="Plan">The network's desired kernel state on this host.</param>
/// <param name="ContainerId">Docker's id of the container here.</param>
/// <param name="Own">The local container.</param>
/// <param name="Peer">The peer container.</param>
/// <param name="PeerNode">The peer's host.</param>
public sealed record TracePath(string Node, OverlayPlan Plan, string ContainerId, OverlayLink Own, OverlayLink Peer, NodeId PeerNode)
{
    public required TraceStation OwnTraceEndpoint { get; init; }

    public required TraceStation PeerTraceEndpoint { get; init; }

    /// <summary>Set if the local end is a WireGuard client.</summary>
    public WireGuardKey? ClientKey { get; init; }

    /// <summary>Where VXLAN packets for the peer's host go; null if the peer is local, or there is no path to its host.</summary>
    public IPAddress? PeerVtep { get; init; }

    /// <summary>This host's end of a plain path; null for the one in the plan.</summary>
    public IPAddress? OwnVtep { get; init; }

    /// <summary>The MTU of the tunnel to the peer's host; null unless that pair is tunnelled.</summary>
    public int? TunnelMtu { get; init; }

    /// <summary>The underlay size of the largest packets on a plain path to the peer's host.</summary>
    public int UnderlayBytesMax { get; init; } = Plan.UnderlayBytesMax;

    /// <param name="isPolicyDryRun">This host does not enforce policies.</param>
    /// <exception cref="ControlException">The first container is not on this host, or not enough is known of it yet.</exception>
    public static TracePath Of(MeshView view, TracePair pair, bool isPolicyDryRun = false)
    {
        (NetworkView network, EndpointView from, EndpointView to) = pair;
        string name = TracePair.NameOf(from);
        if (from.Owner != view.Self)
        {
            throw ControlException.Conflict($"{name} is not on this host: ask {TracePair.NameOf(view, from.Owner)}", RefusalCode.WrongHost);
        }

        if (from.IsHost || to.IsHost)
        {
            throw ControlException.BadRequest($"{(from.IsHost ? name : to.Name)} is a host's own address, and only containers can be traced: name a container on that host");
        }

        if (from.IsClient && to.IsClient)
        {
            throw ControlException.BadRequest($"{name} and {to.Name} are clients, which cannot reach each other: name a container");
        }

        if (from.IsContainer && from.Record.ContainerId.Length == 0)
        {
            throw ControlException.Conflict(
                $"Docker has not yet reported which container has endpoint {name}: try again in a moment, or see 'meshnet status'", RefusalCode.NotReady);
        }

        OverlayPlan plan = new NetworkPlanner().Plan(view, network, [from.Id])
            ?? throw ControlException.Conflict("this host has not announced its underlay address yet: try again in a moment", RefusalCode.NotReady);
        NetworkNames names = new(network);
        NetworkPolicy policy = new(network);
        HostPaths paths = new(view);
        VxlanRoute? path = to.Owner != view.Self && view.Nodes.ContainsKey(to.Owner) ? paths.To(to.Owner, network.IsEncrypted) : null;
        TraceStation peer = Endpoint(view, plan, names, to);
        if (Destinations.RulesFor(network, from, to)?.Any() == false)
        {
            peer = peer with { ClientLimit = Destinations.ToText(from.Record.Client!.Destinations) };
        }

        // A dry run does not lift a client's limit.
        bool refusesPings = isPolicyDryRun ? !Destinations.Allow(network, to, from, "", 0) : !policy.AllowsAll(to, from);
        return new(view.Nodes[view.Self].Name, plan, from.Record.ContainerId, Link(from), Link(to), to.Owner)
        {
            ClientKey = from.Record.Client?.Key,
            OwnTraceEndpoint = Endpoint(view, plan, names, from) with { RefusesPings = refusesPings },
            PeerTraceEndpoint = peer with { RefusesPings = !policy.AllowsAll(from, to), Error = (path as VxlanRoute.None)?.Reason ?? peer.Error },
            PeerVtep = (path as VxlanRoute.Plain)?.Vtep ?? (path as VxlanRoute.Tunnelled)?.Vtep,
            OwnVtep = path is VxlanRoute.Plain ? paths.LinkBetween(view.Self, to.Owner)?.Local : null,
            TunnelMtu = path is VxlanRoute.Tunnelled ? new MeshMtus(view).To(to.Owner, network.IsEncrypted).Vxlan : null,
            UnderlayBytesMax = path is VxlanRoute.Plain ? Math.Min(plan.UnderlayBytesMax, new MeshMtus(view).To(to.Owner, network.IsEncrypted).Underlay) : plan.UnderlayBytesMax,
        };
    }

    private static OverlayLink Link(EndpointView endpoint) => new(endpoint.Id, endpoint.Address, endpoint.Mac);

    private static TraceStation Endpoint(MeshView view, OverlayPlan plan, NetworkNames names, EndpointView endpoint)
    {
        string vtep = view.Nodes.GetValueOrDefault(endpoint.Owner)?.Vtep.ToString() ?? "";
        return new(
            TracePair.NameOf(endpoint),
            TracePair.NameOf(view, endpoint.Owner),
            vtep,
            plan.AddressOf(endpoint.Address).ToString(),
            endpoint.Mac.ToString(),
            names.NamesOf(endpoint),
            plan.Withheld.GetValueOrDefault(endpoint.Id) ?? "")
        {
            IsClient = endpoint.IsClient,
        };
    }
}
