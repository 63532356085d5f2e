using MeshNet.Node.Contracts;
using MeshNet.Node.Firewall;

namespace MeshNet.Node.Doctor;

/// <summary>Checks the host's firewall by what became of packets, and says what no packet has tested.</summary>
public static class FirewallCheck
{
    /// <param name="peers">The probes of the paths to the other hosts.</param>
    /// <param name="isOutboundOnly">This host is behind NAT or a firewall, and needs no inbound port.</param>
    public static Diagnosis Evaluate(FirewallState state, InputFilter input, ImmutableArray<PeerProbe> peers, Ports ports, bool isOutboundOnly = false)
    {
        PathSummary[] tunnels = [.. peers.Where(peer => peer.Status == "alive").Select(peer => peer.Indirect).OfType<PathSummary>().Where(path => path.Tunnelled)];
        PathRow[] tested = [.. peers.Where(peer => peer.Indirect is null).Select(peer => peer.Paths).OfType<PathRow>().Where(path => path.Stream)];
        string[] passed = [.. state.Probes.Where(probe => probe.Outcome == EgressOutcome.Passed).Select(probe => probe.Name)];
        string egress = passed.Length > 0 ? $"packets from {string.Join(" and ", passed)} pass forwarding and NAT" : "egress not tested: no container's packet left the host";
        string inbound = isOutboundOnly ? "other sites need no inbound port here"
            : tested.Length + tunnels.Length == 0 ? "ports not tested: no other host answers"
            : "ports tested under paths";
        return new("firewall", $"{egress}; {inbound}", [.. state.Problems().Select(Of), .. isOutboundOnly ? [] : Input(input, tested, tunnels, ports)]);
    }

    private static Finding Of(Problem problem) =>
        Finding.Fix(problem.Message, problem.Remedy) with { Code = problem.Type.Code, IsHarmless = problem.Type.Severity == Severity.Notice };

    /// <summary>A port is closed here only if no host's packet arrives. The check of the paths reports each single loss.</summary>
    private static IEnumerable<Finding> Input(InputFilter input, PathRow[] tested, PathSummary[] tunnels, Ports ports)
    {
        if (input == InputFilter.Open)
        {
            return [];
        }

        string cause = input == InputFilter.Firewalld ? "firewalld is running" : "INPUT drops by default";
        if (tested.Length + tunnels.Length == 0)
        {
            string all = Open(input, ("udp", ports.Gossip), ("tcp", ports.Gossip), ("udp", ports.Vxlan));
            return [Finding.Fix($"{cause}, and no other host has tested whether {ports} are open", all) with { IsHarmless = true }];
        }

        // The gossip of a live host behind NAT has arrived, and WireGuard has unless all its paths are relayed or missing.
        (int Port, bool Arrives)[] udp =
        [
            (ports.Gossip, tunnels.Length > 0 || tested.Any(path => path.DatagramIn)),
            (ports.Vxlan, tested.Length == 0 || tested.Any(path => path.VxlanIn)),
            (ports.Tunnel, tunnels.Length == 0 || tunnels.Any(path => path.Kind is not (PathSummary.None or PathSummary.Relayed))),
        ];
        return udp.Where(one => !one.Arrives).Select(one => Finding.Fix($"{cause}, and UDP {one.Port} arrives from no other host", Open(input, ("udp", one.Port))));
    }

    private static string Open(InputFilter input, params (string Protocol, int Port)[] ports) => input == InputFilter.Firewalld
        ? $"firewall-cmd --permanent {string.Join(' ', ports.Select(one => $"--add-port={one.Port}/{one.Protocol}"))} && firewall-cmd --reload"
        : string.Join("; ", ports.Select(one => $"iptables -I INPUT -p {one.Protocol} --dport {one.Port} -j ACCEPT"));
}

/// <summary>What refuses incoming packets by default. It only selects the remedy for packets that were lost.</summary>
public enum InputFilter
{
    Open,
    Iptables,
    Firewalld,
}
