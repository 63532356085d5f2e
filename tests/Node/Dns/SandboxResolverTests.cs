using MeshNet.Dns;
using MeshNet.Linux.Host;
using MeshNet.Protocol.Dns;

namespace MeshNet.Node.Tests.Dns;

/// <summary>What a query costs, and what becomes of it when the host has nothing left.</summary>
public sealed class SandboxResolverTests
{
    [Fact]
    public async Task The_routes_are_read_once_for_all_queries_of_a_second()
    {
        SteppedTime time = new();
        int reads = 0;
        CachedRoutes routes = new(() => Task.FromResult(($"{++reads}", "")), time);
        for (int query = 0; query < 1000; query++)
        {
            Assert.Equal("1", (await routes.ReadAsync()).V4);
        }

        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("2", (await routes.ReadAsync()).V4);
    }

    [Fact]
    public async Task A_look_that_failed_is_not_repeated_for_every_query()
    {
        SteppedTime time = new();
        int reads = 0;
        CachedRoutes routes = new(() => Task.FromException<(string V4, string V6)>(new IOException($"{++reads}")), time);
        await Assert.ThrowsAsync<IOException>(routes.ReadAsync);
        await Assert.ThrowsAsync<IOException>(routes.ReadAsync);
        Assert.Equal(1, reads);
        time.Advance(TimeSpan.FromSeconds(1));
        await Assert.ThrowsAsync<IOException>(routes.ReadAsync);
        Assert.Equal(2, reads);
    }

    [Theory]
    [InlineData(DnsTransport.Datagram)]
    [InlineData(DnsTransport.Stream)]
    internal async Task Where_the_routes_cannot_be_read_the_asker_is_told_of_a_failure(DnsTransport transport)
    {
        NameCounters counters = new();
        SandboxResolver resolver = new(
            new NameServerSettings(), counters, TestTables.Demo(@internal: true), engine: null, new Nobody(),
            () => Task.FromException<(string V4, string V6)>(new IOException("Too many open files")), default);

        byte[] reply = await resolver.ForwardAsync(Query("example.org"), transport);

        Assert.True(DnsHeader.TryRead(reply, out DnsHeader header));
        Assert.Equal(DnsResponseCode.ServerFailure, header.ResponseCode);
        Assert.Equal(1, counters.Counts.Failed);
    }

    [Fact]
    public void Each_of_two_that_share_a_name_comes_first_also_for_who_asks_for_other_records_in_between()
    {
        SandboxResolver resolver = new(
            new NameServerSettings(), new NameCounters(), TestTables.Demo(others: 2), engine: null, new Nobody(),
            () => Task.FromResult(("", "")), default);
        HashSet<byte> first = [];
        for (int question = 0; question < 200; question++)
        {
            _ = Ask(resolver, Query("all", DnsType.Aaaa));
            // The last byte of the first of two records of 16 bytes.
            first.Add(Ask(resolver, Query("all"))[^17]);
        }

        Assert.Equal(2, first.Count);
    }

    [Theory]
    [InlineData("other{0}", DnsType.A)]
    [InlineData("OTHER{0}.demo", DnsType.Aaaa)]
    [InlineData("other{0}", DnsType.Srv)]
    [InlineData("tasks.all", DnsType.A)]
    [InlineData("nearest.web.demo.meshnet.internal", DnsType.A)]
    [InlineData("web", DnsType.A)]
    [InlineData("_80._tcp.web", DnsType.Srv)]
    [InlineData("{0}.1.50.10.in-addr.arpa", DnsType.Ptr)]
    [InlineData("{0}.0.50.10.in-addr.arpa", DnsType.Ptr)]
    [InlineData("5.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.d.f.ip6.arpa", DnsType.Ptr)]
    public void Nothing_is_allocated_from_one_datagram_to_the_next(string pattern, DnsType type)
    {
        NameCounters counters = new();
        NameTable table = TestTables.Demo(others: 5000, virtualIp: "10.50.0.9", ipv6: new((UInt128)0xfd << 120, 64));
        SandboxResolver resolver = Resolver(table, new(), counters);
        using Socket server = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        using Socket asker = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { ReceiveTimeout = 30_000 };
        server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        asker.Connect(server.LocalEndPoint!);
        using DatagramLoop loop = new();
        using DatagramService service = new(server, resolver, counters, default);
        Weighed weighed = new(service);
        using IDisposable served = loop.Serve(server, weighed);

        long[] bytes = [.. Enumerable.Range(0, 5).Select(_ => BytesOfRound())];

        // The first round makes the index, and another test that begins to collect metrics may cost a later one something.
        Assert.Equal(0, bytes.Min());
        Assert.Equal(500, counters.Counts.Answered);

        long BytesOfRound()
        {
            long before = weighed.Bytes;
            for (int number = 0; number < 100; number++)
            {
                asker.Send(Query(string.Format(CultureInfo.InvariantCulture, pattern, number), type));
                asker.Receive(new byte[DnsQuery.DatagramBytesMin]);
            }

            return weighed.Bytes - before;
        }
    }

