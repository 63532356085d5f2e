using System.Text.Json.Serialization.Metadata;
using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;
using MeshNet.Linux.OverlayRules;
using MeshNet.Linux.Tests.Overlay;
using MeshNet.Node.Tests.Driver;

namespace MeshNet.Node.Tests.Trace;

/// <summary>Two hosts on a real kernel with a container each, and no daemon that would mend what a test breaks.</summary>
internal sealed class TraceWorld : IDisposable
{
    private const ushort Port = 7948;

    private readonly TwoHosts _lab = new();
    private readonly ImmutableArray<Sandbox> _containers;
    private readonly ImmutableArray<UnderlayTable> _guards;

    public TraceWorld()
    {
        _lab.Attach();
        _containers = [.. _lab.Containers.Select(container => new Sandbox(container))];
        _guards = [.. Enumerable.Range(0, 2).Select(side => new UnderlayTable(_lab.Overlays[side], Port, $"{_lab.HiddenDirectory(side)}-table"))];
        Guard(0, _lab.Vtep(1));
        Guard(1, _lab.Vtep(0));
    }

    /// <summary>Lets only these hosts send to a host's VXLAN port.</summary>
    public void Guard(int side, params IPAddress[] members) => _guards[side].Ensure(_lab.Vtep(side), members, keepsUnknown: false);

    /// <summary>A shell command on a host.</summary>
    public void OnHost(int side, string command) => _lab.Hosts[side].Execute("sh", "-ec", command);

    /// <summary>A shell command in the hidden namespace of the network on a host.</summary>
    public void InOverlay(int side, string command) => _lab.ExecuteHidden(side, "sh", "-ec", command);

    /// <summary>A shell command in the container of a host.</summary>
    public void InContainer(int side, string command) => _containers[side].Inside.Execute("sh", "-ec", command);

    public void StopContainer(int side) => _containers[side].End();

    /// <summary>What a daemon does when it is started again.</summary>
    public void RestartDaemon(int side)
    {
        Assert.Empty(_lab.Networks[side].Apply(_lab.Plan(side) with { Locals = [TwoHosts.Local(side)] }).Faults);
        Guard(side, _lab.Vtep(1 - side));
    }

    public async Task<ImmutableArray<TraceStep>> TraceAsync()
    {
        TraceHalf[] halves = await TraceHost.ReadAsync(End(0), End(1));
        return TraceCheck.Evaluate(new("host1", halves[0]), new("host2", halves[1]));
    }

    /// <summary>From the first container to a virtual IP whose backend is the second.</summary>
    public async Task<TraceReport> TraceAsync(string virtualIp)
    {
        (TraceEnd client, TraceEnd backend) = (new("1", "web", "host1", IsHere: true), new("2", "redis", "host2", IsHere: false));
        TraceHalf[] halves = await TraceHost.ReadAsync(End(0), End(1));
        return await TraceRun.FollowAsync(new("demo", client, backend, new(virtualIp, [backend])), new Halves(halves));
    }

    public void Dispose()
    {
        foreach (Sandbox container in _containers)
        {
            container.Dispose();
        }

        _lab.Dispose();
    }

    private TraceHost.End End(int side) => new(_lab.Overlays[side], Path(side), _containers[side].IsRunning ? _containers[side].ProcessId : 0);

    private TracePath Path(int side)
    {
        OverlayPlan plan = TwoHosts.Empty with { Vtep = _lab.Vtep(side), Ipv6 = null };
        return new($"host{side + 1}", plan, new string('c', 64), TwoHosts.Local(side), TwoHosts.Local(1 - side), new NodeId((UInt128)(2 - side)))
        {
            OwnTraceEndpoint = Endpoint(side),
            PeerTraceEndpoint = Endpoint(1 - side),
            PeerVtep = _lab.Vtep(1 - side),
        };
    }

    private TraceStation Endpoint(int side)
    {
        OverlayLink link = TwoHosts.Local(side);
        string name = side == 0 ? "web" : "redis";
        return new(name, $"host{side + 1}", _lab.Vtep(side).ToString(), Ipv4.ToText(link.Address), link.Mac.ToString(), [name], "");
    }

    private sealed class Halves(TraceHalf[] halves) : ITraceHosts
    {
        public Task<(T? Answer, string Error)> AskAsync<T>(TraceEnd at, string route, JsonTypeInfo<T> type)
            where T : class => Task.FromResult((halves[at.IsHere ? 0 : 1] as T, ""));
    }
}
