using System.Text;
using MeshNet.Actors.Ingress;
using MeshNet.Features.Ingress;
using MeshNet.Features.Ports;
using MeshNet.Linux.Links;
using MeshNet.Node.Tests.GatewayBridge;
using MeshNet.Protocol.Ingress;
using static MeshNet.Node.Tests.GatewayBridge.GatewayWorld;

namespace MeshNet.Node.Tests.Ingress;

/// <summary>Ports of a host that lead to services, in a real kernel with Docker's FORWARD policy.</summary>
public sealed class IngressKernelTests : IDisposable
{
    private const string EgressLink = "$(ip route show default | cut -d' ' -f5)";
    private const string Strict = "sysctl -qw net.ipv4.conf.all.rp_filter=1 net.ipv4.conf.all.src_valid_mark=1";

    private const string Vpn =
        "ip link add wg0 up type bridge; ip address add 10.8.0.2/24 dev wg0; ip route add default dev wg0";

    /// <summary>As on a macvlan network, the default route does not pass the host.</summary>
    private const string NoBridge = $"ip link delete {EgressLink}; {Vpn} via 10.8.0.1";

    private readonly GatewayWorld _world = new();
    private readonly IngressKernel _kernel;

    public IngressKernelTests()
    {
        _kernel = new(_world.GatewayHost, _world.Ports);
        Assert.Empty(_world.Kernel.Apply(Plan(_world.Lease(0), _world.Lease(1))).Faults);
    }

    [PrivilegedTheory]
    [InlineData(20)]
    [InlineData(10_000)]
    public void A_range_leaves_out_a_port_that_the_daemon_binds_later(int count)
    {
        IngressRoute route = Range("udp", count);
        using HostPorts ports = new(_world.GatewayHost) { OwnUdpPorts = [route.Port] };
        IngressKernel kernel = new(_world.GatewayHost, ports);
        Assert.Contains($"except for {route.Port},", Assert.Single(kernel.Apply([route]).Faults).Message);

        using Socket own = Serve(_world.Host, Any(route.Port), SocketType.Dgram);
        using Socket peer = _world.Outside.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        peer.SendTo([1], new IPEndPoint(HostAddress, route.Port));
        Assert.True(own.Poll(TimeSpan.FromSeconds(10), SelectMode.SelectRead));
    }

    [PrivilegedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_connection_that_a_container_refuses_reaches_the_next(bool isProxied)
    {
        IngressRoute next = Here(1) with { MayRetry = true };
        IngressRoute closed = Here(0) with { MayRetry = true };
        Assert.Empty(_kernel.Apply([closed with { Containers = [.. closed.Containers, .. next.Containers] }]).Faults);
        using Socket server = Serve(_world.Containers[1].Inside, Any(8080));
        TestNamespace side = isProxied ? _world.Host : _world.Outside;
        using Socket client = side.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);

        Task connecting = client.ConnectAsync(isProxied ? IPAddress.Loopback : HostAddress, 80);
        Assert.Empty(_kernel.Apply([next]).Faults);

        await connecting.WaitAsync(TimeSpan.FromSeconds(20));
        Assert.True(server.Poll(TimeSpan.FromSeconds(20), SelectMode.SelectRead));
    }

    [PrivilegedFact]
    public async Task A_port_that_no_container_has_open_is_refused_after_the_retries()
    {
        IngressRoute route = Here(0) with { MayRetry = true };
        _kernel.Apply([route]);
        using Socket client = _world.Outside.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);

        SocketException refusal = await Assert.ThrowsAsync<SocketException>(
            () => client.ConnectAsync(HostAddress, 80).WaitAsync(TimeSpan.FromSeconds(20)));

