using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>Removing a service's containers does not send its clients to other data (I20).</summary>
public sealed class Removed_services
{
    private static readonly ListedService s_db = new("shop", "db", "") { DataPath = "/srv/db" };
    private static readonly ListedService s_app = new("shop", "app", "");
    private static readonly ListedService s_wiki = new("wiki", "db", "");

    private readonly StateMachineCluster _cluster = new(3);
    private NetworkId _demo;

    public Removed_services()
    {
        _demo = _cluster.MakeNetwork(0, "demo");
        _cluster.Pass(TimeSpan.FromSeconds(1));
    }

    private NetworkView Demo => _cluster.Machine(2).View.Networks[_demo];

    [Theory]
    [InlineData("0 down, 0 up")]
    [InlineData("1 down, 1 up")]
    [InlineData("0 down, 1 down, 1 up, 0 up")]
    [InlineData("1 down, 0 down, 1 up, 0 up")]
    public void A_host_without_a_copy_keeps_its_copy_through_down_and_up(string steps)
    {
        Report(0, s_db);
        Report(1, s_db);

        foreach (string step in steps.Split(", "))
        {
            Report(step[0] - '0', step.EndsWith("up", StringComparison.Ordinal) ? [s_db] : []);

            Assert.Equal(0, CopyFor(client: 2, running: 0));
            Assert.True(!Demo.Users.Contains(Id(1)) || CopyFor(client: 2, running: 1) == 0, step);
        }
    }

    [Fact]
    public void A_pruned_copy_keeps_its_own_hosts_clients_until_its_data_is_deleted()
    {
        Report(0, s_db);
        Report(1, s_app, s_db);

        Report(1, s_app);
        Assert.Equal(1, CopyFor(client: 1, running: 0));

        Send(1, ReportOf(s_app) with { DeletedData = [s_db.DataPath] });
        Assert.Equal(0, CopyFor(client: 1, running: 0));
    }

    [Fact]
    public void A_newer_copy_that_is_taken_down_ends_the_split()
    {
        Report(0, s_db);
        Report(1, s_db);

        Report(1);

        Assert.Equal([Id(0)], DataCopies.HostsOf(Demo, [Running(0)]));
    }

    [Fact]
    public void The_only_copy_can_move()
    {
        Report(0, s_app, s_db);

        Report(0, s_app);
        Report(1, s_db);

        Assert.Equal(1, CopyFor(client: 0, running: 1));
    }

    [Fact]
    public void A_copy_that_has_gone_to_another_network_is_none_here()
    {
        Report(0, s_db);
        Report(1, s_db);

        Send(0, ReportOf() with { Services = [s_db.Title] });

        Assert.Equal(1, CopyFor(client: 2, running: 1));
    }

    [Fact]
    public void Removed_copies_do_not_keep_a_network_and_pass_to_the_next_of_its_name()
    {
        Report(0, s_db);
        Report(1, s_db);
        Report(0);
        Report(1);
        Assert.Equal(2, Demo.Uses.Count);

        _cluster.Ask<Acknowledged>(2, new CloseNetwork("demo"));
        _cluster.Pass(TimeSpan.FromSeconds(1));

        Assert.Empty(_cluster.Machine(2).View.Networks.GetValueOrDefault(_demo)?.Uses.Keys ?? []);

        for (int host = 0; host < 3; host++)
        {
            _cluster.Ask<Acknowledged>(host, new UnbindNetwork($"engine-{host}-demo"));
        }

        _cluster.Stop(0);
        _cluster.Start(Id(0));
        _demo = _cluster.MakeNetwork(1, "demo");
        _cluster.Pass(TimeSpan.FromSeconds(1));
        Report(1, s_db);
        Assert.Equal(0, CopyFor(client: 2, running: 1));

        Report(0, s_db);
        Assert.Equal(0, CopyFor(client: 2, running: 1));
    }

    [Theory]
    [InlineData(0, "")]
    [InlineData(0, "shop_default")]
    [InlineData(2, "")]
    public void A_project_keeps_a_name_that_another_has_until_it_is_down(int appHost, string bridge)
    {
        ListedService db = new("shop", "db", bridge);
        ListedService[] beside = appHost == 0 ? [s_app] : [];
        Report(1, s_wiki);
        Report(appHost, s_app);
        Report(0, [.. beside, db]);

        Report(0, beside);
        Assert.Contains(Demo.Uses[Id(0)].Services, one => one.Title == "shop/db");

        Report(appHost);
        Assert.DoesNotContain(Id(0), Demo.Uses.Keys);
    }

    [Fact]
    public void A_name_that_only_this_host_has_twice_ends_with_its_container_as_on_a_bridge()
    {
        Report(0, s_app, s_db, s_wiki);

        Report(0, s_app, s_wiki);

        Assert.Equal(["shop/app", "wiki/db"], Demo.Uses[Id(0)].Services.Select(one => one.Title));
    }

    [Theory]
    [InlineData(true, "2 1")]
    [InlineData(false, "0 2 1")]
    public void A_restored_host_has_the_age_of_its_former_id_and_replaces_it_if_that_cannot_run(
        bool isInPlace, string hosts)
    {
        Report(0, s_db);
        Report(1, s_db);
        MemoryStore disk = _cluster.Copy(2);
        disk.Commit([new FormerSelf(Id(0), Id(2), IsClone: false, []) { IsInPlace = isInPlace }.ToRow()]);
        _cluster.StartFrom(Id(2), disk);

        Report(2, s_db);

        IEnumerable<int> order = DataCopies.HostsOf(Demo, [Running(2)]).Select(id => _cluster.Nodes.IndexOf(id));
        Assert.Equal(hosts, string.Join(' ', order));
    }

