namespace MeshNet.Node.Underlay;

/// <summary>
/// Path MTU discovery to each other host. A path may have a lower MTU than its end links, and without ICMP errors larger packets vanish. Hosts are probed round-robin
/// with a full-size packet. A reply proves that a size fits; silence may also be loss or a rate limit, so it counts only beside replies to packets one byte smaller.
/// </summary>
/// <param name="passes">Whether a packet of this size to a host is answered.</param>
/// <param name="before">What was known before this start; null if every path had the link MTU.</param>
internal sealed class PathMtus(Func<IPAddress, int, CancellationToken, Task<bool>> passes, MeasuredMtus? before)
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

    private readonly Dictionary<NodeId, int> _sizes = new(before?.Narrow ?? ImmutableSortedDictionary<NodeId, int>.Empty);
    private readonly HashSet<NodeId> _tried = [];
    private volatile MeasuredMtus _known = before ?? new(AsLink);

    /// <summary>The MTU of the widest path, which is also assumed for those that are not measured.</summary>
    private int _widest = before?.Widest ?? AsLink;

    /// <summary>The MTU to which the last turn found a path to have shrunk; null if it found no such thing.</summary>
    private int? _shrunkTo;
    private NodeId _last;

    /// <summary>May be read from any thread. It is not capped at the link MTU.</summary>
    public MeasuredMtus Known => _known;

    /// <summary>What to do about a path that drops large packets. Waiting comes first, because the setting limits all paths of a host and ends its probes.</summary>
    public static string Remedy(string mtu) =>
        $"try again in a minute, as hosts find a narrow path by themselves. If it lasts, raise the MTU of the path, or set meshnet.driver.underlay-mtu = {mtu} "
        + "in /etc/meshnet/meshnet.conf on the host behind it and 'systemctl reload meshnet'";

    /// <summary>Probes the next host that is reachable.</summary>
    /// <param name="peers">The other hosts. One that is not reachable keeps its path MTU, because its containers may still run (I2).</param>
    /// <param name="link">The link MTU.</param>
    public async Task TryNextAsync(IReadOnlyList<MtuTarget> peers, int link, CancellationToken cancellation)
    {
        if (Next([.. peers.Where(peer => peer.IsReachable)]) is not { } next)
        {
            return;
        }

        int top = Math.Min(link, UnfragmentedPing.BytesMax);
        int known = Math.Min(_sizes.GetValueOrDefault(next.Id, _widest), top);
        int? found = await MeasureAsync(next.Address, top, known, cancellation).ConfigureAwait(false);
        int? shrunkTo = found < known ? found : null;
        if (shrunkTo is { } second && _shrunkTo is { } first)
        {
            // Two in a row point to this host's uplink. The other paths are taken to be as narrow at once, not after a round that has a second per host.
            _widest = Math.Min(_widest, Math.Max(first, second));
            Forget(peer => _sizes.GetValueOrDefault(peer) > _widest);
        }

        _shrunkTo = shrunkTo;
        _tried.Add(next.Id);
        if (found is { } size)
        {
            _sizes[next.Id] = size < top ? size : AsLink;
            _widest = Math.Max(_widest, _sizes[next.Id]);
        }

        HashSet<NodeId> hosts = [.. peers.Select(peer => peer.Id)];
        Forget(peer => !hosts.Contains(peer));
        _widest = _sizes.Count == hosts.Count ? _sizes.Values.Max() : _widest;
        _known = MeasuredMtus.Of(_widest, _sizes);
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

    /// <summary>After a path has shrunk, one that was wider, to see whether it has too. Then new hosts, and then all in turn.</summary>
    private MtuTarget? Next(MtuTarget[] alive)
    {
        MtuTarget? next = alive.FirstOrDefault(peer => _sizes.GetValueOrDefault(peer.Id) > _shrunkTo) ?? alive.FirstOrDefault(peer => !_tried.Contains(peer.Id));
        if (next is null && alive.Length > 0)
        {
            next = alive.FirstOrDefault(peer => peer.Id.CompareTo(_last) > 0) ?? alive[0];
            _last = next.Id;
        }

        return next;
    }

    private void Forget(Func<NodeId, bool> isVoid)
    {
        foreach (NodeId peer in _tried.Union(_sizes.Keys).Where(isVoid).ToList())
        {
            _sizes.Remove(peer);
            _tried.Remove(peer);
        }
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

/// <summary>A host whose path is measured.</summary>
/// <param name="Address">Where its probes go.</param>
internal sealed record MtuTarget(NodeId Id, IPAddress Address, bool IsReachable);
