using MeshNet.Actors.Dns;
using MeshNet.Actors.Docker.Connection;
using MeshNet.Actors.Driver;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Transport;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Protocol.Membership;

namespace MeshNet.Daemon.Control;

/// <summary>Each actor's status, by its type; null for one that timed out, which <see cref="Missing"/> then lists.</summary>
public sealed record ActorAnswers(ImmutableArray<object> Answers, ImmutableSortedDictionary<string, long> Repairs, ImmutableArray<string> Missing)
{
    private static readonly ImmutableArray<StatusQuestion> s_questions =
    [
        new("the mesh state", parts => parts.Mesh, GetMeshView.Instance),
        new("the gossip actor", parts => parts.Mesh, new GetGossipStatus()),
        new("the epoch service", parts => parts.Mesh, GetEpoch.Instance),
        new("the key service", parts => parts.Mesh, GetKeyReport.Instance),
        new("the membership actor", parts => parts.Membership, new GetMembershipView()),
        new("the failure detector", parts => parts.Membership, new GetMembershipStatus()),
        new("the transport", parts => parts.Transport, new GetTransportStatus()),
    ];

    public MeshView? View => Of<MeshView>();

    public GossipStatus? Gossip => Of<GossipStatus>();

    public EpochReport? Epoch => Of<EpochReport>();

    public KeyReport? Key => Of<KeyReport>();

    public MembershipView? Members => Of<MembershipView>();

    public SwimStatus? Swim => Of<SwimStatus>();

    public TransportStatus? Transport => Of<TransportStatus>();

    public DriverStatus? Driver => Of<DriverStatus>();

    public DnsStatus? Names => Of<DnsStatus>();

    public DockerStatus? Docker => Of<DockerStatus>();

    public static async Task<ActorAnswers> GatherAsync(
        MeshNodeParts parts, IEnumerable<DaemonFeature> features, TimeSpan timeout, CancellationToken cancellation)
    {
        Inquiry inquiry = new(timeout, cancellation);
        IEnumerable<Task<object?>> pending =
            from asked in s_questions.Concat(features.Select(feature => feature.Question).OfType<StatusQuestion>())
            select inquiry.AskAsync<object>(asked.Whom, asked.Actor(parts), asked.Question);
        object?[] answers = await Task.WhenAll(pending);
        return new([.. answers.OfType<object>()], parts.Repairs.ByPart, inquiry.Missing);
    }

    public T? Of<T>()
        where T : class => Answers.OfType<T>().FirstOrDefault();
}
