using MeshNet.Linux.Conntrack;
using MeshNet.Node.Tests.Driver;
using static MeshNet.Node.Tests.GatewayBridge.GatewayWorld;

namespace MeshNet.Node.Tests.GatewayBridge;

/// <summary>A sender of UDP who goes on from one port reaches what is published now, and not what was.</summary>
public sealed class PublishedConnectionsTests
{
    private static readonly PublishedPort Dns = new("udp", null, 8053, 53);

    [PrivilegedFact]
    public void Who_sent_before_the_port_was_published_reaches_the_container_with_his_next_packet()
    {
        using GatewayWorld world = new();
        world.Kernel.Apply(Plan(world.Lease(0)));
        using Socket caller = world.Outside.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        caller.Connect(new IPEndPoint(HostAddress, 8053));
        Send(caller);

        world.Kernel.Apply(Plan(world.Lease(0, Dns)));
        using Socket server = Listen(world.Containers[0]);
        Send(caller);
        Assert.Equal(1, Receive(server));
    }

    [PrivilegedFact]
    public void A_port_that_moves_to_another_container_takes_its_callers_along()
    {
        using GatewayWorld world = new();
        world.Kernel.Apply(Plan(world.Lease(0, Dns), world.Lease(1)));
        using Socket first = Listen(world.Containers[0]);
        using Socket second = Listen(world.Containers[1]);
        using Socket caller = world.Outside.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        caller.Connect(new IPEndPoint(HostAddress, 8053));
        Send(caller);
        Assert.Equal(1, Receive(first));

        world.Kernel.Apply(Plan(world.Lease(0), world.Lease(1, Dns)));
        Send(caller);
        Assert.Equal(1, Receive(second));
    }

    /// <summary>Else its next packet would be judged by the former rules, and once only.</summary>
    [PrivilegedFact]
    public void A_connection_is_kept_while_the_rules_are_refused_and_forgotten_once_they_are_there()
    {
        using GatewayWorld world = new();
        world.Kernel.Apply(Plan(world.Lease(0, Dns), world.Lease(1)));
        using Socket first = Listen(world.Containers[0]);
        using Socket second = Listen(world.Containers[1]);
        using Socket caller = world.Outside.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        caller.Connect(new IPEndPoint(HostAddress, 8053));
        Send(caller);
        Assert.Equal(1, Receive(first));

        PublishedPort refused = Dns with { Protocol = "nothing that nftables knows" };
        Assert.NotEmpty(world.Kernel.Apply(Plan(world.Lease(0), world.Lease(1, Dns, refused))).Faults);
        Send(caller);
        Assert.Equal(1, Receive(first));

        Assert.Empty(world.Kernel.Apply(Plan(world.Lease(0), world.Lease(1, Dns))).Faults);
        Send(caller);
        Assert.Equal(1, Receive(second));
    }

    [PrivilegedFact]
    public void A_call_from_a_ports_former_holder_keeps_it_from_nobody()
    {
        using GatewayWorld world = new();
        world.Kernel.Apply(Plan(world.Lease(0), world.Lease(1)));
        using Socket first = Listen(world.Containers[0]);
        using Socket second = Listen(world.Containers[1]);
        using Socket peer = world.Outside.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        peer.Connect(new IPEndPoint(HostAddress, 53));
        Call(first);

        world.Kernel.Apply(Plan(world.Lease(0), world.Lease(1, Dns with { HostPort = 53 })));
        Send(peer);
        Assert.Equal(1, Receive(second));

        world.Kernel.Apply(Plan(world.Lease(0), world.Lease(1)));
        Call(second);
        world.Kernel.Apply(Plan(world.Lease(0)));
        Call(first);

        // The peer is connected, so it hears only port 53.
        void Call(Socket server)
        {
            server.SendTo([1], peer.LocalEndPoint!);
            Assert.Equal(1, Receive(peer));
        }
    }

    [PrivilegedFact]
    public void Other_connections_are_left_alone()
    {
        using GatewayWorld world = new();
        world.Kernel.Apply(Plan(world.Lease(0), world.Lease(1, Dns with { HostPort = 9053 })));
        using Socket other = Listen(world.Containers[1]);
        using Socket caller = world.Outside.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        caller.Connect(new IPEndPoint(HostAddress, 9053));
        Send(caller);
        Assert.Equal(1, Receive(other));
        using ConntrackOperations table = ConntrackOperations.Open(world.Host.Namespace);
        ConntrackEntry before = Assert.Single(table.List((protocol, port) => (protocol, port) is (17, 9053)));
        Assert.Equal((17, HostAddress, 9053), (before.Protocol, before.Destination, before.Port));
        Assert.Empty(table.List((protocol, port) => (protocol, port) is (6, 9053) or (17, 8053)));

        world.Kernel.Apply(Plan(world.Lease(0, Dns), world.Lease(1, Dns with { HostPort = 9053 })));
        Assert.Equal(before.Id.AsEnumerable(), Assert.Single(table.List((_, port) => port == 9053)).Id.AsEnumerable());
        Assert.Equal(1, table.Delete([before]));
        Assert.Equal(0, table.Delete([before]));
    }

    private static Socket Listen(Sandbox container)
    {
        Socket socket = container.Inside.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        socket.Bind(Any(53));
        return socket;
    }

    /// <summary>Nobody may listen yet, which the host says to the caller's next call.</summary>
    private static void Send(Socket caller)
    {
        try
        {
            caller.Send([1]);
        }
        catch (SocketException refused) when (refused.SocketErrorCode == SocketError.ConnectionRefused)
        {
            caller.Send([1]);
        }
    }

    private static int Receive(Socket server)
    {
        server.ReceiveTimeout = 5000;
        return server.Receive(new byte[16]);
    }
}
