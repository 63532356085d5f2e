using MeshNet.Actors.MeshNode;
using MeshNet.Contracts;
using MeshNet.Hosting.ActorRuntime;

namespace MeshNet.Diagnostics.Probes;

/// <summary>What the actors know of this host's paths to the others; null for an actor that did not answer in time.</summary>
public sealed record PathAnswers(PathsStatus? Status, RoundTrips? Gossip)
{
    public static readonly PathAnswers None = new(null, null);

    public static async Task<PathAnswers> GatherAsync(MeshNodeParts parts, TimeSpan timeout, CancellationToken cancellation)
    {
        Inquiry inquiry = new(timeout, cancellation);
        Task<PathsStatus?> status = inquiry.AskAsync<PathsStatus>("the transport", parts.Transport, new GetPaths());
        Task<RoundTrips?> gossip = inquiry.AskAsync<RoundTrips>("the failure detector", parts.Membership, new GetRoundTrips());
        await Task.WhenAll(status, gossip);
        return new(await status, await gossip);
    }

    /// <summary>Where plain VXLAN to another member goes.</summary>
    /// <returns>Null if the pair is not plain: the member's address may then be another machine's here.</returns>
    public static IPAddress? PlainAddress(MeshView view, MembershipView members, Member peer)
    {
        HostPaths paths = new(view);

        // A host's claim says that it is behind NAT a moment before its record does.
        bool isSelfOutboundOnly = members.Members.GetValueOrDefault(members.Self)?.IsOutboundOnly == true;
        bool needsLink = peer.IsOutboundOnly || isSelfOutboundOnly;
        if (needsLink && paths.LinkBetween(view.Self, peer.Id) is null)
        {
            return null;
        }

        if (HasRecords(view, peer.Id))
        {
            return (paths.To(peer.Id) as VxlanRoute.Plain)?.Vtep;
        }

        return needsLink ? null : peer.Address.Address;
    }

    /// <summary>The path to another member. Without the transport's answer, it has only what the replica says.</summary>
    public PathSummary To(MeshView view, MembershipView members, Member peer)
    {
        if (Status?.Peers.GetValueOrDefault(peer.Id) is not { } path)
        {
            return FromReplica(view, members, peer);
        }

        string relay = path.Relay is { } id ? NameOf(view, id) : "";
        TimeSpan? roundTrip = path switch
        {
            { Kind: PathKind.None } => null,
            { IsTunnelled: true } => path.RoundTrip,
            _ => GossipTo(peer),
        };
        return new(path.Kind.ToString().ToLowerInvariant(), path.IsTunnelled, relay, Milliseconds(roundTrip), path.Error);
    }

    internal static bool HasRecords(MeshView view, NodeId peer) => view.Nodes.ContainsKey(view.Self) && view.Nodes.ContainsKey(peer);

    private static double? Milliseconds(TimeSpan? time) => time is { } known ? Math.Round(known.TotalMilliseconds, 3) : null;

    private static string NameOf(MeshView view, NodeId id) =>
        view.Nodes.GetValueOrDefault(id)?.Name ?? id.ToShortString();

    private PathSummary FromReplica(MeshView view, MembershipView members, Member peer)
    {
        if (HasRecords(view, peer.Id) && new HostPaths(view).To(peer.Id) is VxlanRoute.None none)
        {
            return new(PathSummary.None, Tunnelled: false, "", null, none.Reason);
        }

        bool isTunnelled = PlainAddress(view, members, peer) is null;
        TimeSpan? roundTrip = isTunnelled ? null : GossipTo(peer);
        return new("", isTunnelled, "", Milliseconds(roundTrip), "");
    }

    /// <summary>The last round trip of a host that has stopped answering says nothing about the present.</summary>
    private TimeSpan? GossipTo(Member peer) => peer.Status == MemberStatus.Alive && Gossip is not null && Gossip.Members.TryGetValue(peer.Id, out TimeSpan time) ? time : null;
}
