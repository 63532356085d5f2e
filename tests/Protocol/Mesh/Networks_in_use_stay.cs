namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>A network that a container of any host refers to is not removed, whether the container runs or not (R13).</summary>
public sealed class Networks_in_use_stay
{
    private readonly StateMachineCluster _cluster = new(3);
    private readonly NetworkId _demo;

    public Networks_in_use_stay()
    {
        _demo = _cluster.MakeNetwork(0, "demo");
        _cluster.Pass(TimeSpan.FromSeconds(1));
        Report(0, "web", "db");
        _cluster.Pass(TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void The_refusal_names_hosts_and_containers()
    {
        Refused refused = _cluster.Ask<Refused>(2, new CloseNetwork("demo"));
        Assert.Equal(
            "network demo is in use by stopped containers: db, web on n0. "
                + "Unless you still need the stopped ones, remove them with 'docker rm'",
            Neutral(refused.Reason));
        Refused unbinding = _cluster.Ask<Refused>(1, new UnbindNetwork("engine-1-demo"));
        Assert.Equal(refused.Reason, unbinding.Reason);
        Assert.False(_cluster.Machine(0).View.Networks[_demo].Closing);
    }

    [Fact]
    public void A_kept_network_is_removed_only_by_the_meshs_own_command()
    {
        ImmutableSortedDictionary<string, string> none = StateMachineCluster.NoOptions;
        CreateNetwork create = new("proxy", "", Internal: false, none.Add("meshnet.keep", "true"), none);
        NetworkId proxy = _cluster.Ask<NetworkBound>(0, create).Network;
        _cluster.Pass(TimeSpan.FromSeconds(1));
        _cluster.Mirror(1, "proxy", proxy);

        Refused refused = _cluster.Ask<Refused>(1, new UnbindNetwork("engine-1-proxy"));
        Assert.EndsWith("run 'meshnet network rm proxy'", refused.Reason, StringComparison.Ordinal);
        _cluster.Ask<Acknowledged>(2, new CloseNetwork("proxy"));
    }

    [Theory]
    [InlineData(NetworkTraits.FromDocker, 0, true)]
    [InlineData(NetworkTraits.FromDocker, 1, false)]
    [InlineData(NetworkTraits.None, 0, false)]
    public void A_prune_removes_only_what_docker_created_on_that_host(NetworkTraits traits, int host, bool isRemoved)
    {
        NetworkId idle = _cluster.MakeNetwork(0, "idle", traits: traits);
        _cluster.Pass(TimeSpan.FromSeconds(1));

        _cluster.Ask(host, new UnbindNetwork($"engine-{host}-idle") { IsPrune = true });
        _cluster.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(isRemoved, _cluster.Machine(2).View.Networks.GetValueOrDefault(idle) is null or { Closing: true });
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void A_prune_leaves_a_network_that_another_host_has_used_and_a_removal_does_not(int user, bool isPruned)
    {
        NetworkId idle = _cluster.MakeNetwork(0, "idle", traits: NetworkTraits.FromDocker);
        _cluster.Pass(TimeSpan.FromSeconds(1));
        ImmutableSortedDictionary<NetworkId, NetworkUse> none = ImmutableSortedDictionary<NetworkId, NetworkUse>.Empty;
        _cluster.Ask<Acknowledged>(user, new ReportNetworkUses(none.Add(idle, NetworkUse.Of(["web"]))));
        _cluster.Ask<Acknowledged>(user, new ReportNetworkUses(none));
        _cluster.Pass(TimeSpan.FromSeconds(1));

        _cluster.Ask(0, new UnbindNetwork("engine-0-idle") { IsPrune = true });
        _cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(isPruned, _cluster.Machine(2).View.Networks.GetValueOrDefault(idle) is null or { Closing: true });

        _cluster.Ask(2, new UnbindNetwork("engine-2-idle"));
        _cluster.Pass(TimeSpan.FromSeconds(5));
        NetworkView? left = _cluster.Machine(1).View.Networks.GetValueOrDefault(idle);
        Assert.True(left is null or { Closing: true, Uses.Count: 0 });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_host_that_takes_a_network_over_does_not_count_as_its_creator(bool isLeave)
    {
        NetworkId idle = _cluster.MakeNetwork(2, "idle", traits: NetworkTraits.FromDocker);
        _cluster.Pass(TimeSpan.FromSeconds(5));
        if (isLeave)
        {
            _cluster.Send(2, LeaveMesh.Instance);
        }
        else
        {
            _cluster.Stop(2);
            _cluster.Send(0, new RemoveNodes(["host3"], AssertOff: true));
        }

        _cluster.Pass(TimeSpan.FromSeconds(5));
        Assert.Equal(_cluster.Nodes[0], _cluster.Machine(1).View.Networks[idle].Owner);

        _cluster.Ask(0, new UnbindNetwork("engine-0-idle") { IsPrune = true });
        _cluster.Pass(TimeSpan.FromSeconds(1));

        Assert.True(_cluster.Machine(1).View.Networks.GetValueOrDefault(idle) is { Closing: false });
        CreateNetwork again = new("idle", "", false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions);
        Assert.Contains("created on host3", _cluster.Ask<Refused>(1, again).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Running_and_other_containers_are_told_apart()
    {
        Assert.IsType<EndpointBound>(_cluster.Run(0, _demo, "demo", "web"));
        _cluster.Pass(TimeSpan.FromSeconds(1));

        string reason = Neutral(_cluster.Ask<Refused>(2, new CloseNetwork("demo")).Reason);
        Assert.StartsWith("network demo has active endpoints: web on n0; and stopped containers use it too: db on n0.", reason);
    }

    [Fact]
    public void A_network_can_be_removed_once_its_containers_are_removed()
    {
        Report(0);
        _cluster.Pass(TimeSpan.FromSeconds(1));

        _cluster.Ask<Acknowledged>(2, new CloseNetwork("demo"));
    }

    [Fact]
    public void A_host_that_is_down_keeps_what_it_refers_to_and_still_does_when_it_is_back()
    {
        _cluster.Stop(0);
        _cluster.SetPeers(1, 2);
        _cluster.SetPeers(2, 1);
        _cluster.Pass(TimeSpan.FromSeconds(5));
        Refused refused = _cluster.Ask<Refused>(2, new CloseNetwork("demo"));
        Assert.Contains("which is unreachable (if it is gone for good: 'meshnet node rm", refused.Reason);

        _cluster.Start(_cluster.Nodes[0]);
        Assert.Equal("db web", string.Join(" ", _cluster.Machine(0).View.Networks[_demo].Uses[_cluster.Nodes[0]].Containers));
    }

    [Fact]
    public void A_host_that_is_removed_refers_to_nothing()
    {
        _cluster.Stop(0);
        _cluster.SetPeers(1, 2);
        _cluster.SetPeers(2, 1);
        _cluster.Send(1, new RemoveNodes([_cluster.Nodes[0].ToString()], AssertOff: true));
        _cluster.Pass(TimeSpan.FromSeconds(5));

        Assert.Empty(_cluster.Machine(1).View.Networks[_demo].Uses);
        Assert.Empty(_cluster.Machine(2).View.Networks[_demo].Uses);
    }

    [Fact]
    public void A_host_that_leaves_refers_to_nothing()
    {
        long leave = _cluster.Send(0, LeaveMesh.Instance);
        _cluster.Pass(TimeSpan.FromSeconds(5));

        Assert.IsType<Acknowledged>(_cluster.Answer(leave));
        Assert.Empty(_cluster.Machine(2).View.Networks[_demo].Uses);
        _cluster.Ask<Acknowledged>(2, new CloseNetwork("demo"));
    }

    [Fact]
    public void Of_many_few_are_named_and_others_change_nothing()
    {
        string[] names = [.. Enumerable.Range(10, 9).Select(number => $"c{number}")];
        Report(1, names);
        _cluster.Pass(TimeSpan.FromSeconds(1));
        ulong revision = _cluster.Machine(2).View.Revision;
        Report(1, [.. names, "d1"]);
        _cluster.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(revision, _cluster.Machine(2).View.Revision);
        Assert.Contains("c10, c11, c12, c13, c14 and others on", _cluster.Ask<Refused>(2, new CloseNetwork("demo")).Reason);
    }

    private void Report(int host, params string[] containers) => _cluster.Ask<Acknowledged>(host, new ReportNetworkUses(
        containers.Length == 0
            ? ImmutableSortedDictionary<NetworkId, NetworkUse>.Empty
            : ImmutableSortedDictionary<NetworkId, NetworkUse>.Empty.Add(_demo, NetworkUse.Of(containers))));

    private string Neutral(string sentence)
    {
        for (int i = 0; i < _cluster.Nodes.Count; i++)
        {
            string name = _cluster.Machine(2).View.Nodes.TryGetValue(_cluster.Nodes[i], out NodeRecord? node) ? node.Name : $"n{i}";
            sentence = sentence.Replace(name, $"n{i}", StringComparison.Ordinal);
        }

        return sentence;
    }
}
