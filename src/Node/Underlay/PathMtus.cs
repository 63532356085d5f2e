using System.Collections.Concurrent;

namespace MeshNet.Node.Underlay;

/// <summary>
/// Path MTU discovery to each other host. A path may have a lower MTU than its end links, and without ICMP errors larger packets vanish. Hosts are probed round-robin
/// with a full-size ping, which their kernel answers.
/// </summary>
/// <param name="passes">Whether a ping of this size to a host is answered.</param>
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

    /// <returns>Null if the host answers no ping at all, which leaves its path MTU unknown.</returns>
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

        if (!await passes(address, BytesMin, cancellation).ConfigureAwait(false))
        {
            return null;
        }

        // A host that has just come back missed the first probes.
        return await passes(address, link, cancellation).ConfigureAwait(false)
            ? link
            : await SearchAsync(address, BytesMin, link, cancellation).ConfigureAwait(false);
    }

    private async Task<int> SearchAsync(IPAddress address, int fits, int fails, CancellationToken cancellation)
    {
        while (fails - fits > 1)
        {
            int step = Math.Max(1, (fails - fits) / (SizesPerRound + 1));
            int[] sizes = [.. Enumerable.Range(1, SizesPerRound).Select(number => fits + (number * step)).Where(size => size < fails)];
            bool[] passed = await Task.WhenAll(sizes.Select(size => passes(address, size, cancellation))).ConfigureAwait(false);
            int largest = Array.LastIndexOf(passed, true);
            (fits, fails) = (largest < 0 ? fits : sizes[largest], largest == sizes.Length - 1 ? fails : sizes[largest + 1]);
        }

        return fits;
    }
}
