using System.Threading.RateLimiting;
using MeshNet.Actors.Dns;
using MeshNet.Linux.Host;
using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>
/// Passes one container's lookups to the egress lists' actor, a few at a time. All containers share that actor's
/// mailbox, so a flood waits here, where it delays only its sender.
/// </summary>
/// <exception cref="TimeoutException">From every operation that is awaited, when the actor is stuck.</exception>
internal sealed class ObservedLookups(NameServerSettings settings, CancellationToken stopping)
{
    /// <summary>Enough for the queries that a resolver library sends together.</summary>
    private const int InMailboxMax = 4;

    /// <summary>Those who wait have a place among the forwarded queries or the notes, which bounds them.</summary>
    private readonly RateLimiter _turns = Limiter.Of(InMailboxMax, waitingMax: int.MaxValue);
    private readonly RateLimiter _notes = Limiter.Of(settings.ForwardsPerSandboxMax);

    /// <inheritdoc cref="LookupObserver.AskAsync"/>
    public async Task<bool> AskAsync(LookupObserver observer, string name, bool countsRefusal)
    {
        bool isAlias = false;
        await InTurnAsync(async () => isAlias = await observer.AskAsync(name, countsRefusal));
        return isAlias;
    }

    /// <summary>Completes when the container may have its reply: at once, unless the lookup opens addresses.</summary>
    public Task ReportAsync(LookupObserver observer, DnsLookup lookup, bool opens)
    {
        if (opens)
        {
            return InTurnAsync(() => observer.ReportAsync(lookup, opens: true));
        }

        NoteAsync(observer, lookup).Observe("the record of a DNS lookup");
        return Task.CompletedTask;
    }

    private async Task NoteAsync(LookupObserver observer, DnsLookup lookup)
    {
        using RateLimitLease place = _notes.AttemptAcquire();
        try
        {
            if (place.IsAcquired)
            {
                await InTurnAsync(() => observer.ReportAsync(lookup, opens: false));
            }
        }
        catch (Exception unnoted) when (unnoted is TimeoutException or OperationCanceledException)
        {
            // The connection history then shows the address without its name.
            return;
        }
    }

    private async Task InTurnAsync(Func<Task> send)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        deadline.CancelAfter(settings.ForwardTimeout);
        try
        {
            using RateLimitLease turn = await _turns.AcquireAsync(permitCount: 1, deadline.Token);
            await send().WaitAsync(deadline.Token);
        }
        catch (OperationCanceledException late) when (!stopping.IsCancellationRequested)
        {
            throw new TimeoutException("the egress lists have not handled a lookup", late);
        }
    }
}