    [Fact]
    public async Task The_address_of_a_container_is_told_when_it_has_started()
    {
        SandboxResolver resolver = Resolver(TestTables.Demo(health: EndpointHealth.Joining), new() { StartWait = TimeSpan.FromMinutes(1) }, new());
        Assert.Equal(QueryOutcome.Forward, resolver.Answer(Query("web"), DnsTransport.Datagram, new byte[DnsQuery.DatagramBytesMax], out _));
        Task<byte[]> reply = resolver.ForwardAsync(Query("web"), DnsTransport.Datagram);

        resolver.Publish(TestTables.Demo(others: 1, health: EndpointHealth.Joining));
        Assert.False(reply.IsCompleted);
        resolver.Publish(TestTables.Demo("10.50.0.6"));

        Assert.Equal([10, 50, 0, 6], (await reply.WaitAsync(TimeSpan.FromSeconds(30)))[^4..]);
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(Timeout.Infinite, 1)]
    public async Task An_address_is_answered_early_when_the_start_takes_long_or_too_many_wait(int milliseconds, int places)
    {
        NameServerSettings settings = new() { StartWait = TimeSpan.FromMilliseconds(milliseconds), ForwardsPerSandboxMax = places };
        SandboxResolver resolver = Resolver(TestTables.Demo(health: EndpointHealth.Joining), settings, new());
        _ = resolver.ForwardAsync(Query("web"), DnsTransport.Datagram);

        Assert.Equal([10, 50, 0, 5], (await resolver.ForwardAsync(Query("web"), DnsTransport.Datagram))[^4..]);
    }

    [Fact]
    public async Task Lookups_follow_a_change_of_the_hosts_servers()
    {
        bool hasChanged = false;
        Server engine = new();
        Server host = new();
        SandboxResolver resolver = new(new(), new(), TestTables.Demo(), engine, host, ReadDefaultRoute, default)
        {
            HaveHostServersChanged = () => hasChanged,
        };

        await resolver.ForwardAsync(Query("example.com"), DnsTransport.Datagram);
        Assert.Equal((1, 0), (engine.Queries, host.Queries));

        hasChanged = true;
        await resolver.ForwardAsync(Query("example.com"), DnsTransport.Datagram);
        Assert.Equal((1, 1), (engine.Queries, host.Queries));

        static Task<(string, string)> ReadDefaultRoute() => Task.FromResult(("eth1 0 1 3 0 0 0 0", ""));
    }

    private static SandboxResolver Resolver(NameTable table, NameServerSettings settings, NameCounters counters) =>
        new(settings, counters, table, engine: null, new Nobody(), () => Task.FromResult(("", "")), default);

    private static byte[] Ask(SandboxResolver resolver, byte[] message)
    {
        byte[] reply = new byte[DnsQuery.DatagramBytesMax];
        Assert.Equal(QueryOutcome.Reply, resolver.Answer(message, DnsTransport.Datagram, reply, out int bytes));
        return reply[..bytes];
    }

    private static byte[] Query(string name, DnsType type = DnsType.A)
    {
        byte[] message = new byte[300];
        new DnsHeader(7, DnsHeader.RecursionDesiredFlag, 1, 0, 0, 0).Write(message);
        Assert.True(DnsName.TryWrite(name, message.AsSpan(DnsHeader.Bytes), out int nameBytes));
        int end = DnsHeader.Bytes + nameBytes + 4;
        message[end - 3] = (byte)type;
        message[end - 1] = (byte)DnsClass.Internet;
        return message[..end];
    }

    /// <summary>Notes all that the loop's thread has allocated, also while it waited, received and sent.</summary>
    private sealed class Weighed(IDatagramAnswerer answerer) : IDatagramAnswerer
    {
        public long Bytes { get; private set; }

        public int Answer(ReadOnlySpan<byte> datagram, ReadOnlySpan<byte> sender, Span<byte> answer)
        {
            Bytes = GC.GetAllocatedBytesForCurrentThread();
            return answerer.Answer(datagram, sender, answer);
        }

        public void Unsent() => answerer.Unsent();

        public void Failed(Exception reason) => answerer.Failed(reason);
    }

    private sealed class Server : IForwarder
    {
        public int Queries { get; private set; }

        public Task<byte[]?> AskAsync(byte[] query, DnsTransport transport, CancellationToken cancellation)
        {
            Queries++;
            return Task.FromResult<byte[]?>([query[0], query[1], 0x81, 0x80, .. query[4..]]);
        }
    }

    private sealed class Nobody : IForwarder
    {
        public Task<byte[]?> AskAsync(byte[] query, DnsTransport transport, CancellationToken cancellation) =>
            Task.FromResult<byte[]?>(null);
    }

    private sealed class SteppedTime : TimeProvider
    {
        private TimeSpan _now;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _now.Ticks;

        public void Advance(TimeSpan step) => _now += step;
    }
}
