using MeshNet.Actors.Membership;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Paths;

/// <summary>Reads what <see cref="PathProber"/> needs of the tunnel, and executes the effects that it schedules by itself. Its calls may block.</summary>
internal sealed class RoutineProbes(PathsSetup setup, ILoggingAdapter log, ITimeProvider clock) : IDisposable
{
    private readonly ProbeSender _sender = new(setup.Probes, setup.Transport, log, LogLevel.InfoLevel);
    private IDisposable? _watch;

    /// <summary>Why the last MTU probe inside the tunnel could not be sent; null if it was.</summary>
    public string? MtuError { get; private set; }

    /// <summary>Why the last read of the device's peers failed; null if it succeeded.</summary>
    public string? ReadError { get; private set; }

    public TunnelReading Read(MeshView view, bool needsTraffic)
    {
        TunnelReading reading = new(view, Peers: null);
        ReadError = null;
        if (new HostPaths(view).NeedsTunnel)
        {
            ReadError = _sender.Try(() => reading = reading with { Peers = setup.Kernel.ReadPeers() });
        }

        if (needsTraffic && reading.Peers is not null)
        {
            _sender.Try(() => reading = reading with { Traffic = setup.Kernel.ReadTraffic() });
        }

        return reading;
    }

    /// <param name="members">The targets of the probes over gossip.</param>
    public void Execute(IEnumerable<PathEffect> effects, MembershipView? members)
    {
        foreach (PathEffect effect in effects)
        {
            switch (effect)
            {
                case PathEffect.OpenMapping open:
                    _sender.Try(() => setup.Kernel.OpenMapping(open.Endpoint, open.Hops));
                    break;
                case PathProbe { Target.Path: ProbePath.Tunnel or ProbePath.Relay or ProbePath.Inner } probe:
                    _watch ??= setup.Kernel.Watch(Answered);
                    string? error = _sender.Try(() => setup.Kernel.Ping(probe));
                    MtuError = probe is { Purpose: ProbePurpose.Mtu, Target.Path: ProbePath.Tunnel } ? error : MtuError;
                    break;
                case PathProbe { Target.Path: ProbePath.Gossip } probe:
                    if (members?.Members.GetValueOrDefault(probe.Target.Peer) is { } member)
                    {
                        setup.Membership.Tell(new ProbePathMtu(member, probe.Bytes, () => Answered((uint)probe.Id)));
                    }

                    break;
                default:
                    _sender.Execute(effect);
                    break;
            }
        }
    }

    /// <summary>Closes all sockets. It can be used again afterwards.</summary>
    public void Dispose()
    {
        _watch?.Dispose();
        _watch = null;
        _sender.Dispose();
    }

    /// <summary>Called from any thread.</summary>
    private void Answered(uint id) => setup.Transport.Tell(new ProbeAnswered(id, clock.MonotonicClock), ActorRefs.NoSender);
}
