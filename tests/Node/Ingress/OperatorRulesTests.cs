using MeshNet.Actors.Ingress;
using MeshNet.Features.Ingress;
using MeshNet.Node.Tests.GatewayBridge;
using MeshNet.Protocol.Ingress;
using static MeshNet.Node.Tests.GatewayBridge.GatewayWorld;

namespace MeshNet.Node.Tests.Ingress;

/// <summary>The operator's rules in DOCKER-USER close an ingress port as they close a published one (I11).</summary>
public sealed class OperatorRulesTests : IDisposable
{
    private readonly GatewayWorld _world = new();
    private readonly IngressKernel _kernel;
    private readonly IngressRoute _route;

    public OperatorRulesTests()
    {
        _kernel = new(_world.GatewayHost, _world.Ports);
        Assert.Empty(_world.Kernel.Apply(Plan(_world.Lease(0))).Faults);
        IngressLocation place =
            _kernel.Attach(new(new('a', 64), _world.Containers[0].ProcessId, [new("tcp", 80, 8080)], 1500));
        IngressTarget target = new(Ipv4.ToAddress(place.Address!.Value), 8080, 1, IsHere: true);
        _route = new("tcp", 80, [target]) { Containers = [place.Container!] };
    }

    private TestNamespace Container => _world.Containers[0].Inside;

    [PrivilegedTheory]
    [InlineData("-d 172.16.0.0/12 -p tcp --dport 8080")]
    [InlineData("-s 192.0.2.2 -o mn_gwbridge")]
    public void A_rule_for_the_containers_subnet_or_bridge_closes_the_port(string match)
    {
        Assert.Empty(_kernel.Reconcile([_route]).Faults);

        Shell($"iptables -I DOCKER-USER {match} -j DROP");
        Assert.True(_kernel.Reconcile([_route]).IsUnchanged);
        Assert.True(_kernel.Reconcile([_route]).IsUnchanged);
        Assert.True(AreApart(Container, Any(8080), _world.Outside, new(HostAddress, 80)));

        Shell($"iptables -D DOCKER-USER {match} -j DROP");
        Assert.True(_kernel.Reconcile([_route]).IsUnchanged);
        Assert.Equal(OutsideAddress, Meet(Container, Any(8080), _world.Outside, new(HostAddress, 80)));
        Assert.DoesNotContain("by_bridge", Shell("iptables -S"), StringComparison.Ordinal);
    }

    [PrivilegedFact]
    public void A_proxied_IPv6_client_passes_the_operators_chain()
    {
        const string Ban = "DOCKER-USER -p tcp -m conntrack --ctorigdstport 80 -j REJECT";
        const string Uplink = "$(ip -o address show to 192.0.2.0/24 | cut -d' ' -f2)";
        IPEndPoint port = IPEndPoint.Parse("[2001:db8:7::1]:80");
        Shell($"ip address add 2001:db8:7::1/64 dev {Uplink} nodad; ip6tables -N DOCKER-USER || true");
        _world.Outside.Execute("sh", "-ec", $"ip address add 2001:db8:7::2/64 dev {Uplink} nodad");
        Assert.Empty(_kernel.Reconcile([_route]).Faults);
        using Socket server = Container.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);
        server.Bind(Any(8080));
        server.Listen();
        using Socket admitted = _world.Outside.Namespace.CreateSocket(port.AddressFamily, SocketType.Stream);
        admitted.Connect(port);
        Assert.True(server.Poll(TimeSpan.FromSeconds(20), SelectMode.SelectRead));

        Shell($"ip6tables -I {Ban}");

        using Socket banned = _world.Outside.Namespace.CreateSocket(port.AddressFamily, SocketType.Stream);
        Assert.ThrowsAny<SocketException>(() => banned.Connect(port));
        Assert.Empty(_kernel.Reconcile([]).Faults);
        Assert.DoesNotContain("meshnet", Shell("ip6tables -S"), StringComparison.Ordinal);
    }

    public void Dispose() => _world.Dispose();

    private string Shell(string script) => _world.Host.Execute("sh", "-ec", script);
}
