using MeshNet.Actors;
using MeshNet.Actors.Dns;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Driver;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Transport;
using MeshNet.Node.ActorRuntime;
using MeshNet.Protocol.Membership;

namespace MeshNet.Node.Health;

/// <summary>Each actor's status; null for one that timed out, which <see cref="Missing"/> then lists.</summary>
public sealed record ActorAnswers(
    MeshView? View,
    GossipStatus? Gossip,
    EpochReport? Epoch,
    KeyReport? Key,
    MembershipView? Members,
    SwimStatus? Swim,
    TransportStatus? Transport,
    DriverStatus? Driver,
    GatewayStatus? Gateway,
    DnsStatus? Names,
    DockerStatus? Docker,
    ImmutableSortedDictionary<string, long> Repairs,
    ImmutableArray<string> Missing)
{
    public static async Task<ActorAnswers> GatherAsync(MeshNodeParts parts, TimeSpan timeout, CancellationToken cancellation)
    {
        Inquiry inquiry = new(timeout, cancellation);
        MeshActors actors = parts.Actors;
        Task<MeshView?> view = inquiry.AskAsync<MeshView>("the mesh state", actors.Mesh, GetMeshView.Instance);
        Task<GossipStatus?> gossip = inquiry.AskAsync<GossipStatus>("the gossip actor", actors.Mesh, new GetGossipStatus());
        Task<EpochReport?> epoch = inquiry.AskAsync<EpochReport>("the epoch service", actors.Mesh, GetEpoch.Instance);
        Task<KeyReport?> key = inquiry.AskAsync<KeyReport>("the key service", actors.Mesh, GetKeyReport.Instance);
        Task<MembershipView?> members = inquiry.AskAsync<MembershipView>("the membership actor", parts.Membership, new GetMembershipView());
        Task<SwimStatus?> swim = inquiry.AskAsync<SwimStatus>("the failure detector", parts.Membership, new GetMembershipStatus());
        Task<TransportStatus?> transport = inquiry.AskAsync<TransportStatus>("the transport", parts.Transport, new GetTransportStatus());
        Task<DriverStatus?> driver = inquiry.AskAsync<DriverStatus>("the driver", actors.Driver, new GetDriverStatus());
        Task<GatewayStatus?> gateway = inquiry.AskAsync<GatewayStatus>("the gateway bridge", actors.Gateway, new GetGatewayStatus());
        Task<DnsStatus?> names = inquiry.AskAsync<DnsStatus>("the DNS service", actors.Names, new GetDnsStatus());
        Task<DockerStatus?> docker = inquiry.AskAsync<DockerStatus>("the Docker watcher", parts.Docker, new GetDockerStatus());
        await Task.WhenAll(view, gossip, epoch, key, members, swim, transport, driver, gateway, names, docker).ConfigureAwait(false);
        return new(
            await view.ConfigureAwait(false), await gossip.ConfigureAwait(false), await epoch.ConfigureAwait(false),
            await key.ConfigureAwait(false), await members.ConfigureAwait(false), await swim.ConfigureAwait(false), await transport.ConfigureAwait(false),
            await driver.ConfigureAwait(false), await gateway.ConfigureAwait(false), await names.ConfigureAwait(false),
            await docker.ConfigureAwait(false),
            parts.Repairs.ByPart,
            inquiry.Missing);
    }
}
