using System.Text;
using MeshNet.Actors.Ingress;
using MeshNet.Linux.Links;
using MeshNet.Node.Ingress;
using MeshNet.Node.Tests.GatewayBridge;
using MeshNet.Protocol.Ingress;
using static MeshNet.Node.Tests.GatewayBridge.GatewayWorld;

namespace MeshNet.Node.Tests.Ingress;

/// <summary>Ports of a host that lead to services, in a real kernel with Docker's FORWARD policy.</summary>
public sealed class IngressKernelTests : IDisposable
{
    private readonly GatewayWorld _world = new();
    private readonly IngressKernel _kernel;

    public IngressKernelTests()
    {
        _kernel = new(_world.GatewayHost);
        Assert.Empty(_world.Kernel.Apply(Plan(_world.Lease(0), _world.Lease(1))).Faults);
    }

    [PrivilegedFact]
    public void A_container_is_found_by_its_way_out()
    {
        Assert.Equal(new IngressLocation(AddressOf(0)), _kernel.Locate(_world.Containers[0].ProcessId));
        _world.Containers[0].Inside.Execute("ip", "route", "delete", "default");
        Assert.StartsWith("has no default route", _kernel.Locate(_world.Containers[0].ProcessId).Error, StringComparison.Ordinal);
        _world.Containers[0].Inside.Execute("ip", "route", "add", "default", "via", "172.31.240.77");
        Assert.Contains("which is not this host", _kernel.Locate(_world.Containers[0].ProcessId).Error, StringComparison.Ordinal);
    }

    [PrivilegedFact]
    public void Who_asks_from_outside_is_seen_by_the_container_and_who_asks_from_here_gets_through()
    {
        KernelResult report = _kernel.Apply([Here(0)]);
        Assert.Empty(report.Faults);
        Assert.Equal(OutsideAddress, Meet(_world.Containers[0].Inside, Any(8080), _world.Outside, new(HostAddress, 80)));
        Assert.Equal(HostAddress, Meet(_world.Containers[0].Inside, Any(8080), _world.Host, new(HostAddress, 80)));
        Meet(_world.Containers[0].Inside, Any(8080), _world.Host, new(IPAddress.Loopback, 80));
        // Another container on the same bridge, and the very same.
        Meet(_world.Containers[0].Inside, Any(8080), _world.Containers[1].Inside, new(HostAddress, 80));
        Meet(_world.Containers[0].Inside, Any(8080), _world.Containers[0].Inside, new(HostAddress, 80));
    }

    [PrivilegedFact]
    public void Ipv6_gets_through_although_the_container_has_none()
    {
        _world.Host.Execute("ip", "address", "add", "2001:db8::1/64", "dev", "up", "nodad");
        _world.Outside.Execute("ip", "address", "add", "2001:db8::2/64", "dev", "up", "nodad");
        _kernel.Apply([Here(0)]);
        using Socket listener = _world.Containers[0].Inside.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);
        listener.Bind(Any(8080));
        listener.Listen();
        using Socket caller = _world.Outside.Namespace.CreateSocket(AddressFamily.InterNetworkV6, SocketType.Stream);
        caller.Connect(new IPEndPoint(IPAddress.Parse("2001:db8::1"), 80));
        using Socket answerer = listener.Accept();

