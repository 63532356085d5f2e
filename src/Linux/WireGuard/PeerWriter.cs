using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.WireGuard;

/// <summary>The only writer of one WireGuard device's key, port and peers.</summary>
/// <param name="followsRoaming">Keep an endpoint that WireGuard has learned from a peer's packets.</param>
internal sealed class PeerWriter(IWireGuard wireGuard, string device, bool followsRoaming)
{
    private const int AttemptsMax = 3;

    /// <summary>The peers of the last plan.</summary>
    private Dictionary<WireGuardKey, WireGuardPeer> _planned = [];

    /// <param name="plan">Without a private key, the device keeps its own, or gets one if it has none.</param>
    /// <returns>The device's private key.</returns>
    /// <exception cref="IOException">The device refused.</exception>
    public WireGuardSecret Ensure(NetworkNamespace inside, WireGuardDevice plan, bool keepsUnknown, TimeProvider clock, KernelResult result)
    {
        WireGuardDevice actual = wireGuard.Read(inside, device);
        HashSet<WireGuardKey> dialled = [.. plan.Peers.Where(peer => peer.Dial is not null && peer.Dial != _planned.GetValueOrDefault(peer.Key)?.Dial).Select(peer => peer.Key)];

        // WireGuard tries one handshake in five seconds for each peer, even one that had nowhere to go. A new peer has tried none.
        if (actual.Peers.Where(peer => dialled.Contains(peer.Key) && !peer.HasSession(clock.GetUtcNow())).Select(peer => peer.Key).ToImmutableArray() is [_, ..] renewed)
        {
            wireGuard.Apply(inside, device, new(null, null, [], renewed));
            actual = wireGuard.Read(inside, device);
        }

        WireGuardDevice wanted = new(
            plan.Private ?? actual.Private ?? PrivateKeys.Make(),
            plan.Port,
            [.. plan.Peers.Select(peer => dialled.Contains(peer.Key) ? peer with { Endpoint = peer.Dial!.Endpoint } : peer)]);
        HashSet<WireGuardKey> moved = [.. dialled, .. plan.Peers.Where(peer => !followsRoaming || HasMoved(peer)).Select(peer => peer.Key)];
        for (int attempt = 1; actual.To(wanted, keepsUnknown, clock.GetUtcNow(), attempt == 1 ? moved : null) is { IsEmpty: false } change; attempt++)
        {
            // A change is not atomic, and a half-configured peer would black-hole traffic, so verify it. A peer may also roam meanwhile.
            if (attempt > AttemptsMax)
            {
                throw new IOException($"{device} did not apply a change after {AttemptsMax} attempts: {change}");
            }

            wireGuard.Apply(inside, device, change);
            if (!change.OnlyAdjustsKeepalives(actual))
            {
                result.Edited($"gave {device} {change}");
            }

            actual = wireGuard.Read(inside, device);
        }

        _planned = plan.Peers.DistinctBy(peer => peer.Key).ToDictionary(peer => peer.Key);
        return wanted.Private!;
    }

    private bool HasMoved(WireGuardPeer peer) => _planned.TryGetValue(peer.Key, out WireGuardPeer? last) && !Equals(last.Endpoint, peer.Endpoint);
}
