using System.Text;
using Akka.Event;
using MeshNet.Dns;
using MeshNet.Hosting.Service;
using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;
using Tmds.Linux;

namespace MeshNet.Node.Tests.Dns;

/// <summary>A container's lookups while one daemon ends and the next begins.</summary>
public sealed class RestartTests : IDisposable
{
    private static readonly NameServerSettings s_settings = new() { AliveInterval = TimeSpan.FromMilliseconds(300), FailOpen = TimeSpan.FromSeconds(2) };
    private static readonly IPEndPoint s_resolver = new(IPAddress.Parse("127.0.0.11"), 53);

    private readonly TestSandbox _sandbox = new();

    public void Dispose() => _sandbox.Dispose();

    [PrivilegedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_socket_that_is_kept_reaches_whoever_answers_now(bool isConnected)
    {
        _sandbox.AddEngineResolver(new() { ["web"] = "172.18.0.9" });
        using Socket kept = Client(isConnected);
        for (int restart = 0; restart < 2; restart++)
        {
            await using (await StartDaemon(s_settings))
            {
                Assert.Equal("10.50.0.5", Lookup(kept, "web"));
            }

            Assert.Equal("172.18.0.9", Lookup(kept, "web"));
        }
    }

    [PrivilegedFact]
    public async Task A_socket_that_is_kept_follows_a_daemon_that_hangs_and_goes_on()
    {
        _sandbox.AddEngineResolver(new() { ["web"] = "172.18.0.9" });
        using Socket kept = Client(isConnected: true);
        using DatagramLoop loop = new();
        await using NameServer server = NameServer.Start(
            NetworkNamespace.Open(_sandbox.Path),
            new NameSandbox(_sandbox.Path, EngineResolver: true, ResolverFile: null),
            TestTables.Demo(),
            new(s_settings, new NameCounters(), new UpstreamForwarder(s_settings), Limiter.Of(1), loop));

        Assert.True(Eventually.Holds(() => Lookup(kept, "web") == "172.18.0.9"));
        server.Beat();
        Assert.Equal("10.50.0.5", Lookup(kept, "web"));
    }

    [PrivilegedFact]
    public async Task Without_a_daemon_no_name_is_said_not_to_exist()
    {
        FakeResolver engine = _sandbox.AddEngineResolver(new() { ["local"] = "172.18.0.9" });
        await (await StartDaemon(s_settings)).DisposeAsync();

        List<string> seen = [];
        while (seen.Count < 10 && !seen.Contains("SERVFAIL 0"))
        {
            seen.Add(_sandbox.DigStatus("web"));
        }

        Assert.Contains("web", engine.Asked);
        Assert.Equal(["none none", "SERVFAIL 0"], seen.Distinct());
        Assert.Equal(["172.18.0.9"], _sandbox.Dig("local"));
        Assert.Equal("SERVFAIL 0", _sandbox.DigStatus("+tcp", "web"));
    }

    [PrivilegedFact]
    public async Task A_sandbox_that_is_released_has_its_own_resolver_s_answers_again()
    {
        _sandbox.AddEngineResolver([]);
        await using NameServers servers = new(s_settings);
        await (await servers.StartAsync(new NameSandbox(_sandbox.Path, EngineResolver: true, ResolverFile: null), TestTables.Demo(), default)).DisposeAsync();

        Assert.Equal("NXDOMAIN 0", _sandbox.DigStatus("web"));
    }

    [PrivilegedFact]
    public async Task Under_systemd_a_query_between_two_daemons_is_answered_by_the_second()
    {
        NameServerSettings settings = s_settings with { FailOpen = TimeSpan.FromMinutes(1) };
        _sandbox.AddEngineResolver([]);
        string address = $"meshnet-test-{Guid.NewGuid():N}";
        using Socket systemd = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { ReceiveTimeout = 30_000 };
        systemd.Bind(new UnixDomainSocketEndPoint($"\0{address}"));
        ServiceManager manager = new(_ => $"@{address}", NoLogger.Instance);
        using (SocketHandover first = new(manager, [], TimeProvider.System))
        {
            await using NameServers servers = await StartDaemon(settings, first);
            first.Begin();
        }

        (string stored, int[] descriptors) = Receive(systemd);
        string name = $"dns-{_sandbox.Namespace.Inode}";
        Assert.Equal(($"FDSTORE=1\nFDNAME={name}", 2), (stored, descriptors.Length));
        using Socket client = Client(isConnected: true);
        client.Send(Query("web"));

        using SocketHandover second = new(manager, descriptors.Reverse().Select(descriptor => (Renumber(descriptor), name)), TimeProvider.System);
        await using NameServers next = await StartDaemon(settings, second);

        Assert.Equal("10.50.0.5", Answer(client));
        Assert.Equal(["10.50.0.5"], _sandbox.Dig("+tcp", "web"));
        Assert.Equal($"FDSTOREREMOVE=1\nFDNAME={name}", Receive(systemd).Text);
    }

    private async Task<NameServers> StartDaemon(NameServerSettings settings, SocketHandover? handover = null)
    {
        NameServers servers = new(settings, handover);
        await servers.StartAsync(new NameSandbox(_sandbox.Path, EngineResolver: true, ResolverFile: null), TestTables.Demo(), default);
        return servers;
    }

    private Socket Client(bool isConnected)
    {
        Socket socket = _sandbox.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        socket.ReceiveTimeout = 10_000;
        if (isConnected)
        {
            socket.Connect(s_resolver);
        }

        return socket;
    }

    private static string Lookup(Socket socket, string name)
    {
        socket.SendTo(Query(name), s_resolver);
        return Answer(socket);
    }

    private static byte[] Query(string name) => [0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, (byte)name.Length, .. Encoding.ASCII.GetBytes(name), 0, 0, 1, 0, 1];

    /// <summary>The one address of a reply, which ends with it.</summary>
    private static string Answer(Socket socket)
    {
        byte[] reply = new byte[512];
        int length = socket.Receive(reply);
        Assert.True(DnsHeader.TryRead(reply, out DnsHeader header));
        Assert.Equal(DnsResponseCode.NoError, header.ResponseCode);
        return new IPAddress(reply.AsSpan(length - 4, 4)).ToString();
    }

    /// <summary>
    /// Both daemons share this process's epoll instance, which still holds the first one's numbers because the sockets stayed open. It refuses the same pair again.
    /// </summary>
    private static int Renumber(int descriptor)
    {
        const int Unused = 3000;
        int copy = LibC.fcntl(descriptor, LibC.F_DUPFD_CLOEXEC, Unused);
        Assert.Equal((true, 0), (copy >= Unused, LibC.close(descriptor)));
        return copy;
    }

    internal static unsafe (string Text, int[] Descriptors) Receive(Socket socket)
    {
        const int ControlHeaderBytes = 16;
        byte* text = stackalloc byte[256];
        byte* control = stackalloc byte[64];
        iovec part = new() { iov_base = text, iov_len = 256 };
        msghdr message = new() { msg_iov = &part, msg_iovlen = 1, msg_control = control, msg_controllen = 64 };
        int length = (int)LibC.recvmsg((int)socket.Handle, &message, LibC.MSG_CMSG_CLOEXEC);
        int count = (int)message.msg_controllen == 0 ? 0 : (*(int*)control - ControlHeaderBytes) / sizeof(int);
        return (Encoding.ASCII.GetString(text, length), new Span<int>(control + ControlHeaderBytes, count).ToArray());
    }
}