        // Each side ends by itself, as with any connection.
        caller.Send("question"u8);
        caller.Shutdown(SocketShutdown.Send);
        Assert.Equal("question", ReadAll(answerer));
        answerer.Send("answer"u8);
        answerer.Shutdown(SocketShutdown.Send);
        Assert.Equal("answer", ReadAll(caller));
    }

    [PrivilegedTheory]
    [InlineData("192.0.2.1", false)]
    [InlineData("127.0.0.1", false)]
    [InlineData("::1", false)]
    [InlineData("2001:db8::1", false)]
    [InlineData("2001:db8::1", true)]
    [InlineData("192.0.2.1", true)]
    public void Datagrams_are_answered_from_the_address_that_was_asked(string address, bool isFromOutside)
    {
        _world.Host.Execute("ip", "address", "add", "2001:db8::1/64", "dev", "up", "nodad");
        _world.Host.Execute("ip", "address", "add", "2001:db8::3/64", "dev", "up", "nodad");
        _world.Outside.Execute("ip", "address", "add", "2001:db8::2/64", "dev", "up", "nodad");
        Assert.Empty(_kernel.Apply([new("udp", 53, [Target(0)])]).Faults);
        using Socket server = _world.Containers[0].Inside.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        server.Bind(Any(8080));
        IPEndPoint asked = new(IPAddress.Parse(address), 53);
        using Socket caller = (isFromOutside ? _world.Outside : _world.Host).Namespace.CreateSocket(asked.AddressFamily, SocketType.Dgram);
        // A connected socket hears nobody else.
        caller.Connect(asked);
        caller.ReceiveTimeout = server.ReceiveTimeout = 10_000;
        for (byte number = 1; number <= 3; number++)
        {
            caller.Send([number]);
            byte[] word = new byte[4];
            EndPoint client = Any(0);
            Assert.Equal(1, server.ReceiveFrom(word, ref client));
            server.SendTo([word[0], 9], client);
            Assert.Equal(2, caller.Receive(word));
            Assert.Equal(number, word[0]);
        }
    }

    [PrivilegedFact]
    public void Another_host_is_asked_in_this_ones_name()
    {
        // The outside host is the member's host, and a container here asks from a network of its own.
        IngressRoute elsewhere = new("tcp", 80, [new(OutsideAddress, 80, 2, IsHere: false)]);
        Assert.Empty(_kernel.Apply([elsewhere]).Faults);
        using TestNamespace client = new("client");
        _world.Host.Netlink.Links.CreateVeth(new NewVeth { Name = "lan", Peer = new VethPeer { Name = "lan", Namespace = client.Namespace } });
        _world.Host.Execute("ip", "address", "add", "198.51.100.1/24", "dev", "lan");
        _world.Host.Execute("ip", "link", "set", "lan", "up");
        client.Execute("ip", "address", "add", "198.51.100.2/24", "dev", "lan");
        client.Execute("ip", "link", "set", "lan", "up");
        Assert.Equal(HostAddress, Meet(_world.Outside, Any(80), client, new(IPAddress.Parse("198.51.100.1"), 80)));
        Assert.Equal(HostAddress, Meet(_world.Outside, Any(80), _world.Host, new(HostAddress, 80)));
    }

    [PrivilegedFact]
    public void An_open_connection_stays_where_it_is_when_its_container_is_left_out()
    {
        _kernel.Apply([Here(0)]);
        using Socket listener = _world.Containers[0].Inside.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);
        listener.Bind(Any(8080));
        listener.Listen();
        using Socket caller = _world.Outside.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);
        caller.Connect(new IPEndPoint(HostAddress, 80));
        using Socket answerer = listener.Accept();

        _kernel.Apply([Here(1)]);
        caller.Send("still here"u8);
        caller.Shutdown(SocketShutdown.Send);
        Assert.Equal("still here", ReadAll(answerer));
        Assert.Equal(OutsideAddress, Meet(_world.Containers[1].Inside, Any(8080), _world.Outside, new(HostAddress, 80)));
    }

    [PrivilegedFact]
    public void A_port_that_another_program_has_is_left_to_it_and_taken_when_it_is_free()
    {
        using (Socket other = _world.Host.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream))
        {
            other.Bind(new IPEndPoint(HostAddress, 80));
            other.Listen();
            KernelResult refused = _kernel.Apply([Here(0), Here(1) with { Port = 81 }]);
            Assert.Equal(OutsideAddress, Meet(_world.Containers[1].Inside, Any(8080), _world.Outside, new(HostAddress, 81)));
            Assert.Equal("80/tcp is in use by another program: see 'ss -lntup'", refused.Faults.Select(fault => $"{fault.Key} {fault.Message}").Single());
            using Socket caller = _world.Outside.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);
            caller.Connect(new IPEndPoint(HostAddress, 80));
            other.Accept().Dispose();
        }

        Assert.Empty(_kernel.Reconcile([Here(0)]).Faults);
        using Socket late = _world.Host.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);
        late.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        Assert.Equal(SocketError.AddressAlreadyInUse, Assert.Throws<SocketException>(() => late.Bind(Any(80))).SocketErrorCode);
    }

    [PrivilegedFact]
    public void A_port_that_a_container_publishes_is_left_to_it()
    {
        _world.Kernel.Apply(Plan(_world.Lease(0), _world.Lease(1, new PublishedPort("tcp", null, 80, 80))));
        KernelResult refused = _kernel.Apply([Here(0)]);
        Assert.Equal("80/tcp", refused.Faults.Single().Key);
        Assert.StartsWith("is published by container 000000000000", refused.Faults.Single().Message, StringComparison.Ordinal);
    }

    [PrivilegedTheory]
    [InlineData("nft", "delete", "table", "ip", "meshnet_ingress")]
    [InlineData("nft", "flush", "chain", "ip", "meshnet_ingress", "ports")]
    [InlineData("iptables", "-F", "meshnet_ingress")]
    [InlineData("iptables", "-D", "FORWARD", "-j", "meshnet_ingress")]
    public void What_somebody_breaks_is_mended_and_told(params string[] breaking)
    {
        _kernel.Apply([Here(0)]);
        Assert.Empty(_kernel.Reconcile([Here(0)]).Edits);
        _world.Host.Execute(breaking[0], breaking[1..]);
        Assert.Single(_kernel.Reconcile([Here(0)]).Edits);
        Assert.Equal(OutsideAddress, Meet(_world.Containers[0].Inside, Any(8080), _world.Outside, new(HostAddress, 80)));
    }

    [PrivilegedFact]
    public void The_chain_that_docker_creates_after_a_boot_comes_first_and_causes_no_edit()
    {
        _world.Host.Execute("sh", "-ec", "iptables -D FORWARD -j DOCKER-USER; iptables -F DOCKER-USER; iptables -X DOCKER-USER");
        Assert.Empty(_kernel.Reconcile([Here(0)]).Faults);
        _world.Host.Execute("sh", "-ec", "iptables -N DOCKER-USER; iptables -I FORWARD -j DOCKER-USER");

        Assert.True(_kernel.Reconcile([Here(0)]).IsUnchanged);

        Assert.Equal(OutsideAddress, Meet(_world.Containers[0].Inside, Any(8080), _world.Outside, new(HostAddress, 80)));
        _world.Host.Execute("iptables", "-A", "DOCKER-USER", "-m", "conntrack", "--ctorigdstport", "80", "-j", "DROP");
        Assert.True(AreApart(_world.Containers[0].Inside, Any(8080), _world.Outside, new(HostAddress, 80)));
    }

    [PrivilegedFact]
    public void The_next_life_of_the_daemon_finds_all_right_and_nothing_remains_after_the_last_service()
    {
        IngressRoute both = new("tcp", 80, [Target(0), Target(0), Target(0) with { Members = 3 }]);
        _kernel.Apply([both]);
        _kernel.Dispose();
        Assert.Equal(OutsideAddress, Meet(_world.Containers[0].Inside, Any(8080), _world.Outside, new(HostAddress, 80)));

        // A program that a parallel test is starting may still hold a copy of the listener.
        Assert.True(Eventually.Holds(() => _world.Kernel.PortError(new("tcp", null, 80, 80)) is null));
        using IngressKernel next = new(_world.GatewayHost);
        Assert.Empty(next.Reconcile([both]).Edits);
        Assert.Equal(2, next.Apply([]).Edits.Count);
        Assert.DoesNotContain("ingress", _world.Host.Execute("nft", "list", "ruleset"), StringComparison.Ordinal);
        Assert.Empty(next.Reconcile([]).Edits);
    }

    public void Dispose()
    {
        _kernel.Dispose();
        _world.Dispose();
    }

    private static IngressTarget Target(int container) => new(Ipv4.ToAddress(AddressOf(container)), 8080, 1, IsHere: true);

    private static IngressRoute Here(int container) => new("tcp", 80, [Target(container)]);

    private static string ReadAll(Socket socket)
    {
        socket.ReceiveTimeout = 10_000;
        StringBuilder text = new();
        byte[] buffer = new byte[256];
        for (int read; (read = socket.Receive(buffer)) > 0;)
        {
            text.Append(Encoding.ASCII.GetString(buffer, 0, read));
        }

        return text.ToString();
    }
}
