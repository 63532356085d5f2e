using MeshNet.Actors.Clients;
using MeshNet.Actors.Gossip;
using MeshNet.Dns;
using MeshNet.Linux.Clients;
using MeshNet.Linux.Dns;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.WireGuard;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Features.Clients;

/// <summary>Programs the clients' namespace and serves DNS in it. Disposing of it stops the DNS servers and leaves the rest working (I3).</summary>
internal sealed class ClientKernel(ClientGateway gateway, NameServers servers, IDurableStore store, ushort port) : IClientKernel, IDisposable
{
    /// <summary>Holds the host's private key, which clients' configurations depend on. The tunnels between hosts have another, which is rotated.</summary>
    private const string Bucket = Buckets.Clients;

    private readonly Dictionary<byte, HostDnsServer> _servers = [];
    private IReadOnlyDictionary<byte, NameTable> _tables = ImmutableDictionary<byte, NameTable>.Empty;
    private WireGuardSecret? _secret;

    public WireGuardKey? Key => _secret?.ToPublic();

    public IReadOnlyDictionary<string, int> ListLinks() => gateway.ListLinks();

    public ImmutableArray<ClientTraffic> ReadTraffic() => [.. gateway.ReadPeers().Select(peer => new ClientTraffic(peer.Key, peer.LastHandshake, peer.Received, peer.Sent))];

    public void Publish(IReadOnlyDictionary<byte, NameTable> tables)
    {
        _tables = tables;
        lock (_servers)
        {
            foreach ((byte resolver, HostDnsServer server) in _servers)
            {
                server.Publish(tables.GetValueOrDefault(resolver, NameTable.Empty));
            }
        }
    }

    public KernelResult Reconcile(ClientsPlan plan, ImmutableArray<VirtualIp> virtualIps)
    {
        KernelResult result = new();
        if (result.Try(KernelObject.Link, ClientGateway.Device, () => EnsureGateway(plan, result)))
        {
            result.Try(KernelObject.Port, "DNS", () => gateway.Use(result, (inside, _) => EnsureServers(inside, [.. plan.Clients.Select(client => client.Resolver)])));
        }

        return result.Add(Balance(virtualIps));
    }

    public KernelResult Balance(ImmutableArray<VirtualIp> virtualIps)
    {
        KernelResult result = new();
        string body = ClientVirtualIps.Body(virtualIps);
        result.Try(KernelObject.Rules, ClientVirtualIps.Table, () => gateway.Use(result, (inside, _) =>
        {
            if (new NftablesTable(ClientVirtualIps.Table, [], body, inside).Ensure() is { } edit)
            {
                result.Edited(edit);
                VirtualIpRules.DeleteStaleFlows(inside, virtualIps);
            }
        }));
        return result;
    }

    public KernelResult Remove()
    {
        Dispose();
        KernelResult result = new();
        result.TryEdit(KernelObject.Link, ClientGateway.Device, () => gateway.Delete() ? $"removed {ClientGateway.Device}" : null);
        return result;
    }

    public void Dispose() => StopServers(_ => true);

    private void EnsureGateway(ClientsPlan plan, KernelResult result)
    {
        try
        {
            gateway.Ensure(plan, _secret ??= LoadSecret(), port, result);
        }
        catch (StoreException refused)
        {
            throw new IOException(refused.Message, refused);
        }
        catch (IOException refusal) when (TunnelEnd.IsPortTaken(refusal))
        {
            throw new IOException($"UDP port {port} is taken: find the process with 'ss -lunp', or set another meshnet.overlay.client-port", refusal);
        }
    }

    private WireGuardSecret LoadSecret()
    {
        if (store.Read(Bucket).FirstOrDefault().Value is { Length: WireGuardKey.Length } stored)
        {
            return new(stored);
        }

        WireGuardSecret secret = PrivateKeys.Make();
        store.Commit([new(Bucket, "key"u8.ToArray(), secret.Bytes.ToArray())]);
        return secret;
    }

    private void EnsureServers(NetworkNamespace inside, HashSet<byte> resolvers)
    {
        lock (_servers)
        {
            StopServers(resolver => !resolvers.Contains(resolver) || _servers[resolver].Error is not null);
            foreach (byte resolver in resolvers.Except(_servers.Keys).ToArray())
            {
                _servers[resolver] = servers.StartForClients(inside, new(ClientGateway.ResolverAddress(resolver), HostNameServers.Port), _tables[resolver]);
            }
        }
    }

    private void StopServers(Func<byte, bool> isOver)
    {
        lock (_servers)
        {
            foreach (byte resolver in _servers.Keys.Where(isOver).ToArray())
            {
                _servers[resolver].Dispose();
                _servers.Remove(resolver);
            }
        }
    }
}