        Assert.Equal(SocketError.ConnectionRefused, refusal.SocketErrorCode);
        Assert.True(_kernel.Reconcile([route]).IsUnchanged);
    }

    [PrivilegedFact]
    public void A_container_without_outbound_traffic_gets_no_ingress()
    {
        Shell(0, $"ip link delete {EgressLink}");
        Assert.StartsWith("has no default route", Attach(0).Error, StringComparison.Ordinal);
    }

    [PrivilegedFact]
    public void The_next_holder_of_a_containers_address_gets_none_of_its_connections()
    {
        _kernel.Apply([Here(0)]);
        Shell(0, $"ip link delete {EgressLink}");
        Shell(1, $"ip address add {Ipv4.ToAddress(AddressOf(0))}/20 dev {EgressLink}");

        Assert.True(AreApart(_world.Containers[1].Inside, Any(8080), _world.Outside, new(HostAddress, 80)));
    }

    [PrivilegedTheory]
    [InlineData("true")]
    [InlineData(Strict)]
    [InlineData($"iptables -P INPUT DROP; iptables -A INPUT -i {EgressLink} -j ACCEPT")]
    [InlineData("iptables -P OUTPUT DROP; iptables -A OUTPUT -o eth+ -j ACCEPT")]
    [InlineData("iptables -P INPUT DROP; iptables -A INPUT -d 172.16.0.0/12 -j ACCEPT")]
    [InlineData("ip rule add priority 2 table main")]
    [InlineData($"{Strict}; {Vpn} table 51820; ip rule add not fwmark 51820 table 51820")]
    [InlineData($"{Vpn}; iptables -A OUTPUT ! -o wg0 -j REJECT")]
    [InlineData($"ip route delete default; {Vpn}")]
    [InlineData($"{Strict}; {NoBridge}")]
    public void A_container_with_its_own_firewall_or_routes_is_reached(string change)
    {
        _kernel.Apply([Here(0)]);
        Shell(0, change);

        Assert.Empty(_kernel.Apply([Here(0), Here(0, "udp")]).Faults);

        Assert.Equal(OutsideAddress, AskFromOutside());
        using Socket server = Serve(_world.Containers[0].Inside, Any(8080), SocketType.Dgram);
        using Socket caller = Serve(_world.Outside, Any(0), SocketType.Dgram);
        caller.Connect(HostAddress, 80);
        caller.Send([1]);
        EndPoint client = Any(0);
        server.ReceiveFrom(new byte[1], ref client);
        server.SendTo(new byte[4000], client);
        Assert.Equal(4000, caller.Receive(new byte[4000]));
    }

    [PrivilegedTheory]
    [InlineData("REDIRECT --to-ports 81")]
    [InlineData("DNAT --to-destination 10.99.0.2:81")]
    public void A_containers_own_nat_rules_apply(string target)
    {
        _kernel.Apply([Here(0)]);
        Shell(0, $"{Strict}; ip link set lo up; ip address add 10.99.0.2/32 dev lo");
        Shell(0, $"iptables -t nat -A PREROUTING -p tcp --dport 8080 -j {target}");

        Assert.Equal(OutsideAddress, Meet(_world.Containers[0].Inside, Any(81), _world.Outside, new(HostAddress, 80)));
        Meet(_world.Containers[0].Inside, Any(81), _world.Host, new(IPAddress.Loopback, 80));
    }

    [PrivilegedFact]
    public void A_container_that_flushes_its_rules_is_still_reached()
    {
        _kernel.Apply([Here(0)]);
        Shell(0, "nft flush ruleset");

        Assert.Equal(OutsideAddress, AskFromOutside());
    }

    [PrivilegedTheory]
    [InlineData("iptables -A INPUT -s 192.0.2.2 -j DROP")]
    [InlineData($"iptables -A INPUT -i {EgressLink} -s 192.0.2.2 -j DROP")]
    [InlineData("iptables -A INPUT -d 172.31.240.2 -s 192.0.2.2 -j DROP")]
    [InlineData($"iptables -A INPUT -i lo; nft add rule filter INPUT iif {EgressLink} ip saddr 192.0.2.2 drop")]
    public void A_ban_inside_the_container_applies(string ban)
    {
        _kernel.Apply([Here(0)]);
        Shell(0, ban);

        _kernel.Apply([Here(0)]);

        Assert.True(AreApart(_world.Containers[0].Inside, Any(8080), _world.Outside, new(HostAddress, 80)));
        Meet(_world.Containers[0].Inside, Any(8080), _world.Host, new(HostAddress, 80));
    }

    [PrivilegedFact]
    public void A_running_container_that_leaves_its_service_is_left_as_it_was()
    {
        string before = State();
        _kernel.Apply([Here(0, "udp")]);
        Assert.NotEqual(before, State());

        Assert.Empty(_kernel.Apply([]).Faults);

        Assert.Equal(before, State());

        string State() => _world.Containers[0].Inside.Execute("sh", "-ec", "ip rule; nft list tables; ip -o link | cut -d: -f2");
    }

    [PrivilegedFact]
    public void A_server_that_listens_only_at_its_egress_address_is_reached_there()
    {
        using Socket server = _world.Containers[0].Inside.Namespace.CreateSocket(HostAddress.AddressFamily, SocketType.Stream);
        server.Bind(new IPEndPoint(Ipv4.ToAddress(AddressOf(0)), 8080));
        server.Listen();
        _kernel.Apply([Here(0)]);

        using Socket caller = _world.Outside.Namespace.CreateSocket(HostAddress.AddressFamily, SocketType.Stream);
        caller.Connect(new IPEndPoint(HostAddress, 80));

        using Socket accepted = server.Accept();
        Assert.Equal(caller.LocalEndPoint, accepted.RemoteEndPoint);
    }

    [PrivilegedFact]
    public void An_ingress_link_carries_no_other_connections()
    {
        Shell(0, NoBridge);
        IngressRoute route = Here(0);
        _kernel.Apply([route]);
        _world.Host.Execute("iptables", "-P", "FORWARD", "ACCEPT");
        IPAddress onLink = route.Targets[0].Address;
        Assert.True(AreApart(_world.Containers[0].Inside, Any(8080), _world.Containers[1].Inside, new(onLink, 8080)));

        Shell(0, $"ip route add {HostAddress} dev mni0 src {onLink}");
        Assert.True(AreApart(_world.Host, Any(22), _world.Containers[0].Inside, new(HostAddress, 22)));
    }

    [PrivilegedFact]
    public void Who_asks_from_outside_is_seen_by_the_container_and_who_asks_from_here_gets_through()
    {
        KernelResult report = _kernel.Apply([Here(0)]);
        Assert.Empty(report.Faults);
        Assert.Equal(OutsideAddress, Meet(_world.Containers[0].Inside, Any(8080), _world.Outside, new(HostAddress, 80)));
        Assert.Equal(HostAddress, Meet(_world.Containers[0].Inside, Any(8080), _world.Host, new(HostAddress, 80)));
        IPAddress local = Meet(_world.Containers[0].Inside, Any(8080), _world.Host, new(IPAddress.Loopback, 80));
        Assert.Equal(Ipv4.ToAddress(Subnet.Start + 1), local);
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
        Assert.False(LocalUnderlay.IsPrivate(((IPEndPoint)answerer.RemoteEndPoint!).Address));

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
        Assert.Empty(_kernel.Apply([Here(0, "udp") with { Port = 53 }]).Faults);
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

        _kernel.Apply([Here(1) with { Containers = [.. Here(0).Containers, .. Here(1).Containers] }]);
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

        // A process that another test forks keeps the closed listener open until its exec.
        Assert.True(Eventually.Holds(() => _kernel.Reconcile([Here(0)]).Faults.Count == 0));
        using Socket late = _world.Host.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);
        late.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        Assert.Equal(SocketError.AddressAlreadyInUse, Assert.Throws<SocketException>(() => late.Bind(Any(80))).SocketErrorCode);
    }

    [PrivilegedFact]
    public void A_udp_server_that_calls_its_peer_gets_its_port_back_and_leaves_it_to_a_successor()
    {
        using Socket peer = Serve(_world.Outside, Any(5060), SocketType.Dgram);
        peer.SendTo([1], new IPEndPoint(HostAddress, 8080));
        using Socket first = Serve(_world.Containers[0].Inside, Any(8080), SocketType.Dgram);
        using Socket second = Serve(_world.Containers[1].Inside, Any(8080), SocketType.Dgram);
        Assert.NotEqual(8080, Call(first));

        _kernel.Apply([new("udp", 8080, [])]);
        _kernel.Apply([Here(0, "udp") with { Port = 8080 }]);
        Assert.Equal(8080, Call(first));

        _kernel.Apply([Here(1, "udp") with { Port = 8080 }]);
        Assert.Equal(8080, Call(second));

        int Call(Socket server)
        {
            EndPoint seen = new IPEndPoint(OutsideAddress, 5060);
            server.SendTo([1], seen);
            peer.ReceiveFrom(new byte[1], ref seen);
            return ((IPEndPoint)seen).Port;
        }
    }

    [PrivilegedFact]
    public void A_port_has_one_owner_even_if_both_features_ask_at_once()
    {
        PublishedPort port = new("tcp", null, 80, 80);
        _kernel.Apply([Here(0)]);
        Assert.Contains("as an ingress port", _world.Kernel.PortError(port));

        _world.Kernel.Apply(Plan(_world.Lease(0), _world.Lease(1, port)));

        Assert.StartsWith("is published by", Assert.Single(_kernel.Reconcile([Here(0)]).Faults).Message);
        Meet(_world.Containers[1].Inside, Any(80), _world.Outside, new(HostAddress, 80));
    }

    [PrivilegedFact]
    public void A_published_port_is_reserved_and_served_only_in_its_address_family()
    {
        GatewayLease ipv6 = _world.Lease(0, new PublishedPort("tcp", IPAddress.IPv6Any, 80, 80));
        Assert.Empty(_world.Kernel.Apply(Plan(ipv6)).Faults);
        Assert.True(AreApart(_world.Containers[0].Inside, Any(80), _world.Outside, new(HostAddress, 80)));

        PublishedPort ipv4 = new("tcp", IPAddress.Any, 80, 80);
        Assert.Null(_world.Kernel.PortError(ipv4));
        Assert.Empty(_world.Kernel.Apply(Plan(ipv6, _world.Lease(1, ipv4))).Faults);

        Meet(_world.Containers[0].Inside, Any(80), _world.Host, new(IPAddress.IPv6Loopback, 80));
        Meet(_world.Containers[1].Inside, Any(80), _world.Outside, new(HostAddress, 80));
        Assert.Throws<SocketException>(() => Serve(_world.Host, Any(80)));
    }

    [PrivilegedTheory]
    [InlineData(-100, false)]
    [InlineData(-110, true)]
    public void Nat_rules_that_precede_ingress_are_found(int priority, bool isFound)
    {
        _kernel.Apply([Here(0)]);
        _world.Host.Execute("nft", $"table ip mine {{ chain c {{ type nat hook prerouting priority {priority}; }}; }}");

        Assert.Equal(isFound, _kernel.FindEarlierRules() is not null);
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
        IngressTarget target = Here(0).Targets[0];
        IngressRoute both = Here(0) with { Targets = [target, target, target with { Members = 3 }] };
        _kernel.Apply([both]);
        _world.Ports.Dispose();
        Assert.Equal(OutsideAddress, Meet(_world.Containers[0].Inside, Any(8080), _world.Outside, new(HostAddress, 80)));

        // A program that a parallel test is starting may still hold a copy of the listener.
        Assert.True(Eventually.Holds(() => _world.Kernel.PortError(new("tcp", null, 80, 80)) is null));
        using HostPorts ports = new(_world.GatewayHost);
        IngressKernel next = new(_world.GatewayHost, ports);
        Assert.Empty(next.Reconcile([both]).Edits);
        Assert.Equal(2, next.Apply([]).Edits.Count);
        Assert.DoesNotContain("ingress", _world.Host.Execute("nft", "list", "ruleset"), StringComparison.Ordinal);
        Assert.Equal(
            "local 252.0.0.1 dev mn_gwbridge table local scope host",
            _world.Host.Execute("sh", "-c", "ip r s table all proto 109; ip neigh show nud permanent").Trim());
        Assert.Empty(next.Reconcile([]).Edits);
    }

    [PrivilegedTheory]
    [InlineData(20, 10_000, 20)]
    [InlineData(1024, 12_000, 1)]
    [InlineData(10_000, 10_000, 1)]
    public void Each_port_of_a_range_leads_to_its_counterpart_for_every_client(int count, ushort inside, int sockets)
    {
        IngressRoute route = Range("tcp", count, inside);
        Assert.Empty(_kernel.Apply([route]).Faults);

        TestNamespace server = _world.Containers[0].Inside;
        foreach (int offset in new[] { 0, count / 2, count - 1 })
        {
            IPEndPoint at = Any(inside + offset);
            int port = route.Port + offset;
            Assert.Equal(OutsideAddress, Meet(server, at, _world.Outside, new(HostAddress, port)));
            Meet(server, at, _world.Host, new(IPAddress.Loopback, port));
            Meet(server, at, _world.Host, new(IPAddress.IPv6Loopback, port));
            Meet(server, at, _world.Containers[1].Inside, new(HostAddress, port));
        }

        Assert.True(AreApart(server, Any(inside + count), _world.Outside, new(HostAddress, route.Port + count)));
        Assert.Equal(sockets, _world.Host.Execute("ss", "-Hltn").Trim().Split('\n').Length);
        Assert.True(_kernel.Reconcile([route]).IsUnchanged);
        _kernel.Apply([]);
        Assert.DoesNotContain("ingress", _world.Host.Execute("nft", "list", "tables"), StringComparison.Ordinal);
    }

    [PrivilegedTheory]
    [InlineData("192.0.2.1")]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public void One_udp_socket_talks_to_several_ports_of_a_large_range(string text)
    {
        Assert.Empty(_kernel.Apply([Range("udp", 10_000)]).Faults);
        IPAddress address = IPAddress.Parse(text);
        TestNamespace side = IPAddress.IsLoopback(address) ? _world.Host : _world.Outside;
        using Socket caller = side.Namespace.CreateSocket(address.AddressFamily, SocketType.Dgram);
        caller.ReceiveTimeout = 10_000;
        int[] ports = [15_000, 10_000, 19_999];
        foreach (int port in ports)
        {
            using Socket server = Serve(_world.Containers[0].Inside, Any(port), SocketType.Dgram);
            EndPoint asked = new IPEndPoint(address, port);
            caller.SendTo([1], asked);
            EndPoint client = Any(0);
            server.ReceiveFrom(new byte[1], ref client);
            server.SendTo([2], client);
            caller.ReceiveFrom(new byte[1], ref asked);
            Assert.Equal(new IPEndPoint(address, port), asked);
        }
    }

    [PrivilegedTheory]
    [InlineData(20)]
    [InlineData(10_000)]
    public void A_range_leaves_a_program_of_the_host_its_port(int count)
    {
        using Socket program = Serve(_world.Host, Any(10_000));

        KernelFault fault = Assert.Single(_kernel.Apply([Range("tcp", count)]).Faults);

        Assert.Equal("is open except for 10000, which this host already uses", fault.Message);
        foreach (TestNamespace side in new[] { _world.Outside, _world.Host })
        {
            using Socket caller = side.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);
            caller.Connect(HostAddress, 10_000);
            Assert.True(program.Poll(TimeSpan.FromSeconds(10), SelectMode.SelectRead));
            program.Accept().Dispose();
            Meet(_world.Containers[0].Inside, Any(10_001), side, new(HostAddress, 10_001));
        }
    }

    [PrivilegedFact]
    public void A_program_that_starts_inside_a_large_range_has_its_port_without_the_daemon()
    {
        _kernel.Apply([Range("tcp", 10_000)]);
        _world.Ports.Dispose();

        Assert.Equal(OutsideAddress, Meet(_world.Host, Any(12_345), _world.Outside, new(HostAddress, 12_345)));
    }

    [PrivilegedTheory]
    [InlineData("0.0.0.0:8080", "true", null)]
    [InlineData("0.0.0.0:8080", "iptables -A OUTPUT -p udp -j REJECT", null)]
    [InlineData("0.0.0.0:80", "true", "does not listen on 8080/tcp, but on 80/tcp")]
    [InlineData("127.0.0.11:80", "true", "does not listen on 8080/tcp, or on any other TCP port")]
    [InlineData("127.0.0.1:8080", "true", "listens on 8080/tcp only at 127.0.0.1, not at 0.0.0.0")]
    [InlineData("0.0.0.0:8080", "iptables -A OUTPUT ! -o wg0 -j REJECT",
        "has a firewall that blocks its reply to a test packet")]
    [InlineData("0.0.0.0:8080", "iptables -P INPUT DROP", "has a firewall that drops a test packet")]
    public void An_unserved_port_is_found_without_a_connection_to_the_server(string at, string rule, string? why)
    {
        Shell(0, $"ip link set lo up; {rule}");
        using Socket server = Serve(_world.Containers[0].Inside, IPEndPoint.Parse(at));
        _kernel.Apply([Here(0)]);

        Assert.Equal(why, Attach(0).Findings.SingleOrDefault()?.Reason);
        Assert.False(server.Poll(TimeSpan.Zero, SelectMode.SelectRead));
    }

    [PrivilegedFact]
    public void A_new_uplink_bridge_changes_the_rules_without_counting_as_a_repair()
    {
        _kernel.Apply([Here(0)]);
        _world.Host.Execute(
            "sh", "-ec", "ip link add br0 type bridge; ip link add eth7 master br0 type veth peer eth8");

        Assert.True(_kernel.Reconcile([Here(0)]).IsUnchanged);
        Assert.Contains("br0", _world.Host.Execute("nft", "list table meshnet_ingress"), StringComparison.Ordinal);

        // A saved ruleset is loaded at boot, before any of its links exist.
        _world.Host.Execute("sh", "-ec", "nft list table meshnet_ingress | unshare --net nft -f -");
    }

    [PrivilegedFact]
    public void A_routine_lookup_notices_a_new_server_a_new_firewall_and_lost_rules()
    {
        _kernel.Apply([Here(0)]);
        Assert.Equal(IngressVerdict.Idle, Settled().Findings.Single().Verdict);

        using Socket server = Serve(_world.Containers[0].Inside, Any(8080));
        Assert.Empty(Routine().Findings);

        Settled();
        string rules = _world.Containers[0].Inside.Execute("nft", "list ruleset");
        Shell(0, "nft flush ruleset");
        Routine();
        Assert.Equal(rules, _world.Containers[0].Inside.Execute("nft", "list ruleset"));

        Settled();
        Shell(0, "nft 'table ip own { chain c { type filter hook input priority 0; policy drop; }; }'");
        Assert.Equal(IngressVerdict.Unverified, Routine().Findings.Single().Verdict);

        IngressLocation Routine() => _kernel.Attach(BackendOf(0, "tcp") with { IsRoutine = true });

        IngressLocation Settled()
        {
            // The first lookup may write rules itself.
            Attach(0);
            IngressLocation place = Attach(0);
            Assert.Same(place, Routine());
            return place;
        }
    }

    public void Dispose() => _world.Dispose();

    private IngressBackend BackendOf(int container, string protocol) =>
        new(new((char)('a' + container), 64), _world.Containers[container].ProcessId, [new(protocol, 80, 8080)], 1500);

    private IngressLocation Attach(int container, string protocol = "tcp") =>
        _kernel.Attach(BackendOf(container, protocol));

    private IngressRoute Here(int container, string protocol = "tcp")
    {
        IngressLocation place = Attach(container, protocol);
        Assert.Equal("", place.Error);
        IngressTarget target = new(Ipv4.ToAddress(place.Address!.Value), 8080, 1, IsHere: true);
        return new(protocol, 80, [target]) { Containers = [place.Container!] };
    }

    private IngressRoute Range(string protocol, int count, ushort inside = 10_000)
    {
        IngressRoute single = Here(0, protocol);
        IngressTarget target = single.Targets[0] with { Port = inside };
        return single with { Port = 10_000, Further = (ushort)(count - 1), Targets = [target] };
    }

    private static Socket Serve(TestNamespace side, IPEndPoint at, SocketType type = SocketType.Stream)
    {
        Socket server = side.Namespace.CreateSocket(at.AddressFamily, type);
        server.ReceiveTimeout = 10_000;
        server.Bind(at);
        if (type == SocketType.Stream)
        {
            server.Listen();
        }

        return server;
    }

    private IPAddress AskFromOutside() => Meet(_world.Containers[0].Inside, Any(8080), _world.Outside, new(HostAddress, 80));

    private void Shell(int container, string script) => _world.Containers[container].Inside.Execute("sh", "-ec", script);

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
