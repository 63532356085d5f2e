using System.Buffers;
using System.Diagnostics;
using MeshNet.Protocol.Dns;

namespace MeshNet.Node.Dns;

/// <summary>
/// Answers the queries of one sandbox: the mesh's names from the table at once, other names from Docker's resolver where there is
/// one, and from the outside's servers where there is none or it fails (from Docker 26 on it does not ask the outside for a container
/// whose gateway it has not made). For a sandbox that nothing leads out of, a name that is not the mesh's does not exist, and nobody is
/// asked: Docker's resolver would ask the outside for 20 s, and tell it what the container wanted to know (CVE-2024-29018).
/// </summary>
internal sealed class SandboxResolver(
    NameServerSettings settings, NameCounters counters, NameTable table, IForwarder? engine, IForwarder upstreams,
    Func<Task<(string V4, string V6)>> readRoutes, CancellationToken stopping)
{
    /// <summary>Holds the name of the question that this thread is answering.</summary>
    [ThreadStatic]
    private static char[]? s_name;

    private readonly ConcurrencyLimit _forwards = new(settings.ForwardsPerSandboxMax);
    private readonly ConcurrencyLimit _waits = new(settings.ForwardsPerSandboxMax);
    private volatile NameTable _table = table;
    private volatile TaskCompletionSource _published = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Publish(NameTable table)
    {
        _table = table;
        Interlocked.Exchange(ref _published, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    /// <summary>Answers without waiting, and without an allocation.</summary>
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
                _ => DnsResponseCode.BadVersion,
            };
            counters.Failed(since);
            replyBytes = DnsReplyWriter.WriteFailure(message, query, code, reply);
            return QueryOutcome.Reply;
        }

        NameAnswer answer = _table.Find(query.Question);
        if (answer.Kind == NameAnswerKind.Unknown || answer.IsEarly)
        {
            return QueryOutcome.Forward;
        }

        counters.Answered(since);
        replyBytes = WriteDrawn(message, query, answer, BytesMax(query, transport), reply);
        return QueryOutcome.Reply;
    }

    /// <summary>
    /// The order is drawn and not taken in turn: a library that asks for A and AAAA together would always get the same one of two, and who
    /// stands behind a container that has ended would get its share as well.
    /// </summary>
    private int WriteDrawn(ReadOnlySpan<byte> message, in DnsQuery query, in NameAnswer answer, int bytesMax, Span<byte> reply)
    {
        int count = answer.Addresses.Length + answer.Hosts.Length;
        int[] borrowed = ArrayPool<int>.Shared.Rent(count);
        Span<int> order = borrowed.AsSpan(0, count);
        for (int place = 0; place < count; place++)
        {
            order[place] = place;
        }

        Random.Shared.Shuffle(order);
        int bytes = DnsReplyWriter.Write(message, query, answer, settings.TimeToLive, bytesMax, reply, order);
        ArrayPool<int>.Shared.Return(borrowed);
        return bytes;
    }

    private static int BytesMax(in DnsQuery query, DnsTransport transport) =>
        transport == DnsTransport.Datagram ? query.DatagramReplyBytesMax : ushort.MaxValue;

    /// <summary>Answers what <see cref="Answer"/> could not at once.</summary>
    /// <exception cref="OperationCanceledException">The server is being closed.</exception>
    public async Task<byte[]> ForwardAsync(byte[] message, DnsTransport transport)
    {
        long since = Stopwatch.GetTimestamp();
        _ = DnsQuery.Read(message, out DnsQuery query);
        NameAnswer answer = await FindStartedAsync(query.Question).ConfigureAwait(false);
        if (answer.Kind == NameAnswerKind.Unknown)
        {
            return await AskElsewhereAsync(message, transport, since).ConfigureAwait(false);
        }

        counters.Answered(since);
        byte[] reply = new byte[BytesMax(query, transport)];
        return reply[..WriteDrawn(message, query, answer, reply.Length, reply)];
    }

    /// <summary>Who has an address before its container has the link loses a packet, and TCP sends the next a second later (ADR 80).</summary>
    private async Task<NameAnswer> FindStartedAsync(DnsQuestion question)
    {
        if (_table.Find(question).IsEarly && _waits.TryEnter())
        {
            Task timeout = Task.Delay(settings.StartWait, stopping);
            for (Task next = _published.Task; _table.Find(question).IsEarly && !timeout.IsCompleted; next = _published.Task)
            {
                await Task.WhenAny(next, timeout).ConfigureAwait(false);
            }

            _waits.Leave();
        }

        return _table.Find(question);
    }

    /// <summary>Asks another resolver, and always gives a reply: its own, or that there was none.</summary>
    private async Task<byte[]> AskElsewhereAsync(byte[] message, DnsTransport transport, long since)
    {
        if (!_forwards.TryEnter())
        {
            counters.Refused(since);
            return Failure(message, DnsResponseCode.Refused);
        }

        try
        {
            Surroundings around = await LookAroundAsync().ConfigureAwait(false);
            byte[]? reply = around switch
            {
                Surroundings.Nothing => null,
                Surroundings.Others => await AskEngineAsync(message, transport).ConfigureAwait(false),
                _ => await AskOthersAsync(message, transport).ConfigureAwait(false),
            };
            if (reply is null && around != Surroundings.Outside)
            {
                counters.Answered(since);
                return NoSuchName(message);
            }

            if (reply is not null)
            {
                counters.Forwarded(since);
                return reply;
            }

            counters.Failed(since);
            return Failure(message, DnsResponseCode.ServerFailure);
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            // The host is out of descriptors or memory, or the sandbox is ending: the asker tries again.
            counters.Failed(since);
            return Failure(message, DnsResponseCode.ServerFailure);
        }
        finally
        {
            _forwards.Leave();
        }
    }

    private async Task<Surroundings> LookAroundAsync()
    {
        NameTable table = _table;
        if (table.AllowsOutside)
        {
            return Surroundings.Outside;
        }

        (string v4, string v6) = await readRoutes().ConfigureAwait(false);
        return SandboxRoutes.Evaluate(v4, v6, table);
    }

    /// <summary>Docker's resolver answers at once what it knows itself; for the rest it waits for an outside that is not there.</summary>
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
            byte[]? reply = await engine.AskAsync(message, transport, deadline.Token).ConfigureAwait(false);
            return IsAnswer(reply) ? reply : null;
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            return null;
        }
    }

    private async Task<byte[]?> AskOthersAsync(byte[] message, DnsTransport transport)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        deadline.CancelAfter(settings.ForwardTimeout);
        byte[]? reply = null;
        try
        {
            if (engine is not null)
            {
                reply = await engine.AskAsync(message, transport, deadline.Token).ConfigureAwait(false);
            }

            if (IsAnswer(reply))
            {
                return reply;
            }

            return await upstreams.AskAsync(message, transport, deadline.Token).ConfigureAwait(false) ?? reply;
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            return reply;
        }
    }

    private static bool IsAnswer(byte[]? reply) =>
        DnsHeader.TryRead(reply, out DnsHeader header) && !DnsReply.IsFailure(header.ResponseCode);

    private byte[] NoSuchName(byte[] message)
    {
        byte[] reply = new byte[DnsReplyWriter.BytesMin];
        _ = DnsQuery.Read(message, out DnsQuery query);
        int bytes = DnsReplyWriter.Write(
            message, query, NameAnswer.NoSuchName, settings.TimeToLive, DnsReplyWriter.BytesMin, reply);
        return reply[..bytes];
    }

    private static byte[] Failure(byte[] message, DnsResponseCode code)
    {
        byte[] reply = new byte[DnsReplyWriter.BytesMin];
        _ = DnsQuery.Read(message, out DnsQuery query);
        return reply[..DnsReplyWriter.WriteFailure(message, query, code, reply)];
    }
}