    [Fact]
    public void An_anonymous_volume_ends_with_its_container()
    {
        ListedService cached = s_db with { DataPath = $"/var/lib/docker/volumes/{new string('a', 64)}/_data" };
        Report(0, s_app, cached);
        Report(1, cached);

        Report(0, s_app);

        Assert.Equal(1, CopyFor(client: 0, running: 1));
    }

    [Fact]
    public void A_removed_copy_is_forgotten_while_its_host_is_off_and_only_once()
    {
        Report(0, s_db);
        Report(1, s_db);
        Report(0);
        _cluster.Stop(0);

        ServiceChosen chosen = Choose(2, new(s_db.Title, ServiceUse.Undecided));

        Assert.Equal([Id(0)], chosen.Unaware.AsEnumerable());
        Assert.Equal(1, CopyFor(client: 2, running: 1));

        _cluster.Start(Id(0));
        _cluster.Pass(TimeSpan.FromSeconds(5));
        Assert.DoesNotContain(Id(0), Demo.Uses.Keys);

        Report(0, s_app, s_db);
        Report(0, s_app);
        Assert.Equal(0, CopyFor(client: 0, running: 1));
    }

    [Fact]
    public void A_choice_outlives_its_author_a_restart_and_down_and_the_latest_wins()
    {
        Report(0, s_db);
        Report(1, s_db);
        Assert.Empty(Choose(0, new(s_db.Title, ServiceUse.All)).Unaware);
        Assert.Empty(Choose(1, new(s_db.Title, ServiceUse.Host, Id(1))).Unaware);
        Report(1);
        Report(1, s_db);

        _cluster.Stop(1);
        _cluster.Stop(2);
        _cluster.Start(Id(2));
        _cluster.Pass(TimeSpan.FromSeconds(5));

        Assert.Equal(1, CopyFor(client: 0, running: 0));
        Assert.NotNull(_cluster.Machine(2).Replicas.Own.Value(ServiceChoice.KeyOf(s_db.Title)));
    }

    [Fact]
    public void Choices_from_both_sides_of_a_partition_end_as_one()
    {
        _cluster.CutBetween([0], [1, 2]);
        Choose(0, new(s_db.Title, ServiceUse.Host, Id(0)));
        Choose(1, new(s_db.Title, ServiceUse.Host, Id(1)));

        _cluster.Heal();
        _cluster.Pass(TimeSpan.FromSeconds(30));

        Assert.Single(Enumerable.Range(0, 3).Select(one => _cluster.Machine(one).View.Choices[s_db.Title]).Distinct());
    }

    [Fact]
    public void A_restored_host_has_the_clients_that_were_sent_to_its_former_id()
    {
        Choose(1, new(s_db.Title, ServiceUse.Host, Id(0)));
        MemoryStore disk = _cluster.Copy(2);
        disk.Commit([new FormerSelf(Id(0), Id(2), IsClone: false, []) { IsInPlace = true }.ToRow()]);

        _cluster.StartFrom(Id(2), disk);
        _cluster.Pass(TimeSpan.FromSeconds(5));

        Assert.Equal(Id(2), _cluster.Machine(1).View.Choices[s_db.Title].Host);
    }

    private ServiceChosen Choose(int host, ChooseService choice)
    {
        long request = _cluster.Send(host, choice);
        _cluster.Pass(TimeSpan.FromSeconds(2));
        return Assert.IsType<ServiceChosen>(_cluster.Answer(request));
    }

    private NodeId Id(int host) => _cluster.Nodes[host];

    /// <summary>The host whose copy a client may use while that of one host runs.</summary>
    private int CopyFor(int client, int running)
    {
        NodeId host = ServiceRule.Among(Demo, Id(client), [Running(running)]).Host ?? Id(running);
        return _cluster.Nodes.IndexOf(host);
    }

    private EndpointView Running(int host)
    {
        EndpointView endpoint = Dns.MeshViews.Endpoint(1, "shop-db-1", "10.0.0.2", aliases: ["db"]);
        ContainerLabels labels = default(ContainerLabels).With(ContainerLabels.LocalData, s_db.Title);
        return endpoint with { Owner = Id(host), Record = endpoint.Record with { Labels = labels } };
    }

    private ReportNetworkUses ReportOf(params ListedService[] services)
    {
        ImmutableSortedDictionary<NetworkId, NetworkUse> none = ImmutableSortedDictionary<NetworkId, NetworkUse>.Empty;
        NetworkUse use = NetworkUse.Of(services.Select(one => one.Title)).WithServices(services);
        return new(services.Length == 0 ? none : none.Add(_demo, use))
        {
            Services = [.. services.Select(one => one.Title)],
        };
    }

    private void Report(int host, params ListedService[] services) => Send(host, ReportOf(services));

    private void Send(int host, ReportNetworkUses report)
    {
        _cluster.Ask<Acknowledged>(host, report);
        _cluster.Pass(TimeSpan.FromSeconds(1));
    }
}
