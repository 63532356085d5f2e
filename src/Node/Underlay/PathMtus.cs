using System.Collections.Concurrent;

namespace MeshNet.Node.Underlay;

/// <summary>
/// Path MTU discovery to each other host. A path may have a lower MTU than its end links, and without ICMP errors larger packets vanish. Hosts are probed round-robin
/// with a full-size packet. A reply proves that a size fits; silence may also be loss or a rate limit, so it counts only beside replies to packets one byte smaller.
/// </summary>
/// <param name="passes">Whether a packet of this size to a host is answered.</param>
/// <param name="before">The smallest path MTU before this start; null for the link MTU.</param>
internal sealed class PathMtus(Func<IPAddress, int, CancellationToken, Task<bool>> passes, int? before)
{
    /// <summary>The size that every path must carry: distinguishes an unresponsive host from a low path MTU.</summary>
    public const int BytesMin = 576;

    /// <summary>Stands for the link MTU, even after that changes.</summary>
    private const int AsLink = int.MaxValue;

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

    private readonly ConcurrentDictionary<IPAddress, int> _sizes = new();
    private volatile int _untried = before ?? AsLink;
    private NodeId _last;

    /// <summary>The smallest path MTU to these hosts, capped at the link MTU.</summary>
    public int Smallest(IEnumerable<IPAddress> hosts, int link) =>
        hosts.Select(host => _sizes.GetValueOrDefault(host, _untried)).DefaultIfEmpty(_untried).Append(link).Min();

    /// <summary>Probes the next host.</summary>
    /// <param name="peers">The other hosts.</param>
    /// <param name="link">The link MTU.</param>
    /// <param name="announced">The MTU last announced to the mesh.</param>
    /// <returns>True if a different MTU must be announced.</returns>
    public async Task<bool> TryNextAsync(IReadOnlyList<Member> peers, int link, int announced, CancellationToken cancellation)
    {
        if (peers.Count == 0)
        {
            return false;
        }

        Member next = peers.FirstOrDefault(peer => peer.Id.CompareTo(_last) > 0) ?? peers[0];
        _last = next.Id;
        IPAddress address = next.Address.Address;
        int top = Math.Min(link, UnfragmentedPing.BytesMax);
        int known = Math.Min(_sizes.GetValueOrDefault(address, _untried), top);
        if (await MeasureAsync(address, top, known, cancellation).ConfigureAwait(false) is { } found)
        {
            _sizes[address] = found < top ? found : AsLink;
        }
        else
        {
            _sizes.TryAdd(address, AsLink);
        }

        if (peers.All(peer => _sizes.ContainsKey(peer.Address.Address)))
        {
            _untried = AsLink;
        }

        return Smallest(peers.Select(peer => peer.Address.Address), link) != announced;
    }

    /// <returns>Null if the host answers nothing, or too little to tell its path MTU.</returns>
    public async Task<int?> MeasureAsync(IPAddress address, int link, int known, CancellationToken cancellation)
    {
        for (int attempt = 0; attempt < Tries; attempt++)
        {
            if (await passes(address, link, cancellation).ConfigureAwait(false))
            {
                return link;
            }
        }

        if (known < link && await passes(address, known, cancellation).ConfigureAwait(false)
            && !await passes(address, known + 1, cancellation).ConfigureAwait(false))
        {
            return known;
        }

        return await passes(address, BytesMin, cancellation).ConfigureAwait(false) ? await SearchAsync(address, link, cancellation).ConfigureAwait(false) : null;
    }

    private async Task<int?> SearchAsync(IPAddress address, int link, CancellationToken cancellation)
    {
        (int fits, int fails, int controls) = (BytesMin, link, 0);
        for (int round = 0; round < RoundsMax && fits < link; round++)
        {
            bool confirms = fails == fits + 1;
            int[] sizes = confirms ? Confirmation(fits) : Spread(fits, fails);
            bool[] passed = await Task.WhenAll(sizes.Select(size => passes(address, size, cancellation))).ConfigureAwait(false);
            int[] answered = [.. sizes.Where((_, index) => passed[index])];
            if (answered.Length == 0)
            {
                continue;
            }

            fits = answered.Max();
            if (fits >= fails)
            {
                // What looked too large was only lost.
                (fails, controls) = (link, 0);
            }
            else if (!confirms)
            {
                fails = sizes.Where(size => size > fits).Min();
            }
            else if ((controls += answered.Length) >= ControlsMin)
            {
                return fits;
            }
        }

        return fits < link ? null : link;
    }

    /// <summary>Both bounds and sizes between them, the largest first: a rate limit then lets the most telling one through.</summary>
    private static int[] Spread(int fits, int fails) =>
        [.. Enumerable.Range(0, SizesPerRound + 1).Select(step => fails - ((fails - fits) * step / SizesPerRound)).Distinct()];

    /// <summary>Each control follows one to three larger packets, so that neither a token bucket nor the loss of every nth packet favours the controls.</summary>
    private static int[] Confirmation(int fits) =>
        [.. Enumerable.Range(0, ControlsPerRound).SelectMany(control => Enumerable.Repeat(fits + 1, 1 + (control % 3)).Append(fits))];
}
