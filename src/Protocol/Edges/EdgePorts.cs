namespace MeshNet.Protocol.Edges;

public enum EdgePortState
{
    Untested,

    /// <summary>A probe or a visitor has come through the server in the last minutes.</summary>
    Works,

    /// <summary>A probe was refused or lost.</summary>
    Closed,

    /// <summary>A probe was accepted, which no host does, so a program on the server has the port.</summary>
    Taken,
}

/// <summary>
/// Decides, tick by tick, which TCP ports of one edge to probe from outside, and what the results mean. A provider may
/// admit only some sources, and a home line may block a port, so visitors count for more than a failed probe.
/// </summary>
public sealed class EdgePorts
{
    /// <summary>Leaves time for the probe and for late ticks, so that a closed port shows within 4 minutes.</summary>
    public const int QuietTicks = 220;

    /// <summary>Longer than <see cref="QuietTicks"/>, so that a working port's state does not change.</summary>
    private const int ProofTicks = 360;

    /// <summary>Bounds the traffic of the retries that notice a failed port's return early.</summary>
    private const int TicksBetweenRetries = 15;
    private const int ProbesAtOnceMax = 64;

    /// <summary>In a summary: marks a port whose visitors have come while probes failed.</summary>
    private const char Hidden = '?';

    private readonly SortedDictionary<ushort, Port> _ports = [];
    private string[] _others = [];
    private long _ticks;
    private long _nextRetry;

    public bool IsTesting => _ports.Values.Any(port => port.IsRequested || port.IsProbing);

    /// <summary>For the other hosts, since only the server's active host sees what arrives.</summary>
    public string Summary => string.Join(' ', _ports.Values.SelectMany(Describe));

    /// <param name="own">This host's last <see cref="Summary"/>, which may be an earlier daemon's.</param>
    /// <param name="others">Those of the other live hosts.</param>
    public void Follow(IEnumerable<PortRange> ports, string own, IEnumerable<string> others)
    {
        PortRange[] tcp = [.. ports.Where(range => range.Protocol == "tcp")];
        _others = [.. others.SelectMany(summary => summary.Split(' '))];
        Array.ForEach([.. _ports.Keys.Where(first => !tcp.Contains(_ports[first].Range))], one => _ports.Remove(one));
        foreach (PortRange range in tcp.Where(range => !_ports.ContainsKey(range.First)))
        {
            _ports[range.First] = new(range) { RejectsProbes = own.Split(' ').Contains($"{range}{Hidden}") };
        }
    }

    public EdgePortState StateOf(PortRange range) => _ports.GetValueOrDefault(range.First) switch
    {
        { } port when port.Range == range => StateOf(port),
        _ => EdgePortState.Untested,
    };

    /// <summary>The server has changed or was away, so what is known may no longer hold.</summary>
    public void Reset()
    {
        foreach (Port port in _ports.Values.ToArray())
        {
            _ports[port.Range.First] = new(port.Range) { RejectsProbes = port.RejectsProbes };
        }
    }

    /// <summary>Has every port probed at the next tick, even if nothing is probed automatically.</summary>
    public void RequestTest()
    {
        foreach (Port port in _ports.Values)
        {
            port.IsRequested = true;
        }
    }

    /// <summary>A connection from outside has reached this host.</summary>
    public void Arrived(ushort number)
    {
        foreach (Port port in _ports.Values.Where(one => one.Range.Contains("tcp", number)))
        {
            port.ArrivedAt = _ticks;
            port.HasArrivedSinceProbe = true;
            port.Result = port.Result == EdgePortState.Works ? port.Result : EdgePortState.Untested;
        }
    }

