using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Tests.Dns;

namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>A container that has exited without word from Docker gets no traffic, and keeps its address.</summary>
public sealed class Exited_containers
{
    private static readonly EndpointId s_web = StateMachineCluster.EndpointOf("web", 1);

    private readonly StateMachineCluster _cluster = new(3);
    private readonly NetworkId _demo;
    private readonly uint _address;

    public Exited_containers()
    {
        _demo = _cluster.MakeNetwork(0, "demo");
        _cluster.Pass(TimeSpan.FromSeconds(4));
        _address = Assert.IsType<EndpointBound>(_cluster.Run(1, _demo, "demo", "web")).Address;
        Describe();
    }

    private EndpointView Web => _cluster.Machine(0).View.Networks[_demo].Endpoints[s_web];

    [Fact]
    public void An_exited_container_leaves_dns_and_ingress_until_it_is_described_again()
    {
        Assert.Equal((1, 1), Offers());
        Exit("container-web");
        Assert.Equal((0, 0), Offers());
        Assert.IsType<Refused>(_cluster.Run(1, _demo, "demo", "other", _address));

        Describe();
        Assert.Equal((1, 1), Offers());
    }

    [Fact]
    public void Another_host_can_take_its_name()
    {
        Exit("container-web");
        _cluster.Ask<EndpointBound>(2, new AttachContainer("demo", new(9), "web", "another-web", [], Address: null));
        Assert.True(Web.NameLoses);
    }

    [Fact]
    public void One_that_shares_a_stack_goes_alone()
    {
        _cluster.Ask<Acknowledged>(1, new DescribeSharers(s_web, [new("a", "app", EndpointHealth.None, [], default), new("b", "job", EndpointHealth.None, [], default)]));
        Describe();
        Exit("a");

        Assert.Equal("job", Assert.Single(Web.Record.Sharers).Name);
        Assert.Equal((1, 1), Offers());
    }

    [Fact]
    public void A_host_that_returns_counts_as_dead_until_its_log_has_arrived()
    {
        _cluster.CutBetween([1], [0, 2]);
        SeeHost(isAlive: false);
        Exit("container-web");

        SeeHost(isAlive: true);
        _cluster.Pass(TimeSpan.FromSeconds(2));
        Assert.Equal((true, false), (Web.IsOnDeadHost, Web.HasExited));

        _cluster.Cut.Clear();
        _cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal((false, true), (Web.IsOnDeadHost, Web.HasExited));
    }

    [Fact]
    public void One_that_never_answers_is_not_waited_for_without_end()
    {
        _cluster.CutBetween([1], [0, 2]);
        SeeHost(isAlive: false);
        SeeHost(isAlive: true);
        _cluster.Pass(TimeSpan.FromSeconds(11));
        Assert.False(Web.IsOnDeadHost);
    }

    private void SeeHost(bool isAlive) => _cluster.Machine(0).SetPeers(
        isAlive ? [_cluster.Nodes[1], _cluster.Nodes[2]] : [_cluster.Nodes[2]], _cluster.Now, dead: isAlive ? [] : [_cluster.Nodes[1]]);

    private void Exit(string container) => _cluster.Ask<Acknowledged>(1, new ReportExits([new(s_web, container)]));

    private void Describe() => _cluster.Ask<Acknowledged>(
        1, new DescribeEndpoint(s_web, "web", "container-web", [], EndpointHealth.Healthy) { Ingress = [new("tcp", 80, 80)] });

    private (int Addresses, int IngressPorts) Offers()
    {
        MeshView view = _cluster.Machine(0).View;
        IngressServices ingress = new();
        ingress.Follow(view);
        return (new NetworkNames(view.Networks[_demo]).Find("web").Length, ingress.All.Length);
    }
}
