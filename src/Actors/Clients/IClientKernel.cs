using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Clients;

/// <summary>The WireGuard device, routes, firewall rules and DNS servers of this host's clients. Operations are idempotent; kernel errors are reported, not thrown.</summary>
public interface IClientKernel : IBlockingAdapter
{
    /// <summary>The host's public key for its clients; null before the first reconcile.</summary>
    WireGuardKey? Key { get; }

    /// <summary>The indexes of the clients' veths, by name.</summary>
    /// <exception cref="IOException">The kernel cannot be read.</exception>
    IReadOnlyDictionary<string, int> ListLinks();

    /// <exception cref="IOException">The device cannot be read.</exception>
    ImmutableArray<ClientTraffic> ReadTraffic();

    /// <summary>The next queries are answered from these tables, by <see cref="PlannedClient.Resolver"/>.</summary>
    void Publish(IReadOnlyDictionary<byte, NameTable> tables);

    KernelResult Reconcile(ClientsPlan plan, ImmutableArray<VirtualIp> virtualIps);

    /// <summary>Applies only a change of the virtual IPs.</summary>
    KernelResult Balance(ImmutableArray<VirtualIp> virtualIps);

    KernelResult Remove();
}

/// <summary>What WireGuard has counted for a client since the device was made.</summary>
/// <param name="Received">Bytes from the client.</param>
public sealed record ClientTraffic(WireGuardKey Key, DateTimeOffset? LastHandshake, long Received, long Sent);

/// <summary>To the clients' actor. Answer: <see cref="ClientsStatus"/>.</summary>
public sealed record GetClientsStatus;

/// <summary>To the clients' actor. Answer: <see cref="ClientsStatus"/>, once the kernel is as this view says or some seconds have passed.</summary>
/// <param name="Client">The one whose errors count, besides those that concern all.</param>
public sealed record AwaitClients(MeshView View, string Client);

/// <param name="Traffic">By the client's name.</param>
/// <param name="Errors">What does not work yet.</param>
public sealed record ClientsStatus(WireGuardKey? Key, ImmutableSortedDictionary<string, ClientTraffic> Traffic, ImmutableArray<string> Errors);
