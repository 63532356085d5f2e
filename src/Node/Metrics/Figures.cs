using MeshNet.Actors.AdminCluster;
using MeshNet.Node.Contracts;
using MeshNet.Node.Health;

namespace MeshNet.Node.Metrics;

/// <summary>What a daemon says about itself at one moment.</summary>
/// <param name="Told">By its actors; null while this host is in no mesh.</param>
/// <param name="Admin">By its admin system; null where that is off.</param>
/// <param name="Status">What <c>meshnet status</c> makes of it.</param>
public sealed record Figures(ActorAnswers? Told, AdminStatus? Admin, StatusReport Status)
{
    /// <summary>The members of that status; null when they are not known.</summary>
    public long? Count(MemberStatus status) => Told?.Members?.Members.Values.Count(member => member.Status == status);
}
