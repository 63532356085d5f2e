namespace MeshNet.Protocol.Paths;

/// <summary>Pings paths when doctor or trace asks. The far kernel answers, so the result also tells about a host whose daemon is down.</summary>
internal sealed class PingProbes(ProbeContext context, int peersMax)
{
    /// <summary>Two runs of doctor at once, each with two pings for every host.</summary>
    private const int TestsPerPeerMax = 4;

    private readonly SortedDictionary<ulong, Run> _runs = [];

    public void Begin(ulong request, PingPath test)
    {
        if (_runs.Count >= TestsPerPeerMax * peersMax)
        {
            Reply(request, new Refused("too many paths are being pinged: try again in a moment", RefusalCode.Unavailable));
            return;
        }

        int top = Math.Min(test.Bytes, MtuSearch.BytesMax);
        MtuSearch? search = test.Purpose == ProbePurpose.Mtu ? new(top, known: top) : null;
        IEnumerable<MtuRound> rounds = search?.Rounds() ?? [new([test.Bytes])];
        SendRound(request, _runs[request] = new(test, search, rounds.GetEnumerator()));
    }

    public void Take(PingsEnded ended)
    {
        if (_runs.GetValueOrDefault(ended.Request) is not { } run)
        {
            return;
        }

        if (ended.Error is { } error)
        {
            Reply(ended.Request, new Refused(error, RefusalCode.StepFailed));
        }
        else if (run.Search is null)
        {
            Reply(ended.Request, new Pinged(ended.Answered.IsEmpty ? null : run.Test.Bytes));
        }
        else
        {
            run.Rounds.Current.Answered.AddRange(ended.Answered);
            SendRound(ended.Request, run);
        }
    }

    public void Abort(Refused refusal) => _runs.Keys.ToList().ForEach(request => Reply(request, refusal));

    private void SendRound(ulong request, Run run)
    {
        if (run.Rounds.MoveNext())
        {
            ImmutableArray<PathProbe> probes = [.. run.Rounds.Current.Sizes.Select(size => new PathProbe(request, run.Test.Target, run.Test.Purpose, size))];
            context.AddForTest(new PathEffect.Ping(request, probes, run.Test.Timeout));
        }
        else
        {
            Reply(request, new Pinged(run.Search!.Result == MtuSearch.BytesMax ? run.Test.Bytes : run.Search.Result));
        }
    }

    private void Reply(ulong request, object reply)
    {
        _runs.Remove(request);
        context.AddForTest(new PathEffect.Reply(request, reply));
    }

    /// <param name="Search">Null for a single ping.</param>
    private sealed record Run(PingPath Test, MtuSearch? Search, IEnumerator<MtuRound> Rounds);
}

/// <summary>To the transport: a test for doctor or trace.</summary>
public closed record PathTest;

/// <summary>Pings a path once, or searches its MTU with pings. Reply: <see cref="Pinged"/> or a refusal.</summary>
/// <param name="Bytes">The size that should fit, including the IP header.</param>
/// <param name="Timeout">Of each round.</param>
public sealed record PingPath(ProbeTarget Target, ProbePurpose Purpose, int Bytes, TimeSpan Timeout) : PathTest
{
    private static readonly TimeSpan RoundTimeout = TimeSpan.FromMilliseconds(400);

    /// <summary>Searches the MTU of the underlay, up to the size that should fit.</summary>
    /// <param name="source">Null for the address that the routes choose.</param>
    public static PingPath Underlay(NodeId peer, IPAddress to, IPAddress? source, int bytes) =>
        new(new(peer, ProbePath.Underlay, to) { Source = source }, ProbePurpose.Mtu, bytes, RoundTimeout);

    /// <summary>One small ping inside WireGuard. The first waits for the handshake, which is retried after five seconds.</summary>
    public static PingPath InTunnel(NodeId peer, IPAddress to, TimeSpan timeout) => new(new(peer, ProbePath.WireGuard, to), ProbePurpose.Liveness, Bytes: 0, timeout);
}

/// <param name="Bytes">The size that should fit, or the largest that does; null if the host answered nothing, or too little to tell.</param>
public sealed record Pinged(int? Bytes);
