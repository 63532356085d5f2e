using MeshNet.Actors.Dns;
using MeshNet.Dns;
using MeshNet.Linux.Dns;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Node.Tests.Dns;

/// <summary>Connections to an address that nobody has, in a namespace that is client and containers at once.</summary>
public sealed class VirtualIpRulesTests : IDisposable
{
    private const int Port = 8080;

    private static readonly IPAddress Service = IPAddress.Parse("10.50.0.200");
    private static readonly IPAddress First = IPAddress.Parse("10.50.0.5");
    private static readonly IPAddress Second = IPAddress.Parse("10.50.0.6");

    private readonly TestSandbox _sandbox = new();

    public void Dispose() => _sandbox.Dispose();

    [PrivilegedFact]
    public async Task New_connections_are_spread_over_those_that_are_there_and_old_ones_stay()
    {
        VirtualIpRules rules = Rules(First, Second);
        using Socket first = Listen(First);
        using Socket second = Listen(Second);
        for (int i = 0; i < 60; i++)
        {
            using Socket client = Connect(SocketType.Stream);
        }

        int ofFirst = Accepted(first);
        Assert.InRange(ofFirst, 10, 50);
        Assert.Equal(60 - ofFirst, Accepted(second));

        using Socket kept = Connect(SocketType.Stream);
        bool isFirst = first.Poll(0, SelectMode.SelectRead);
        using Socket served = await (isFirst ? first : second).AcceptAsync();
        Assert.True(rules.Apply([Address(isFirst ? Second : First)]).IsUnchanged);
        Assert.Equal(1, await kept.SendAsync(new byte[1]));
        Assert.Equal(1, await served.ReceiveAsync(new byte[1]));
        using Socket another = Connect(SocketType.Stream);
        Assert.Equal(1, Accepted(isFirst ? second : first));
    }

    [PrivilegedFact]
    public void A_sender_of_udp_who_goes_on_reaches_another_when_his_container_has_left()
    {
        VirtualIpRules rules = Rules(First);
        using Socket first = Bind(First, SocketType.Dgram);
        using Socket second = Bind(Second, SocketType.Dgram);
        using Socket client = Connect(SocketType.Dgram);
        client.Send(new byte[1]);
        Assert.Equal(1, first.Receive(new byte[9]));

        Assert.True(rules.Apply([Address(Second)]).IsUnchanged);
        client.Send(new byte[2]);
        Assert.Equal(2, second.Receive(new byte[9]));
    }

    [PrivilegedTheory]
    [InlineData("true")]
    [InlineData("iptables -A INPUT -d 10.50.0.5 -p tcp --dport 8080 -j DROP")]
    public async Task A_connection_to_a_container_that_has_closed_or_gone_reaches_the_next(string change)
    {
        VirtualIpRules rules = Rules(First);
        Assert.True(rules.Apply([Address(First) with { MayRetry = true }]).Succeeded);
        Assert.Equal("", _sandbox.Execute("sh", "-ec", change).Error);
        using Socket second = Listen(Second);
        using Socket client = _sandbox.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);

        Task connecting = client.ConnectAsync(Service, Port);
        Assert.True(rules.Apply([Address(Second) with { MayRetry = true }]).Succeeded);

        await connecting.WaitAsync(TimeSpan.FromSeconds(20));
        Assert.False(rules.AreAltered());
    }

    [PrivilegedFact]
    public void A_half_closed_connection_is_tracked_as_long_as_an_open_one()
    {
        Rules(First);
        string[] timeouts = _sandbox.Execute("sysctl", "-n", "net.netfilter.nf_conntrack_tcp_timeout_close_wait", "net.netfilter.nf_conntrack_tcp_timeout_established")
            .Output.Split('\n');
        Assert.Equal(("432000", "432000"), (timeouts[0], timeouts[1]));
    }

    [PrivilegedFact]
    public void Rules_that_are_gone_with_their_last_service_leave_nothing()
    {
        VirtualIpRules rules = Rules(First);
        Assert.Contains(VirtualIpRules.Table, _sandbox.Tables(), StringComparison.Ordinal);
        Assert.True(rules.Apply([]).IsUnchanged);
        Assert.Equal("", _sandbox.Tables());
    }

    /// <summary>Without them, connections that are open would end whenever the daemon is restarted.</summary>
    [PrivilegedFact]
    public async Task Virtual_ip_rules_stay_when_the_daemon_stops_and_go_when_the_container_leaves_the_network()
    {
        await using NameServers servers = new(new NameServerSettings());
        NameSandbox place = new(_sandbox.Path, EngineResolver: false, ResolverFile: null);
        INameServer former = await servers.StartAsync(place, TestTables.Demo(virtualIp: $"{Service}"), default);
        await former.ApplyAsync([Address(First)]);
        await former.DisposeAsync();
        Assert.Equal($"table ip {VirtualIpRules.Table}", _sandbox.Tables().Trim());

        INameServer next = await servers.StartAsync(place, TestTables.Demo(virtualIp: $"{Service}"), default);
        next.Publish(NameTable.Empty);
        await next.DisposeAsync();
        Assert.Equal("", _sandbox.Tables());
    }

    [PrivilegedFact]
    public void An_earlier_daemons_rules_for_a_service_that_has_ended_are_found_and_removed()
    {
        Rules(First);
        VirtualIpRules next = new(_sandbox.Namespace, _sandbox.Path);
        Assert.True(next.FindInherited());
        Assert.True(next.Apply([]).Succeeded);
        Assert.Equal("", _sandbox.Tables());
        Assert.False(next.FindInherited());
    }

    private VirtualIpRules Rules(params IPAddress[] containers)
    {
        foreach (string address in new[] { $"{First}/16", $"{Second}/16" })
        {
            Assert.Equal("", _sandbox.Execute("ip", "address", "add", address, "dev", "lo").Error);
        }

        Assert.Equal("", _sandbox.Execute("ip", "link", "set", "lo", "up").Error);
        VirtualIpRules rules = new(_sandbox.Namespace, _sandbox.Path);
        Assert.True(rules.Apply([Address(containers)]).IsUnchanged);
        return rules;
    }

    private static VirtualIp Address(params IPAddress[] containers) => new(Unit(Service), [.. containers.Select(Unit)]);

    private static uint Unit(IPAddress address)
    {
        Assert.True(Ipv4.TryParse(address.ToString(), out uint unit));
        return unit;
    }

    private Socket Listen(IPAddress address)
    {
        Socket socket = Bind(address, SocketType.Stream);
        socket.Listen(100);
        return socket;
    }

    private Socket Bind(IPAddress address, SocketType type)
    {
        Socket socket = _sandbox.Namespace.CreateSocket(AddressFamily.InterNetwork, type);
        socket.ReceiveTimeout = 5000;
        socket.Bind(new IPEndPoint(address, Port));
        return socket;
    }

    private Socket Connect(SocketType type)
    {
        Socket socket = _sandbox.Namespace.CreateSocket(AddressFamily.InterNetwork, type);
        socket.Connect(new IPEndPoint(Service, Port));
        return socket;
    }

    /// <summary>How many connections wait, which are taken and closed.</summary>
    private static int Accepted(Socket listener)
    {
        int count = 0;
        while (listener.Poll(0, SelectMode.SelectRead))
        {
            listener.Accept().Dispose();
            count++;
        }

        return count;
    }
}
