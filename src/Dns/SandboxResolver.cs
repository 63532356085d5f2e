using System.Buffers;
using System.Diagnostics;
using System.Threading.RateLimiting;
using MeshNet.Actors.Dns;
using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>
/// Resolves one sandbox's queries. Mesh names come from the table. Other names go to Docker's resolver if there is one, and upstream if there is none or it
/// fails (since Docker 26 it does not forward for a container whose gateway it did not create). Upstream means the container's chosen servers if it has any,
/// and then never the host's. Without egress, only chosen servers are asked: Docker's resolver would try the host's for 20 s and leak the query (CVE-2024-29018).
/// </summary>
/// <param name="upstreams">Null for a server that refuses all other names.</param>
internal sealed partial class SandboxResolver(
    NameServerSettings settings, NameCounters counters, NameTable table, IForwarder? engine, IForwarder? upstreams,
    Func<Task<(string V4, string V6)>> readRoutes, CancellationToken stopping)
{
    /// <summary>Per-thread buffer for the query name.</summary>
    [ThreadStatic]
    private static char[]? s_name;

    private readonly RateLimiter _forwards = Limiter.Of(settings.ForwardsPerSandboxMax);
    private readonly RateLimiter _waits = Limiter.Of(settings.ForwardsPerSandboxMax);
    private readonly ObservedLookups _observed = new(settings, stopping);
    private volatile NameTable _table = table;
    private volatile TaskCompletionSource _published = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Starts with the first query that waits for the engine's report, so that an engine that hangs delays queries only once.</summary>
    private Task? _reportTimeout;

    /// <summary>Docker's resolver has timed out where the host's servers answered.</summary>
    private volatile bool _hasEngineTimedOut;

    public ChosenServers? Chosen { get; init; }

    public Func<bool> HaveHostServersChanged { get; init; } = () => false;

    /// <summary>Finds who must know of an outside lookup before the container has its reply.</summary>
    public Func<LookupObserver?> FindObserver { get; init; } = () => null;

    public NameTable Table => _table;

    private ImmutableArray<IPAddress> ChosenAddresses => Chosen?.Of(_table.Container) ?? [];

    public void Publish(NameTable table)
    {
        _table = table;
        Interlocked.Exchange(ref _published, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    /// <summary>Answers without blocking or allocating.</summary>
    /// <param name="reply">At least <see cref="DnsQuery.DatagramBytesMax"/> bytes.</param>
    public QueryOutcome Answer(ReadOnlySpan<byte> message, DnsTransport transport, Span<byte> reply, out int replyBytes)
    {
        replyBytes = 0;
        long since = Stopwatch.GetTimestamp();
        DnsQueryStatus status = DnsQuery.Read(message, s_name ??= new char[DnsName.CharactersMax], out DnsQuery query);
        if (status == DnsQueryStatus.Ignored)
        {
            return QueryOutcome.Silence;
        }

        counters.Query();
        if (status != DnsQueryStatus.Valid || query.Edns is { Version: > 0 })
        {
            DnsResponseCode code = status switch
            {
                DnsQueryStatus.FormatError => DnsResponseCode.FormatError,
                DnsQueryStatus.NotImplemented => DnsResponseCode.NotImplemented,
                _ => DnsReplyWriter.BadVersion,
            };
            counters.Failed(since);
            replyBytes = DnsReplyWriter.WriteFailure(message, query, code, reply);
            return QueryOutcome.Reply;
        }

        NameAnswer answer = _table.Find(query.Question);
        if (IsForOthers(answer) || answer.IsEarly || _table.IsUndecided(query.Question.Name))
        {
            return QueryOutcome.Forward;
        }

        counters.Answered(since);
        replyBytes = WriteShuffled(message, query, answer, BytesMax(query, transport), reply);
        return QueryOutcome.Reply;
    }

    /// <summary>
    /// Shuffles the records instead of rotating them. With round robin, a client that queries A and AAAA together would always get the same one of two
    /// addresses, and the container listed after a stopped one would get its share as well.
    /// </summary>
    private int WriteShuffled(ReadOnlySpan<byte> message, in DnsQuery query, in NameAnswer answer, int bytesMax, Span<byte> reply)
    {
        int count = answer.Addresses.Length + answer.Hosts.Length;
        int[] borrowed = ArrayPool<int>.Shared.Rent(count);
        Span<int> order = borrowed.AsSpan(0, count);
        for (int index = 0; index < count; index++)
        {
            order[index] = index;
        }

        Random.Shared.Shuffle(order);
        int bytes = DnsReplyWriter.Write(message, query, answer, settings.TimeToLive, bytesMax, reply, order);
        ArrayPool<int>.Shared.Return(borrowed);
        return bytes;
    }

    private static int BytesMax(in DnsQuery query, DnsTransport transport) =>
        transport == DnsTransport.Datagram ? query.DatagramReplyBytesMax : ushort.MaxValue;

    /// <summary>Handles a query that <see cref="Answer"/> could not answer immediately.</summary>
    /// <exception cref="OperationCanceledException">The server is being closed.</exception>
    public async Task<byte[]> ForwardAsync(byte[] message, DnsTransport transport, bool isDiagnosis = false)
    {
        long since = Stopwatch.GetTimestamp();
        _ = DnsQuery.Read(message, out DnsQuery query);
        NameAnswer answer = await FindStartedAsync(query.Question);
        if (IsForOthers(answer))
        {
            byte[] other =
                await AskElsewhereAsync(message, query.Question, transport, since, isDiagnosis);
            // NXDOMAIN for an alias would tell a caching client that the alias has no addresses either.
            if (!answer.MayBePublic || !IsNoSuchName(other))
            {
                return other;
            }
        }
        else
        {
            counters.Answered(since);
        }

        byte[] reply = new byte[BytesMax(query, transport)];
        return reply[..WriteShuffled(message, query, answer, reply.Length, reply)];
    }

    private bool IsForOthers(in NameAnswer answer) =>
        answer.Kind == NameAnswerKind.Unknown || (answer.MayBePublic && upstreams is not null);

    private static bool IsNoSuchName(byte[] reply) =>
        DnsHeader.TryRead(reply, out DnsHeader header) && header.ResponseCode == DnsResponseCode.NxDomain;

    /// <summary>
    /// Waits until the container has its link: a client that connects earlier loses its SYN and retries only after a
    /// second.
    /// </summary>
    private async Task<NameAnswer> FindStartedAsync(DnsQuestion question)
    {
        bool isStarting = _table.IsUndecided(question.Name) || _table.Find(question).IsEarly;
        using RateLimitLease? slot = isStarting ? _waits.AttemptAcquire() : null;
        if (slot is { IsAcquired: true })
        {
            await WaitForReportAsync(table => table.IsUndecided(question.Name));
            await WaitWhileAsync(table => table.Find(question).IsEarly, Task.Delay(settings.StartWait, stopping));
        }

        return _table.Find(question);
    }

    private Task WaitForReportAsync(Predicate<NameTable> isNeeded) =>
        isNeeded(_table) ? WaitWhileAsync(isNeeded, _reportTimeout ??= Task.Delay(settings.EngineReportWait, stopping)) : Task.CompletedTask;

    private async Task WaitWhileAsync(Predicate<NameTable> condition, Task timeout)
    {
        for (Task next = _published.Task; condition(_table) && !timeout.IsCompleted; next = _published.Task)
        {
            await Task.WhenAny(next, timeout);
        }
    }

    /// <summary>Forwards the query and always returns a reply: the other resolver's, or an error.</summary>
    private async Task<byte[]> AskElsewhereAsync(
        byte[] message, DnsQuestion question, DnsTransport transport, long since, bool isDiagnosis)
    {
        using RateLimitLease slot = _forwards.AttemptAcquire();
        if (upstreams is null || !slot.IsAcquired)
        {
            counters.Refused(since);
            return Failure(message, DnsResponseCode.Refused);
        }

        try
        {
            ExternalLookup asked = await DescribeAsync($"{question.Name}", isDiagnosis);
            LookupPath path = asked.Path;
            if (path == LookupPath.Refused)
            {
                // After any other error, resolver libraries retry, and some skip the rest of their search list.
                counters.Answered(since);
                return Empty(message, NameAnswer.NoSuchName);
            }

            (byte[]? reply, bool opens) = path switch
            {
                LookupPath.Usual => (await AskOthersAsync(message, asked, transport), false),
                LookupPath.Engine => (await AskForNeighbourAsync(message, question), false),
                LookupPath.Exit => (await AskThroughExitAsync(message, transport), false),
                LookupPath.Listed => await AskForListedAsync(message, transport),
                _ => (null, false),
            };
            // Without egress other names do not exist, unless a server that the container can reach should have answered.
            if (reply is null && path == LookupPath.Usual && asked.Reach != SandboxReach.Outside
                && !ChosenAddresses.Any(server => IPAddress.IsLoopback(server) || _table.Holds(server)))
            {
                counters.Answered(since);
                return Empty(message, NameAnswer.NoSuchName);
            }

            if (reply is not null)
            {
                if (!isDiagnosis && FindObserver() is { } observer && DnsLookup.Read(reply) is { } lookup)
                {
                    await _observed.ReportAsync(observer, lookup, opens);
                }

                counters.Forwarded(since);
                return reply;
            }

            counters.Failed(since);
            return Failure(message, DnsResponseCode.ServerFailure);
        }
        catch (Exception exception) when (exception is IOException or SocketException or TimeoutException)
        {
            // The host is out of descriptors, memory or time, or the sandbox is being removed; the client retries.
            counters.Failed(since);
            return Failure(message, DnsResponseCode.ServerFailure);
        }
    }

    private async Task<SandboxReach> ReachabilityAsync()
    {
        NameTable table = _table;
        if (table.AllowsOutside)
        {
            return SandboxReach.Outside;
        }

        (string v4, string v6) = await readRoutes();
        return SandboxRoutes.Evaluate(v4, v6, table);
    }

    /// <summary>Uses a short timeout: Docker's resolver answers for its own names at once, and otherwise waits for an unreachable upstream.</summary>
    private async Task<byte[]?> AskEngineAsync(byte[] message, DnsTransport transport)
    {
        if (engine is null)
        {
            return null;
        }

        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        deadline.CancelAfter(settings.EngineNameTimeout);
        try
        {
            byte[]? reply = await engine.AskAsync(message, transport, deadline.Token);
            return IsAnswer(reply) ? reply : null;
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Docker's resolver keeps the servers that the host had when the container started.</summary>
    private bool IsEngineOutdated() =>
        !_table.Container.IsPending && ChosenAddresses.IsEmpty && (_hasEngineTimedOut || HaveHostServersChanged());

    private bool MayBeLocal(string name) => !_table.Container.LocalNetworks.IsEmpty
        && (!name.Contains('.') || _table.Container.AreLocalNamesPending || _table.HasLocal(name));

    private async Task<byte[]?> AskOthersAsync(byte[] message, ExternalLookup lookup, DnsTransport transport)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        deadline.CancelAfter(settings.ForwardTimeout);
        long since = Stopwatch.GetTimestamp();
        byte[]? reply = null;
        try
        {
            bool isOutdated = lookup.Reach == SandboxReach.Outside && IsEngineOutdated();
            Resolver first = lookup.First(isOutdated, isOutdated && MayBeLocal(lookup.Name));
            reply = await AskAsync(first, message, transport, deadline.Token);
            if (IsAnswer(reply))
            {
                return reply;
            }

            bool wasSlow = Stopwatch.GetElapsedTime(since) > settings.EngineNameTimeout;
            await WaitForReportAsync(table => table.Container.IsPending);
            Resolver second = lookup.Second(hasChosen: !ChosenAddresses.IsEmpty);
            byte[]? other = await AskAsync(second, message, transport, deadline.Token);
            if (second == Resolver.Host && wasSlow && IsAnswer(other))
            {
                _hasEngineTimedOut = true;
            }

            bool prefersOther = second == Resolver.Host || IsAnswer(other);
            return prefersOther ? other ?? reply : reply ?? other;
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            return reply;
        }
    }

    private Task<byte[]?> AskAsync(
        Resolver resolver, byte[] message, DnsTransport transport, CancellationToken deadline) => resolver switch
        {
            Resolver.Engine when engine is not null => engine.AskAsync(message, transport, deadline),
            Resolver.EngineBriefly => AskEngineAsync(message, transport),
            Resolver.Chosen => Chosen!.AskAsync(ChosenAddresses, message, transport, deadline),
            Resolver.Host => upstreams!.AskAsync(message, transport, deadline),
            _ => Task.FromResult<byte[]?>(null),
        };

    private static bool IsAnswer(byte[]? reply) =>
        DnsHeader.TryRead(reply, out DnsHeader header) && !DnsReply.IsFailure(header.ResponseCode);

    private byte[] Empty(byte[] message, NameAnswer answer)
    {
        byte[] reply = new byte[DnsReplyWriter.BytesMin];
        _ = DnsQuery.Read(message, out DnsQuery query);
        int bytes = DnsReplyWriter.Write(
            message, query, answer, settings.TimeToLive, DnsReplyWriter.BytesMin, reply);
        return reply[..bytes];
    }

    private static byte[] Failure(byte[] message, DnsResponseCode code)
    {
        byte[] reply = new byte[DnsReplyWriter.BytesMin];
        _ = DnsQuery.Read(message, out DnsQuery query);
        return reply[..DnsReplyWriter.WriteFailure(message, query, code, reply)];
    }
}
