using MeshNet.Simulation.Adapters;

namespace MeshNet.Simulation.Checks;

/// <summary>Containers that send packets to each other, along what their hosts' kernels hold.</summary>
internal sealed class Flows
{
    private const int VxlanPort = 7948;

    private readonly World _world;
    private readonly List<Flow> _flows;

    /// <param name="containers">On one network, each on another host.</param>
    public Flows(World world, IEnumerable<Container> containers)
    {
        _world = world;
        (Host Host, LiveContainer Live)[] ends =
            [.. containers.Select(container => world.Live.Containers[container.Endpoint]).Select(live => (world.Hosts.First(host => host.Name == live.Host), live))];
        _flows = [.. ends.SelectMany(from => ends.Where(to => to != from), (from, to) => new Flow(from.Host, to.Host, to.Live) { ArrivedAt = world.Now })];
    }

    /// <summary>The longest time for which a container heard nothing of another.</summary>
    public (TimeSpan Time, string Pair) LongestGap =>
        _flows.Select(flow => (Time: flow.GapUntil(_world.Now), Pair: flow.ToString())).MaxBy(gap => gap.Time);

    /// <summary>Each sends one packet to each other at every step.</summary>
    public void Run(int milliseconds, int step)
    {
        for (int passed = 0; passed < milliseconds; passed += step)
        {
            _flows.ForEach(Send);
            _world.Pass(TimeSpan.FromMilliseconds(step));
        }
    }

    /// <param name="when">Ends the sentence of the violation.</param>
    public void RequireNoLoss(string rule, string when)
    {
        if (FindLoss() is { } loss)
        {
            throw new Violation(rule, $"{loss} {when}");
        }
    }

    public string? FindLoss() => _flows.Find(flow => flow.Arrived != flow.Sent) is { } flow
        ? $"{flow.Sent - flow.Arrived} of {flow.Sent} packets {flow} were lost"
        : null;

    private void Send(Flow flow)
    {
        flow.Sent++;
        if (flow.From.Kernel.Overlays.GetValueOrDefault(flow.Target.Network) is not { } overlay || overlay.Entries.GetValueOrDefault(flow.Target.Link.Address) is not { } entry)
        {
            return;
        }

        if (overlay.TunnelSource is { } source && TunnelAddresses.Destinations.Contains(entry.Vtep))
        {
            flow.From.Network.Tunnel.Route(new(source, entry.Vtep) { Arrive = receiver => Arrive(flow, receiver, far => far.TunnelSource is not null) });
            return;
        }

        _world.Underlay.Carry(flow.From.Network, VxlanPort, new(entry.Vtep, VxlanPort), TunnelPacket.BytesMin, (receiver, from) =>
            Arrive(flow, receiver, _ => flow.To.Kernel.LetIn?.Members.Contains(overlay.Source.Equals(IPAddress.Any) ? from.Address : overlay.Source) != false));
    }

    private void Arrive(Flow flow, HostNetwork receiver, Func<Overlay, bool> accepts)
    {
        if (receiver == flow.To.Network && flow.Target.IsConnected && accepts(flow.To.Kernel.Overlays[flow.Target.Network]))
        {
            (flow.Gap, flow.ArrivedAt) = (flow.GapUntil(_world.Now), _world.Now);
            flow.Arrived++;
        }
    }

    private sealed record Flow(Host From, Host To, LiveContainer Target)
    {
        public int Sent { get; set; }

        public int Arrived { get; set; }

        public TimeSpan ArrivedAt { get; set; }

        public TimeSpan Gap { get; set; }

        public TimeSpan GapUntil(TimeSpan now) => now - ArrivedAt > Gap ? now - ArrivedAt : Gap;

        public override string ToString() => $"from {From.Name} to {To.Name}";
    }
}
