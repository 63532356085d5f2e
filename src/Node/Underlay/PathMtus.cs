using System.Collections.Concurrent;

namespace MeshNet.Node.Underlay;

/// <summary>
/// How large a packet reaches each other host without being fragmented: a path may carry less than the links at its ends, and where
/// nobody on it says so, whatever is larger vanishes. One host is tried at a time, in turn, by a full-size ping, which its kernel answers.
/// </summary>
/// <param name="passes">Whether a packet of so many bytes reaches a host and is answered.</param>
/// <param name="before">What passed to all hosts before this start; null for what the link carries.</param>
internal sealed class PathMtus(Func<IPAddress, int, CancellationToken, Task<bool>> passes, int? before)
{
    /// <summary>What every path has to carry: it tells a host that does not answer from a path that carries less.</summary>
    public const int BytesMin = 576;

    /// <summary>Whatever the link carries, also when that changes.</summary>
    private const int AsLink = int.MaxValue;

    /// <summary>One lost packet does not make a path narrow.</summary>
    private const int Tries = 3;

    /// <summary>Sizes that are tried at once: three rounds find any size below 9,000 exactly, or to a byte or two.</summary>
    private const int SizesPerRound = 24;

    private readonly ConcurrentDictionary<IPAddress, int> _sizes = new();
    private volatile int _untried = before ?? AsLink;
    private NodeId _last;

    /// <summary>What the narrowest path to one of these hosts carries, or what the link does.</summary>
    public int Smallest(IEnumerable<IPAddress> hosts, int link) =>
        hosts.Select(host => _sizes.GetValueOrDefault(host, _untried)).DefaultIfEmpty(_untried).Append(link).Min();

    /// <summary>Tries the next host.</summary>
    /// <param name="peers">The others.</param>
    /// <param name="link">What the link carries.</param>
    /// <param name="told">What the mesh has been told last.</param>
    /// <param name="cancellation">Ends the trial.</param>
    /// <returns>True where the mesh has to be told something else.</returns>
    public async Task<bool> TryNextAsync(IReadOnlyList<Member> peers, int link, int told, CancellationToken cancellation)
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

        return Smallest(peers.Select(peer => peer.Address.Address), link) != told;
    }

    /// <returns>Null where the host answers no ping at all, which tells nothing about its path.</returns>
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

        // A host that has just come back did not hear the first ones.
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
