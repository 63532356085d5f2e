using MeshNet.Actors.Ingress;
using MeshNet.Actors.Tests.Docker;
using MeshNet.Actors.Transit;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Tests.Ingress;

public sealed class IngressActorTests : ActorTestKit, IIngressKernel
{
    private const int Process = 77;

    private static readonly NetworkId Demo = Mesh.Net(7);
    private static readonly string Web = Mesh.EngineId('c');

    private readonly List<ImmutableArray<IngressRoute>> _applied = [];
    private readonly List<string> _edits = [];
    private KernelFault? _fault;
    private Action? _switchForwarding;
    private long _refused;
    private IngressLocation _place = new(0x0A090001);
    private Ipv6Forwarding _ipv6 = new(null, [IPAddress.Parse("2001:db8::1")]);
    private MeshView _view = Mesh.Empty.With(Mesh.Network(Demo, "demo"));

    [Fact]
    public void A_host_that_never_syncs_applies_its_stored_view_once_its_containers_are_found()
    {
        IActorRef actor = Start(isSynced: false);
        Tell(actor, Members());
        Assert.Empty(_applied);
        Tell(actor, WebAt(Process));
        Assert.Equal("10.9.0.1:8080", Targets());
        Assert.Equal([new PortRange("tcp", 80, 80)], ExpectMsg<DescribeIngress>().Ports.Open.AsEnumerable());

        Tell(actor, Mesh.Empty with { Revision = _view.Revision + 1, IsSynced = false });
        Assert.Empty(_applied[^1]);
    }

    [Fact]
    public void A_host_without_such_services_clears_what_was_left_once_and_says_nothing()
    {
        _view = Mesh.Empty;
        Tell(Start(withWeb: false), Members());
        Assert.Empty(Assert.Single(_applied));
        Advance(TimeSpan.FromMinutes(1));
        Assert.Single(_applied);
        ExpectNoMsg();
    }

    [Fact]
    public void The_rules_are_written_again_as_soon_as_forwarding_is_switched_on()
    {
        Serve();
        int before = _applied.Count;

        _switchForwarding!();
        Advance(TimeSpan.FromMilliseconds(100));

        Assert.Equal(before + 1, _applied.Count);
    }

    [Fact]
    public void A_host_that_leaves_the_mesh_leads_nowhere()
    {
        IActorRef actor = Serve();
        Tell(actor, _view with { Revision = _view.Revision + 1, Nodes = _view.Nodes.Remove(Mesh.Self) });
        Assert.Empty(_applied[^1]);
    }

    [Fact]
    public void A_suspect_keeps_its_connections_and_a_dead_host_loses_them()
    {
        Member[] hosts = [.. new byte[] { 2, 3 }.Select(number => new Member(new(number), "", new(new IPAddress([192, 0, 2, number]), 1), default, 0, MemberStatus.Alive))];
        foreach (Member host in hosts)
        {
            AddWeb(host.Id, host == hosts[0] ? 'a' : 'b');
            _view = _view with
            {
                Nodes = _view.Nodes.Add(host.Id, Driver.Mesh.Host("", host.Address.Address)),
                Ingress = _view.Ingress.Add(host.Id, new([new PortRange("tcp", 80, 80)])),
            };
        }

        IActorRef actor = Start(withWeb: false);
        Tell(actor, Members(hosts));
        Tell(actor, Members(hosts[0], hosts[1] with { Status = MemberStatus.Suspect }));
        Assert.Equal(2, Assert.Single(Assert.Single(_applied)).Targets.Length);
        Tell(actor, Members(hosts[0], hosts[1] with { Status = MemberStatus.Dead }));
        Assert.Equal("240.0.0.2:80", Targets());
        ExpectMsg<DescribeIngress>();
        Assert.False(StatusOf(actor).AreHostsSilent);
        Tell(actor, Members([.. hosts.Select(host => host with { Status = MemberStatus.Dead })]));
        Assert.True(StatusOf(actor).AreHostsSilent);
    }

    [Fact]
    public void A_container_that_came_back_elsewhere_is_found_within_a_round()
    {
        Serve();
        ExpectMsg<DescribeIngress>();
        _place = new(0x0A090002);
        Advance(TimeSpan.FromSeconds(6));
        Assert.Equal("10.9.0.2:8080", Targets());
        _place = new(null, "has no default route");
        Advance(TimeSpan.FromSeconds(5));
        Assert.Equal("10.9.0.2:8080", Targets());
        Advance(TimeSpan.FromSeconds(8));
        Assert.Equal("", Targets());
        Assert.Equal("port 80/tcp is not forwarded to container web: it has no default route", Assert.Single(Problems));
    }

    [Fact]
    public void A_port_that_is_not_free_is_a_problem_and_tried_again()
    {
        Serve();
        ExpectMsg<DescribeIngress>();
        _fault = new(KernelObject.Port, "80/tcp", "is in use");
        Advance(TimeSpan.FromSeconds(6));
        Assert.Empty(ExpectMsg<DescribeIngress>().Ports.Open);
        Assert.Equal("port 80/tcp is not forwarded to the service web on this host: it is in use", Assert.Single(Problems));
        _fault = null;
        Advance(TimeSpan.FromSeconds(6));
        Assert.Single(ExpectMsg<DescribeIngress>().Ports.Open);
        Assert.Empty(Problems);
    }

