using MeshNet.Actors.AdminCluster;
using MeshNet.Contracts;
using MeshNet.Diagnostics.Probes;
using MeshNet.Protocol.Traffic;

namespace MeshNet.Daemon.Control;

/// <summary>A snapshot of a daemon's statistics.</summary>
/// <param name="Told">The actors' reports; null while this host is in no mesh.</param>
/// <param name="Admin">The admin system's report; null if it is disabled.</param>
/// <param name="Status">The report that <c>meshnet status</c> prints.</param>
public sealed record Figures(ActorAnswers? Told, AdminStatus? Admin, StatusReport Status)
{
    /// <summary>The problems that <see cref="Status"/> lists.</summary>
    public ImmutableArray<Problem> Problems { get; init; } = [];

    /// <summary>The path to each other host whose path is known. Only a scrape collects them.</summary>
    public ImmutableArray<(Member Peer, PathSummary Path)> Paths { get; init; } = [];

    /// <summary>Only a scrape collects it.</summary>
    public TrafficReading? Traffic { get; init; }

    /// <summary>The reader may not learn which names containers looked up, and whom they called.</summary>
    public bool WithholdsPrivate { get; init; }

    public Figures With(PathAnswers paths) => Told is not { View: { } view, Members: { } members } ? this : this with
    {
        Paths =
        [
            .. members.Members.Values.Where(peer => peer.Id != members.Self && peer.Status != MemberStatus.Left)
                .Select(peer => (Peer: peer, Path: paths.To(view, members, peer))).Where(known => known.Path.Kind.Length > 0),
        ],
    };

    /// <summary>The number of members with a status; null if unknown.</summary>
    public long? Count(MemberStatus status) => Told?.Members?.Members.Values.Count(member => member.Status == status);
}
