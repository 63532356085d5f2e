using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Trace;

/// <summary>The steps of a trace whose end is a WireGuard client instead of a container.</summary>
internal static class ClientSteps
{
    /// <summary>The step between the device and its host.</summary>
    public static TraceStep Tunnel(TraceHalf half, TraceClient client)
    {
        string name = half.Own.Name;
        string port = client.EdgePorts.IsEmpty
            ? $"{client.Port}"
            : $"{string.Join(" or ", client.EdgePorts)} (without an edge: {client.Port})";
        ProblemType<(string client, string port)> notConnected =
            client.Endpoint.Length == 0 ? TraceProblems.ClientNeverConnected : TraceProblems.ClientNotConnected;
        Problem? fault = !client.IsConfigured ? TraceProblems.ClientNotConfigured.Raise(name, name)
            : !client.IsConnected ? notConnected.Raise(name, (client: name, port))
            : EndpointCheck.Port(half);

        // NAT on the link to an edge hides the device's own address.
        bool usesEdge = AddressText.EndPoint(client.Endpoint) is { } at && ReservedRange.EdgeLinks.Contains(at.Address);
        string origin = usesEdge ? "through an edge" : $"from {client.Endpoint}";
        return TraceStep.Of(half.Node, name, $"WireGuard client {half.Own.Address}, connected {origin}", fault);
    }

    /// <summary>No ping can be sent from the device, so the container's pings test both directions, and the policy is read from the replica.</summary>
    public static IEnumerable<TraceStep> Policy(TraceHalf? from, TraceHalf? to)
    {
        if (from?.Client is null || !(to?.Own ?? from.Peer).RefusesPings)
        {
            return [];
        }

        (string client, string peer) = (from.Own.Name, from.Peer.Name);
        if (from.Peer.ClientLimit is { } limit)
        {
            Problem limited = TraceProblems.ClientLimited.Raise(client, (client, limit, peer));
            return [TraceStep.Of(from.Node, $"limit of {client}", "", limited)];
        }

        Problem denied = TraceProblems.PingsDenied.Raise(peer, (peer, container: client));
        return [TraceStep.Of(from.Peer.Node, $"policy of {peer}", "", denied)];
    }
}
