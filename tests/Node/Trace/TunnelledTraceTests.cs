using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;
using MeshNet.Linux.Tests.Overlay;
using MeshNet.Linux.Tests.WireGuard;
using MeshNet.Node.Tests.Driver;
using static MeshNet.Linux.Tests.WireGuard.ThreeHosts;

namespace MeshNet.Node.Tests.Trace;

/// <summary>A trace through a relay, on a real kernel.</summary>
public sealed class TunnelledTraceTests
{
    [WireGuardTheory]
    [ClassData(typeof(Backends))]
    public async Task A_trace_works_at_the_tunnels_mtu_and_blames_the_tunnel_once_the_relay_declines(string backend)
    {
        using ThreeHosts lab = new(backend);
        using Sandbox web = new(lab.Containers[A]), redis = new(lab.Containers[B]);

        TraceAnswer[] answers = await AskAsync(lab, web, redis);
        Assert.All(TraceCheck.Evaluate(answers[0], answers[1]), step => Assert.Null(step.Fault));
        Assert.All(answers, answer => Assert.Equal((1370, true), (answer.Half!.Probe!.Full.PacketBytes, answer.Half.Underlay!.Tunnel!.Answers)));
        Assert.All(answers, answer => Assert.Null(answer.Half!.Underlay!.Heard));

        lab.Connect(R, lab.Tunnel(R) with { Relays = false });

        answers = await AskAsync(lab, web, redis);
        Assert.Equal("host1 does not answer host0 inside WireGuard", TraceCheck.Evaluate(answers[0], answers[1]).First(step => step.Fault is not null).Fault!.What);
    }

    private static async Task<TraceAnswer[]> AskAsync(ThreeHosts lab, Sandbox web, Sandbox redis) =>
        [.. (await TraceHost.ReadAsync(End(lab, A, web), End(lab, B, redis))).Select(half => new TraceAnswer(half.Node, half))];

    private static TraceHost.End End(ThreeHosts lab, int host, Sandbox container)
    {
        int far = 1 - host;
        TracePath path = new($"host{host}", lab.Plan(host), new string('c', 64), TwoHosts.Local(host), TwoHosts.Local(far), new NodeId((UInt128)far))
        {
            OwnTraceEndpoint = Endpoint(host),
            PeerTraceEndpoint = Endpoint(far),
            PeerVtep = AddressesOf(far).Destination,
            TunnelMtu = lab.Tunnel(host).Mtu,
        };
        return new(lab.Overlays[host], path, container.ProcessId);

        TraceStation Endpoint(int of) =>
            new($"container{of}", $"host{of}", lab.Vtep(of).ToString(), Ipv4.ToText(TwoHosts.Local(of).Address), TwoHosts.Local(of).Mac.ToString(), [], "");
    }
}