    [Fact]
    public void What_somebody_changed_and_was_put_right_is_counted()
    {
        Serve();
        ExpectMsg<DescribeIngress>();
        Assert.Equal(0, Repairs("ingress").Count);
        _edits.Add("restored table");
        Advance(TimeSpan.FromSeconds(6));
        Assert.Equal((1, "restored table"), Repairs("ingress"));
    }

    [Fact]
    public void Refused_connections_are_a_problem_for_long_enough_to_be_scraped()
    {
        Serve();
        foreach (int refused in new[] { 3, 4 })
        {
            _refused = refused;
            Advance(TimeSpan.FromSeconds(100));
        }

        Assert.Contains("limit of 128 connections was reached, and it refused 7", Assert.Single(Problems), StringComparison.Ordinal);
        Advance(TimeSpan.FromSeconds(30));
        Assert.Empty(Problems);
    }

    [Fact]
    public void Ipv6_is_forwarded_and_announced_only_while_the_host_can_forward_it()
    {
        _place = _place with { Listeners = [new(IPAddress.Parse("10.9.0.1"), IPAddress.Parse("fd00::1"), "tcp", 8080)] };
        Serve();
        Assert.Equal(new([new("tcp", 80, 80)]) { Ipv6Ports = [new("tcp", 80, 80)], Ipv6Addresses = _ipv6.Addresses }, ExpectMsg<DescribeIngress>().Ports);

        _ipv6 = _ipv6 with { Obstacle = "IPv6 forwarding is off" };
        Advance(TimeSpan.FromSeconds(30));

        Assert.Empty(ExpectMsg<DescribeIngress>().Ports.Ipv6Ports);
        Assert.Contains("hides the addresses of IPv6 clients, because IPv6 forwarding is off", Assert.Single(Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void A_port_without_a_server_is_announced_after_a_second_look_and_reported_until_it_has_one()
    {
        IngressFinding finding = new(new("tcp", 80, 80), Web, IngressVerdict.Broken, "does not listen");
        _place = _place with { Findings = [finding] };
        IActorRef actor = Serve();
        Assert.Empty(ExpectMsg<DescribeIngress>().Ports.Findings);
        Assert.Equal(finding, Assert.Single(StatusOf(actor).Findings).Finding);

        Advance(TimeSpan.FromSeconds(20));
        Assert.Equal(finding, Assert.Single(ExpectMsg<DescribeIngress>().Ports.Findings));
        Assert.Equal("ingress port 80/tcp does not work: container web does not listen", Assert.Single(Problems));

        _place = _place with { Findings = [] };
        Advance(TimeSpan.FromSeconds(6));
        Assert.Empty(ExpectMsg<DescribeIngress>().Ports.Findings);
        Assert.Empty(Problems);
    }

    public (long Count, int Limit) TakeRefusals() => (Interlocked.Exchange(ref _refused, 0), 128);

    public IngressLocation Attach(IngressBackend backend)
    {
        Assert.Equal(Process, backend.ProcessId);
        return _place;
    }

    public Ipv6Forwarding ReadIpv6() => _ipv6;

    public IDisposable? WatchForwarding(Action changed)
    {
        _switchForwarding = changed;
        return null;
    }

    public string? FindEarlierRules() => null;

    public KernelResult Apply(ImmutableArray<IngressRoute> routes)
    {
        _applied.Add(routes);
        return _fault is null ? new() : new() { Faults = { _fault } };
    }

    public KernelResult Reconcile(ImmutableArray<IngressRoute> routes)
    {
        KernelResult report = Apply(routes);
        report.Edits.AddRange(_edits);
        _edits.Clear();
        return report;
    }

    private static LocalContainers WebAt(int process) => new([new(Web, "web", [], []) { ProcessId = process }]);

    private IngressPortStatus StatusOf(IActorRef actor)
    {
        Tell(actor, new GetIngressStatus());
        return Assert.Single(ExpectMsg<IngressStatus>().Ports);
    }

    private IActorRef Serve()
    {
        IActorRef actor = Start();
        Tell(actor, WebAt(Process));
        Tell(actor, Members());
        Assert.Equal("10.9.0.1:8080", Targets());
        return actor;
    }

    private IActorRef Start(bool isSynced = true, bool withWeb = true)
    {
        if (withWeb)
        {
            AddWeb(Mesh.Self, 'e');
        }

        IActorRef actor = Sys.ActorOf(PropsFactory.Create(() => new IngressActor(this, TestActor, TestActor)), "ingress");
        RunUntilIdle();
        ExpectMsg<GetMeshView>();
        ExpectMsg<GetMembershipView>();
        Tell(actor, new TransitState(CarriesIpv6: true));
        Tell(actor, _view = _view with { IsSynced = isSynced });
        return actor;
    }

    private void AddWeb(NodeId host, char id)
    {
        EndpointId endpoint = EndpointId.Parse(Mesh.EngineId(id));
        _view = _view.WithEndpoint(Demo, endpoint, Web, "web", host);
        EndpointView web = _view.Networks[Demo].Endpoints[endpoint];
        web = web with { Record = web.Record with { Ingress = [new("tcp", 80, 8080, 1)] } };
        _view = _view.With(_view.Networks[Demo] with { Endpoints = _view.Networks[Demo].Endpoints.Put(web) });
    }

    private void Tell(IActorRef actor, object message) => Do(() => actor.Tell(message, TestActor));

    private string Targets() => string.Join(", ", Assert.Single(_applied[^1]).Targets.Select(target => $"{target.Address}:{target.Port}"));

    private static MembershipView Members(params Member[] members) => new(Mesh.Self, members.ToImmutableSortedDictionary(member => member.Id, member => member));
}
