using System.Security.Cryptography;
using MeshNet.Actors.Paths;
using MeshNet.Linux.WireGuard;
using MeshNet.Messages;

namespace MeshNet.Features.Paths;

/// <summary>The WireGuard tunnels to other hosts, in the kernel or in a userspace implementation.</summary>
/// <param name="tunnel">Disposed by the caller.</param>
/// <param name="port">The device's UDP port.</param>
/// <param name="isTranslated">This host is behind NAT, where only outgoing packets keep a mapping open, so keepalives are needed.</param>
public sealed class TunnelKernel(TunnelEnd tunnel, ushort port, bool isTranslated) : ITunnelKernel
{
    private static readonly byte[] s_purpose = "meshnet tunnel 1"u8.ToArray();
    private static readonly byte[] s_innerPurpose = "meshnet inner tunnel 1"u8.ToArray();

    public ushort Port { get; } = port;

    public WireGuardKey? Key { get; private set; }

    public string? FindError()
    {
        try
        {
            return tunnel.FindError();
        }
        catch (IOException)
        {
            // The next operation hits the same error and reports it as a fault.
            return null;
        }
    }

    public KernelResult Reconcile(TunnelPlan plan, bool rotatesKey) => Try(result =>
    {
        TunnelPeers peers = new(plan.Vtep, Port, plan.Mtu, [.. plan.Peers.Select(peer => Peer(peer, Shared(peer.Secret ?? plan.Secret, s_purpose)))])
        {
            KeepsUnknown = plan.KeepsUnknown,
            RotatesKey = rotatesKey,
            Addresses = plan.Own,
            Relays = plan.Relays,
            Narrow = plan.Narrow,
            Inner = plan.Inner,
            InnerShared = plan.Peers.DistinctBy(peer => peer.Key)
                .ToDictionary(peer => peer.Key, peer => Shared(peer.Secret ?? plan.Secret, s_innerPurpose)),
        };
        Key = tunnel.Ensure(peers, result);
    });

    public KernelResult Remove() => Try(result =>
    {
        result.Edited(tunnel.Delete() ? "removed the tunnel" : null);
        Key = null;
    });

    private WireGuardPeer Peer(TunnelPeer peer, WireGuardSecret shared) => new(peer.Key)
    {
        Shared = shared,
        Endpoint = peer.Endpoint,
        Dial = peer.Dial,
        Allowed = [.. peer.Allowed.Select(TunnelEnd.Whole)],
        Keepalive = isTranslated || peer.Endpoint is null ? WireGuardPeer.NatKeepalive : TimeSpan.Zero,
    };

    /// <summary>
    /// Derives the preshared key, so that a host without the secret cannot connect even with a known public key.
    /// </summary>
    private static WireGuardSecret Shared(ClusterSecret secret, byte[] purpose) =>
        new(HKDF.DeriveKey(HashAlgorithmName.SHA256, secret.Bytes.ToArray(), WireGuardKey.Length, salt: [], info: purpose));

    private static KernelResult Try(Action<KernelResult> operation)
    {
        KernelResult result = new();
        result.Try(KernelObject.Link, TunnelEnd.Device, () => operation(result));
        return result;
    }
}
