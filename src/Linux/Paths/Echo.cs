using System.Diagnostics;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Paths;

/// <summary>Pings on demand from inside a network namespace, so that a container needs no ping program.</summary>
/// <param name="from">The namespace whose interfaces and routes are used.</param>
/// <param name="source">An address of that namespace; null for the one that its routes choose.</param>
/// <exception cref="IOException">From every method, if no socket can be opened in the namespace.</exception>
public sealed class Echo(NetworkNamespace from, IPAddress? source = null)
{
    /// <summary>One packet may be lost on a good path.</summary>
    private const int Tries = 3;

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMilliseconds(400);

    /// <summary>The total duration of an unanswered probe.</summary>
    public static readonly TimeSpan Longest = DefaultTimeout * Tries;

    /// <summary>How long a packet waits for its reply.</summary>
    public TimeSpan Timeout { get; init; } = DefaultTimeout;

    /// <summary>Sends a few packets, one after the other, until one is answered.</summary>
    /// <param name="packetBytes">The packet size, including the IP header.</param>
    /// <returns>The round-trip time; null if no reply came or a packet of this size could not be sent.</returns>
    public async Task<TimeSpan?> TryAsync(IPAddress to, int packetBytes, CancellationToken cancellation)
    {
        TimeSpan? took = null;
        for (int attempt = 0; attempt < Tries && took is null; attempt++)
        {
            took = (await SendAsync(to, [packetBytes], cancellation))[0];
        }

        return took;
    }

    /// <summary>Sends one packet of each size at once.</summary>
    /// <returns>Their round-trip times; null for each that was not answered.</returns>
    public async Task<TimeSpan?[]> SendAsync(IPAddress to, IReadOnlyList<int> sizes, CancellationToken cancellation)
    {
        TaskCompletionSource<long?>[] replies = [.. sizes.Select(_ => new TaskCompletionSource<long?>(TaskCreationOptions.RunContinuationsAsynchronously))];
        using EchoSocket socket = new(from, to, source, number => replies.ElementAtOrDefault((int)number)?.TrySetResult(Stopwatch.GetTimestamp()));
        long begin = Stopwatch.GetTimestamp();
        for (int number = 0; number < sizes.Count; number++)
        {
            if (!socket.Send(to, sizes[number], (uint)number))
            {
                replies[number].TrySetResult(null);
            }
        }

        Task all = Task.WhenAll(replies.Select(reply => reply.Task));
        await all.WaitAsync(Timeout, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
        Array.ForEach(replies, reply => reply.TrySetResult(null));
        long?[] ends = await Task.WhenAll(replies.Select(reply => reply.Task));
        return [.. ends.Select(end => end is { } at ? Stopwatch.GetElapsedTime(begin, at) : (TimeSpan?)null)];
    }
}
