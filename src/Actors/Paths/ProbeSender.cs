using MeshNet.Actors.Membership;
using MeshNet.Actors.Transport;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Paths;

/// <summary>Executes the effects of <see cref="PathProber"/>. A step that fails ends its probe without a result: the kernel's state has its own problems.</summary>
/// <param name="answered">Called from any thread with the id of each answered probe.</param>
internal sealed class ProbeSender(PathsSetup setup, ILoggingAdapter log, Action<uint> answered) : IDisposable
{
    private readonly SortedDictionary<(NodeId Peer, ProbePath Path), IProbeListener> _listeners = [];
    private IDisposable? _watch;
    private string _lastError = "";

    /// <summary>Why the last MTU probe inside the tunnel could not be sent; null if it was.</summary>
    public string? MtuError { get; private set; }

    public bool HasArrived(NodeId peer, ProbePath path) => _listeners.GetValueOrDefault((peer, path))?.HasArrived == true;

    /// <param name="members">The targets of the probes over gossip.</param>
    public void Execute(IEnumerable<PathEffect> effects, MembershipView? members)
    {
        foreach (PathEffect effect in effects)
        {
            string? error = Try(() => Execute(effect, members));
            MtuError = effect is PathProbe { Purpose: ProbePurpose.Mtu, Target.Path: ProbePath.Tunnel } ? error : MtuError;
            if (error is null && effect.Then is var (peer, message))
            {
                setup.Transport.Tell(new SendTo(peer, message));
            }
        }
    }

    /// <returns>The error, which is also logged; null if there was none.</returns>
    public string? Try(Action step)
    {
        try
        {
            step();
            return null;
        }
        catch (IOException failure)
        {
            log.Log(failure.Message == _lastError ? LogLevel.DebugLevel : LogLevel.InfoLevel, cause: null, "a path cannot be probed: {0}", failure.Message);
            return _lastError = failure.Message;
        }
    }

    public void Dispose()
    {
        _watch?.Dispose();
        _listeners.Values.ToList().ForEach(listener => listener.Dispose());
    }

    private void Execute(PathEffect effect, MembershipView? members)
    {
        switch (effect)
        {
            case PathEffect.OpenMapping open:
                setup.Probes.OpenMapping(open.Endpoint, open.Hops);
                break;
            case PathEffect.Listen listen:
                _listeners.Add((listen.From.Peer, listen.From.Path), setup.Probes.Listen(listen.From, listen.ProbeId));
                break;
            case PathEffect.StopListening stop when _listeners.Remove((stop.Peer, stop.Path), out IProbeListener? listener):
                listener.Dispose();
                break;
            case PathProbe { Target.Path: not ProbePath.Gossip } probe:
                _watch ??= setup.Probes.Watch(answered);
                setup.Probes.Send(probe);
                break;
            case PathProbe probe when members?.Members.GetValueOrDefault(probe.Target.Peer) is { } member:
                setup.Membership.Tell(new ProbePathMtu(member, probe.Bytes, () => answered((uint)probe.Id)));
                break;
        }
    }
}
