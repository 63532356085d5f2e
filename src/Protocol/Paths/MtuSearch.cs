namespace MeshNet.Protocol.Paths;

/// <summary>
/// One search for a path's MTU, in rounds of probes (RFC 8899). A path may have a lower MTU than its end links, and without ICMP errors larger packets vanish. An
/// answer proves that a size fits; silence may also be loss or a rate limit, so it counts only beside answers to packets one byte smaller.
/// </summary>
/// <param name="link">The largest size to try.</param>
/// <param name="known">The result of the last search, which is tried before any other.</param>
public sealed class MtuSearch(int link, int known)
{
    /// <summary>The size that every path must carry: distinguishes an unresponsive host from a low path MTU.</summary>
    public const int BytesMin = 576;

    /// <summary>Below the limit of an IP packet, also with WireGuard's padding.</summary>
    public const int BytesMax = 65_528;

    /// <summary>One lost packet must not lower the path MTU.</summary>
    private const int Tries = 3;

    /// <summary>Sizes probed in parallel: three rounds find any MTU below 9,000 to within a byte or two.</summary>
    private const int SizesPerRound = 24;

    /// <summary>Bounds a search on a lossy path, which is repeated at that host's next turn.</summary>
    private const int RoundsMax = 8;

    /// <summary>Packets of the suspected path MTU in one round of confirmation.</summary>
    private const int ControlsPerRound = 12;

    /// <summary>How many of them must be answered while twice as many larger ones are not. Loss alone does that in fewer than 1 of 3^10 attempts.</summary>
    private const int ControlsMin = 10;

    /// <summary>After the last round: the MTU, or null if the host answered nothing, or too little to tell.</summary>
    public int? Result { get; private set; }

    /// <summary>Send a round's probes, and record their answers in it, before taking the next.</summary>
    public IEnumerable<MtuRound> Rounds()
    {
        MtuRound round;
        for (int attempt = 0; attempt < Tries; attempt++)
        {
            yield return round = new([link]);
            if (round.IsAnswered)
            {
                Result = link;
                yield break;
            }
        }

        if (known < link)
        {
            yield return round = new([known + 1, known]);
            if (round.Answered is [var only] && only == known)
            {
                Result = known;
                yield break;
            }
        }

        yield return round = new([BytesMin]);
        foreach (MtuRound next in round.IsAnswered ? Narrow() : [])
        {
            yield return next;
        }
    }

    /// <summary>Both bounds and sizes between them, the largest first: a rate limit then lets the most telling one through.</summary>
    private static ImmutableArray<int> Spread(int fits, int fails) =>
        [.. Enumerable.Range(0, SizesPerRound + 1).Select(step => fails - ((fails - fits) * step / SizesPerRound)).Distinct()];

    /// <summary>Each control follows one to three larger packets, so that neither a token bucket nor the loss of every nth packet favours the controls.</summary>
    private static ImmutableArray<int> Confirmation(int fits) =>
        [.. Enumerable.Range(0, ControlsPerRound).SelectMany(control => Enumerable.Repeat(fits + 1, 1 + (control % 3)).Append(fits))];

    private IEnumerable<MtuRound> Narrow()
    {
        (int fits, int fails, int controls) = (BytesMin, link, 0);
        for (int count = 0; count < RoundsMax && fits < link && controls < ControlsMin; count++)
        {
            bool confirms = fails == fits + 1;
            MtuRound round = new(confirms ? Confirmation(fits) : Spread(fits, fails));
            yield return round;
            if (!round.IsAnswered)
            {
                continue;
            }

            fits = round.Answered.Max();
            if (fits >= fails)
            {
                // What looked too large was only lost.
                (fails, controls) = (link, 0);
            }
            else if (confirms)
            {
                controls += round.Answered.Count;
            }
            else
            {
                fails = round.Sizes.Where(size => size > fits).Min();
            }
        }

        Result = fits >= link ? link : controls >= ControlsMin ? fits : null;
    }
}

/// <summary>Probes that are sent together.</summary>
/// <param name="Sizes">In bytes, including the IP header.</param>
public sealed record MtuRound(ImmutableArray<int> Sizes)
{
    /// <summary>The size of each probe that was answered.</summary>
    public List<int> Answered { get; } = [];

    public bool IsAnswered => Answered.Count > 0;
}
