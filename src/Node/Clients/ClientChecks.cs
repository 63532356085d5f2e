using MeshNet.Linux.Clients;
using MeshNet.Linux.WireGuard;
using MeshNet.Node.Contracts;
using MeshNet.Node.Doctor;
using MeshNet.Node.Firewall;
using MeshNet.Node.Trace;

namespace MeshNet.Node.Clients;

/// <summary>What <c>meshnet doctor</c> and <c>meshnet trace</c> say of WireGuard clients.</summary>
internal static class ClientChecks
{
    public static TraceClient Read(ClientGateway gateway, WireGuardKey key, int port) =>
        gateway.ReadPeers().FirstOrDefault(peer => peer.Key.Equals(key)) is { } peer
            ? new(IsConfigured: true, port, peer.HasSession(DateTimeOffset.UtcNow), peer.Endpoint?.ToString() ?? "")
            : new(IsConfigured: false, port, IsConnected: false, "");

    /// <summary>The port answers only to a client's key, so only a client's handshake shows that it is open.</summary>
    /// <param name="peers">Those of the clients' WireGuard device.</param>
    public static Diagnosis Port(ImmutableArray<WireGuardPeer> peers, int port, InputFilter input)
    {
        int connected = peers.Count(peer => peer.HasSession(DateTimeOffset.UtcNow));
        string command = input.Allow(null, new InboundTraffic("udp", port));
        return connected > 0 ? Diagnosis.Of("clients", $"{connected} of {peers.Length} clients are connected through UDP {port}")
            : input.Cause is { } cause ? Diagnosis.Of("clients", "", FirewallCheck.Lasting(DoctorProblems.ClientPortUntested.Raise("", (cause, port, command)), input))
            : Diagnosis.Of("clients", $"UDP {port} is not tested, because no client is connected");
    }

    /// <summary>The step between the device and its host.</summary>
    public static TraceStep Tunnel(TraceHalf half, TraceClient client)
    {
        string name = half.Own.Name;
        Problem? fault = !client.IsConfigured ? TraceProblems.ClientNotConfigured.Raise(name, name)
            : !client.IsConnected ? TraceProblems.ClientNotConnected.Raise(name, (client: name, port: client.Port))
            : EndpointCheck.Port(half);
        return TraceStep.Of(half.Node, name, $"WireGuard client {half.Own.Address}, connected from {client.Endpoint}", fault);
    }

    /// <summary>No ping can be sent from the device, so the container's pings test both directions, and the policy is read from the replica.</summary>
    public static IEnumerable<TraceStep> Policy(TraceHalf? from, TraceHalf? to) => from?.Client is not null && (to?.Own ?? from.Peer).RefusesPings
        ? [TraceStep.Of(from.Node, $"policy of {from.Peer.Name}", "", TraceProblems.PingsDenied.Raise(from.Peer.Name, (peer: from.Peer.Name, container: from.Own.Name)))]
        : [];
}
