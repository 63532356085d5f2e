using MeshNet.Actors;
using MeshNet.Contracts;
using MeshNet.Diagnostics.Doctor;
using MeshNet.Diagnostics.Firewall;
using MeshNet.Linux.Clients;

namespace MeshNet.Features.Clients;

/// <summary>What <c>meshnet doctor</c> and <c>meshnet trace</c> say of WireGuard clients.</summary>
public static class ClientChecks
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
            : new("clients", $"UDP {port} is not tested, because no client is connected", []) { IsIncomplete = true };
    }

    public static Diagnosis? Examine(ExaminedHost host)
    {
        if (!host.Mesh.Endpoints.Any(endpoint => endpoint.IsClient && endpoint.Node == host.Mesh.Name))
        {
            return null;
        }

        try
        {
            return Port(host.Overlays.Clients.ReadPeers(), host.Settings.Tunnel.ClientPort, host.Input);
        }
        catch (IOException refusal)
        {
            Problem error = ReconcilerProblems.KernelError.Raise("", ("WireGuard clients", refusal.Message));
            return Diagnosis.Of("clients", "", error);
        }
    }
}