    /// <returns>The ports to probe now; of a range, the first.</returns>
    public ImmutableArray<ushort> Tick(bool isAutomatic)
    {
        _ticks++;
        Port[] idle = [.. _ports.Values.Where(port => !port.IsProbing).OrderBy(port => port.ProbedAt)];
        Port[] due = [.. idle.Where(port => port.IsRequested || (isAutomatic && IsDue(port)))];
        if (due.Length == 0 && isAutomatic && _ticks >= _nextRetry)
        {
            due = [.. idle.Where(port => port.Result != EdgePortState.Works && !IsHidden(port)).Take(1)];
        }

        return [.. due.Take(ProbesAtOnceMax).Select(Begin)];
    }

    public void Probed(ushort number, EdgePortState result)
    {
        if (_ports.GetValueOrDefault(number) is not { IsProbing: true } port)
        {
            return;
        }

        // The visitors from before a port began to fail prove nothing.
        bool hasFailed = result is EdgePortState.Closed or EdgePortState.Taken;
        if (hasFailed && port.Result == EdgePortState.Works && !port.HasArrivedSinceProbe)
        {
            port.ArrivedAt = null;
            port.DoubtsOthersUntil = _ticks + ProofTicks;
        }

        port.IsProbing = false;
        port.Result = result;
        port.RejectsProbes = hasFailed && (port.RejectsProbes || port.ArrivedAt is not null);
    }

    private ushort Begin(Port port)
    {
        port.IsRequested = false;
        port.IsProbing = true;
        port.HasArrivedSinceProbe = false;
        port.ProbedAt = _ticks;
        _nextRetry = _ticks + TicksBetweenRetries;
        return port.Range.First;
    }

    private bool IsDue(Port port)
    {
        bool hasVisitors = _ticks - port.ArrivedAt < QuietTicks || _others.Contains($"{port.Range}");
        bool isProven = hasVisitors && port.Result == EdgePortState.Works && !IsHidden(port);
        return port.ProbedAt is null || (_ticks - port.ProbedAt >= QuietTicks && !isProven);
    }

    private bool IsHidden(Port port) => port.RejectsProbes || _others.Contains($"{port.Range}{Hidden}");

    private EdgePortState StateOf(Port port)
    {
        bool isProven = _ticks - port.ArrivedAt < ProofTicks;
        bool isProvenElsewhere = _others.Contains($"{port.Range}");
        if (isProvenElsewhere && _ticks >= port.DoubtsOthersUntil)
        {
            return EdgePortState.Works;
        }

        if (IsHidden(port))
        {
            return isProven || isProvenElsewhere ? EdgePortState.Works : EdgePortState.Untested;
        }

        EdgePortState probed = _ticks - port.ProbedAt < ProofTicks ? port.Result : EdgePortState.Untested;
        return probed == EdgePortState.Untested && (isProven || isProvenElsewhere) ? EdgePortState.Works : probed;
    }

    private IEnumerable<string> Describe(Port port)
    {
        if (_ticks - port.ArrivedAt < ProofTicks)
        {
            yield return $"{port.Range}";
        }

        if (port.RejectsProbes)
        {
            yield return $"{port.Range}{Hidden}";
        }
    }

    private sealed record Port(PortRange Range)
    {
        public long? ArrivedAt { get; set; }

        public long? ProbedAt { get; set; }

        /// <summary>That of the last probe. A visitor annuls a failure.</summary>
        public EdgePortState Result { get; set; }

        /// <summary>Until then, another host's visitors may be from before the port began to fail.</summary>
        public long DoubtsOthersUntil { get; set; }

        public bool IsRequested { get; set; }

        public bool IsProbing { get; set; }

        public bool HasArrivedSinceProbe { get; set; }

        /// <summary>Visitors have come while probes failed, so a failed probe says nothing about this port.</summary>
        public bool RejectsProbes { get; set; }
    }
}

/// <summary>What has come through a tunnel since the last look.</summary>
/// <param name="HasLooped">A ping to <see cref="EdgeAddresses.Loop"/> has come back.</param>
/// <param name="Ports">The TCP ports of new connections.</param>
public sealed record EdgeArrivals(bool HasLooped, ImmutableArray<ushort> Ports);
