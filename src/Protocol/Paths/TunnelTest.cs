namespace MeshNet.Protocol.Paths;

/// <summary>What the pairs in clear have published on the tunnels that they test.</summary>
public static class TunnelTest
{
    /// <summary>A sentence for each tested pair whose tunnel has not answered. One end's word is enough, because a ping and its answer take both directions.</summary>
    public static IEnumerable<string> Failures(MeshView view)
    {
        HostPaths paths = new(view);
        return
            from one in view.Nodes.Keys
            from other in view.Nodes.Keys
            where one < other && paths.Privacy.IsTested(one, other) && !paths.RecordOf(one).Tunnels.ContainsKey(other) && !paths.RecordOf(other).Tunnels.ContainsKey(one)
            select Obstacle(view, one, other);
    }

    /// <summary>Why a pair's tunnel may not answer, with the remedy.</summary>
    public static string Obstacle(MeshView view, NodeId one, NodeId other)
    {
        return Lack(one) ?? Lack(other) ?? Unanswered();

        string Unanswered() =>
            $"the tunnel between {Name(one)} and {Name(other)} does not answer: allow {Port(one)}, and {Port(other)}";

        string Name(NodeId host) => view.Nodes[host].Name;

        string Port(NodeId host) => $"UDP port {view.Tunnels[host].Port} in to {Name(host)}";

        string? Lack(NodeId host) => view.Tunnels.GetValueOrDefault(host) switch
        {
            { Error.Length: > 0 } tunnel => $"{Name(host)} has no WireGuard, and says: {tunnel.Error}",
            { Key: not null } => null,
            _ => $"{Name(host)} has not set up its tunnel: see 'meshnet status' there",
        };
    }
}
