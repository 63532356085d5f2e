using MeshNet.Contracts;
using MeshNet.Diagnostics.Firewall;
using MeshNet.Linux.FirewallProbes;

namespace MeshNet.Diagnostics.Doctor;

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
        string egress = passed.Length > 0 ? $"packets from {string.Join(" and ", passed)} pass forwarding and NAT"
            : "egress is not tested, because no container's packet left the host";
        string inbound = isOutboundOnly ? "other sites need no inbound port here"
            : tested.Length + tunnels.Length == 0 ? "the ports are not tested, because no other host answers"
            : "the inbound ports have their result in the line 'paths'";
        IEnumerable<Problem> closed = isOutboundOnly ? [] : Input(input, peers.FirstOrDefault()?.Address.Address, tested, tunnels, ports);
        Problem[] problems = [.. state.Problems().SelectMany(problem => Of(problem, state, input)), .. closed];
        bool isIncomplete = passed.Length == 0 || (!isOutboundOnly && tested.Length + tunnels.Length == 0);
        return Diagnosis.Of("firewall", $"{egress}; {inbound}", problems) with { IsIncomplete = isIncomplete };
    }

    /// <summary>For a remedy that allows traffic. No program stores a rule of iptables or nft, and a shell comment says so.</summary>
    public static Problem Lasting(Problem problem, InputFilter input) =>
        input.Rules.Program.Length > 0 ? problem : problem with { Advice = $"{problem.Remedy} # lasts until a reboot: add it to your saved rules too" };

    private static IEnumerable<Problem> Of(Problem problem, FirewallState state, InputFilter input) => problem.Type != FirewallProblems.IngressBlocked
        ? [problem]
        : from port in state.BlockedIngress
          where FirewallState.PlaceOf(port) == problem.Subject
          let blocked = FirewallState.Blocked([port])
          select Lasting(blocked with { Type = blocked.Type with { Remedy = Remedy.Fix("{command}") }, Remedy = input.Allow(null, port) }, input);

    /// <summary>A port is closed here only if no host's packet arrives. The check of the paths reports each single loss.</summary>
    private static IEnumerable<Problem> Input(InputFilter input, IPAddress? source, PathRow[] tested, PathSummary[] tunnels, Ports ports)
    {
        if (input.Cause is not { } cause)
        {
            return [];
        }

        if (tested.Length + tunnels.Length == 0)
        {
            InboundTraffic[] all = [new("tcp", ports.Gossip), new("udp", ports.Gossip), new("udp", ports.Vxlan), new("udp", ports.Tunnel)];
            return [Lasting(DoctorProblems.PortsUntested.Raise("", (cause, ports, command: input.Allow(source, all))), input)];
        }

        // The gossip of a live host behind NAT has arrived, and WireGuard has unless all its paths are relayed or missing.
        (int Port, bool Arrives)[] udp =
        [
            (ports.Gossip, tunnels.Length > 0 || tested.Any(path => path.DatagramIn)),
            (ports.Vxlan, tested.Length == 0 || tested.Any(path => path.VxlanIn)),
            (ports.Tunnel, tunnels.Length == 0 || tunnels.Any(path => path.Kind is not (PathSummary.None or PathSummary.Relayed))),
        ];
        return udp.Where(one => !one.Arrives).Select(one =>
            Lasting(DoctorProblems.PortClosed.Raise("", (cause, port: one.Port, command: input.Allow(source, new InboundTraffic("udp", one.Port)))), input));
    }
}
