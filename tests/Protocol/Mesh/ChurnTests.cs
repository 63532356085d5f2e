namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>What a large mesh postpones while hosts join, and what it does not.</summary>
public sealed class ChurnTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly StateMachineCluster _mesh = new(18);

    private EpochReport Epoch => _mesh.Ask<EpochReport>(0, GetEpoch.Instance);

    [Fact]
    public void Joiners_share_one_epoch_when_the_joins_end()
    {
        _mesh.Pass(5 * Second);
        ulong before = Epoch.Number;

        JoinEach(2 * Second, hosts: 5, atFirst: 2);
        Assert.Equal(before, Epoch.Number);

        _mesh.Pass(5 * Second);
        Assert.Equal((before + 1, 24), (Epoch.Number, Epoch.Voters.Count));
    }

    [Fact]
    public void Churn_without_an_end_admits_voters_twice_a_minute()
    {
        _mesh.Pass(5 * Second);

        JoinEach(2.5 * Second, hosts: 13, atFirst: 2);

        Assert.InRange(Epoch.Voters.Count, 30, 32);
    }

    [Fact]
    public void A_host_leaves_during_churn_without_waiting_for_its_end()
    {
        _mesh.Pass(5 * Second);
        JoinEach(Second, hosts: 1, atFirst: 2);

        long leave = _mesh.Send(5, LeaveMesh.Instance);
        JoinEach(2 * Second, hosts: 3, atFirst: 1);

        Assert.IsType<Acknowledged>(_mesh.Answer(leave));
    }

    [Theory]
    [InlineData(10, false, 1)]
    [InlineData(10, true, 18)]
    [InlineData(30, false, 18)]
    public void A_new_host_pushes_its_records_within_a_second_and_at_once_with_a_network(int age, bool createsNetwork, int atOnce)
    {
        _mesh.Pass(age * Second);
        _mesh.Machine(5).Describe(new NodeRecord("renamed", new([192, 168, 205, 6]), 1500, "1"), _mesh.Now);
        _mesh.Ask(5, createsNetwork ? new CreateNetwork("demo", "", false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions) : GetEpoch.Instance);
        Assert.Equal(atOnce, HostsThatKnow());

        _mesh.Pass(1.1 * Second);
        Assert.Equal(18, HostsThatKnow());

        int HostsThatKnow() => Enumerable.Range(0, 18).Count(host => _mesh.Machine(host).View.Nodes[_mesh.Nodes[5]].Name == "renamed");
    }

    [Fact]
    public void A_new_floor_waits_a_second_for_its_push()
    {
        // The floor must move before the next sample of ChangeFollower, whose query makes all hosts pull it.
        StateMachineCluster mesh = new(18, new MeshSettings { TombstoneRetention = 4 * Second });
        mesh.Run(5, mesh.MakeNetwork(5, "demo", "172.30.0.0/24"), "demo", "gone");
        mesh.Ask<Acknowledged>(5, new DeleteEndpoint(StateMachineCluster.EndpointOf("gone", 5)));
        LogVersion deleted = mesh.Machine(5).Replicas.Own.Watermark;
        for (int step = 0; step < 150 && HostsThatKnow() == 0; step++)
        {
            mesh.Pass(0.1 * Second);
        }

        Assert.InRange(HostsThatKnow(), 1, 3);
        mesh.Pass(1.1 * Second);
        Assert.Equal(18, HostsThatKnow());

        int HostsThatKnow() => Enumerable.Range(0, 18).Count(host => mesh.Machine(host).Replicas.Log(mesh.Nodes[5])!.Floor >= deleted);
    }

    [Fact]
    public void Only_a_view_that_adds_hosts_and_changes_nothing_else_may_wait()
    {
        _mesh.Pass(30 * Second);
        MeshStateMachine machine = _mesh.Machine(0);
        int hosts = machine.View.Nodes.Count;

        Assert.True(OnlyAddsHosts(() => JoinEach(5 * Second, hosts: 1, atFirst: 1)));
        Assert.Equal(hosts + 1, machine.View.Nodes.Count);
        Assert.False(OnlyAddsHosts(() => _mesh.Machine(5).Describe(new NodeRecord("host6", new([192, 168, 9, 6]), 1500, "1"), _mesh.Now)));
        Assert.True(OnlyAddsHosts(() => JoinEach(5 * Second, hosts: 1, atFirst: 1)));
        Assert.False(OnlyAddsHosts(() => _mesh.MakeNetwork(5, "demo")));

        bool OnlyAddsHosts(Action change)
        {
            machine.NotePublished(_mesh.Now);
            change();
            _mesh.Pass(Second);
            return machine.OnlyAddsHosts;
        }
    }

    private void JoinEach(TimeSpan interval, int hosts, int atFirst)
    {
        for (int host = 1; host < atFirst + hosts; host++)
        {
            _mesh.Join();
            _mesh.Pass(host < atFirst ? TimeSpan.Zero : interval);
        }
    }
}
