using System.Text;
using MeshNet.Protocol.Services;
using MeshNet.Testing;

namespace MeshNet.Protocol.Tests.Mesh;

public sealed class DrainTests
{
    private readonly StateMachineCluster _cluster = new(3);
    private readonly NetworkId _demo;

    public DrainTests()
    {
        _demo = _cluster.MakeNetwork(0, "demo");
        _cluster.Pass(TimeSpan.FromSeconds(1));
        Run(0, "old");
        Run(1, "other");
    }

    /// <summary>Who answers the name <c>web</c> on the third host.</summary>
    private string[] Serving
    {
        get
        {
            _cluster.Pass(TimeSpan.FromSeconds(1));
            ServiceDirectory names = ServiceDirectory.Of(_cluster.Machine(2).View.Networks[_demo]);
            return [.. names.Resolve(new(_cluster.Nodes[2]), "web").Eligible.Readiest.Select(one => one.Name).Order()];
        }
    }

    [Fact]
    public void A_drained_host_stays_so_for_new_containers_and_after_a_restart()
    {
        _cluster.Ask<Acknowledged>(0, new Drain([]));
        Run(0, "new");
        Assert.Equal(["other"], Serving);

        Restart(0, "old", "new");
        Assert.Equal(["other"], Serving);

        _cluster.Ask<Acknowledged>(0, new Resume([]));
        Assert.Equal(["new", "old", "other"], Serving);
    }

    [Theory]
    [InlineData(EndpointHealth.Unhealthy)]
    [InlineData(EndpointHealth.NotListening)]
    [InlineData(EndpointHealth.Stopping)]
    public void A_drained_container_serves_while_no_other_can(EndpointHealth other)
    {
        _cluster.Ask<Acknowledged>(0, new Drain([]));
        Describe(1, "other", other);

        Assert.Equal(["old"], Serving);
        Assert.NotEmpty(Assert.Single(DrainedContainer.All(_cluster.Machine(0).View)).NeededFor);
    }

    [Fact]
    public void A_container_is_drained_only_until_it_stops()
    {
        Run(0, "new");
        _cluster.Ask<Acknowledged>(0, new Drain(["container-old"]));
        Assert.Equal(["new", "other"], Serving);

        _cluster.Ask<Acknowledged>(0, new DeleteEndpoint(StateMachineCluster.EndpointOf("old", 0)));
        Run(0, "old");

        Assert.Equal(["new", "old", "other"], Serving);
    }

    [Theory]
    [InlineData(false, "old other")]
    [InlineData(true, "other")]
    public void A_shutdown_ends_when_the_next_daemon_has_heard_from_Docker(bool isDrainedByOperator, string afterwards)
    {
        _cluster.Ask<Acknowledged>(0, isDrainedByOperator ? new Drain([]) : new Resume([]));
        _cluster.Ask<Acknowledged>(0, new Drain([], ForShutdown: true));
        List(0, "old");
        Assert.Equal(["other"], Serving);

        _cluster.Stop(0);
        _cluster.Start(_cluster.Nodes[0]);
        Assert.Equal(["other"], Serving);

        List(0, "old");
        Assert.Equal(afterwards.Split(' '), Serving);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(14, true)]
    [InlineData(15, false)]
    public void A_shutdown_excuses_a_host_for_a_quarter_of_an_hour(int minutes, bool isExcused)
    {
        Assert.Equal(isExcused, new HostDrain { ForShutdown = true }.Excuses(TimeSpan.FromMinutes(minutes)));
        Assert.False(new HostDrain { ByOperator = true }.Excuses(TimeSpan.FromMinutes(minutes)));
    }

    private void Run(int host, string name)
    {
        _cluster.Run(host, _demo, "demo", name);
        Describe(host, name, EndpointHealth.None);
    }

    private void Describe(int host, string name, EndpointHealth health)
    {
        EndpointId endpoint = StateMachineCluster.EndpointOf(name, host);
        _cluster.Ask<Acknowledged>(host, new DescribeEndpoint(endpoint, name, $"container-{name}", ["web"], health));
        _cluster.Pass(TimeSpan.FromSeconds(1));
    }

    private void Restart(int host, params string[] running)
    {
        _cluster.Stop(host);
        _cluster.Start(_cluster.Nodes[host]);
        _cluster.Pass(TimeSpan.FromSeconds(1));
        List(host, running);
    }

    private void List(int host, params string[] running) => _cluster.Ask<Acknowledged>(host, new ReconcileEngine(
        [$"engine-{host}-demo"],
        [.. running.Select(name => StateMachineCluster.EndpointOf(name, host))],
        [],
        _cluster.Now));
}

public sealed class HostDrainFuzzTests
{
    [Fact]
    public void A_damaged_attribute_can_be_read_and_written_again()
    {
        foreach (System.Random random in Fuzz.Rounds())
        {
            byte[] damaged = Fuzz.Damage(random, "operator\nshutdown\ncontainer abc"u8);
            HostDrain drain = HostDrain.Parse(Encoding.UTF8.GetString(damaged));

            HostDrain again = HostDrain.Parse($"{drain}");

            Assert.Equal(drain, again);
        }
    }
}
