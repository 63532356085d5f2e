using MeshNet.Docker.Api;
using static MeshNet.Node.Tests.DockerApi.TestMesh;

namespace MeshNet.Node.Tests.DockerApi;

public sealed class ContainerCatalogTests
{
    private readonly ContainerCatalog _catalog = new();

    public ContainerCatalogTests() => _catalog.Follow(View([]));

    [Fact]
    public void A_container_is_shown_from_its_description_until_it_begins_to_stop()
    {
        (EndpointHealth Health, string Events)[] life =
        [
            (EndpointHealth.Joining, ""), (EndpointHealth.Starting, "connect,start"), (EndpointHealth.Healthy, "health_status: healthy,start"), (EndpointHealth.Healthy, ""),
            (EndpointHealth.Paused, "pause,health_status: unhealthy,start"), (EndpointHealth.None, "unpause,health_status: healthy,start"),
            (EndpointHealth.Exited, "die,disconnect"), (EndpointHealth.None, "connect,start"), (EndpointHealth.Stopping, "die,disconnect"),
        ];

        Assert.Equal(life.Select(step => step.Events), life.Select(step => Follow(View([Endpoint('a', "web", step.Health)]))));
        Assert.Empty(_catalog.Current!.Containers);
        Assert.Equal("", Follow(View([])));
    }

    [Fact]
    public void A_drained_container_is_hidden_only_while_another_has_its_routes()
    {
        EndpointView drained = Endpoint('a', "drained", tier: "web") with { IsDrained = true };
        (EndpointView Other, string Listed)[] steps =
        [
            (Endpoint('b', "other", tier: "web"), "other"),
            (Endpoint('b', "other", EndpointHealth.Unhealthy, "web"), "drained other"),
            (Endpoint('b', "other", tier: "wiki"), "drained other"),
            (Endpoint('b', "other", tier: "web") with { IsDrained = true }, "drained other"),
            (Endpoint('b', "other", EndpointHealth.Healthy, "web"), "other"),
            (Endpoint('b', "other", tier: "web") with { IsOnDeadHost = true }, "drained"),
        ];
        foreach ((EndpointView other, string listed) in steps)
        {
            Follow(View([drained, other]));
            Assert.Equal(listed, string.Join(' ', _catalog.Current!.Containers.Values.Select(one => one.Name)));
        }
    }

    [Fact]
    public void A_proxy_always_sees_the_replica_that_serves()
    {
        (EndpointHealth Old, EndpointHealth New, string Ready)[] update =
        [
            (EndpointHealth.None, EndpointHealth.NotListening, "old"),
            (EndpointHealth.NotListening, EndpointHealth.NotListening, "old new"),
            (EndpointHealth.Healthy, EndpointHealth.Listening, "old"),
            (EndpointHealth.Stopping, EndpointHealth.Listening, "new"),
        ];
        foreach ((EndpointHealth old, EndpointHealth next, string ready) in update)
        {
            Follow(View([Endpoint('a', "old", old, "web"), Endpoint('b', "new", next, "web")]));
            IEnumerable<MeshContainer> listed = _catalog.Current!.Containers.Values.Where(one => one.IsReady);
            Assert.Equal(ready, string.Join(' ', listed.Select(one => one.Name)));
        }
    }

    [Fact]
    public void A_container_that_shares_a_network_stack_has_its_own_health_and_the_owner_s_address()
    {
        EndpointView vpn = Endpoint('a', "vpn", EndpointHealth.Unhealthy);
        EndpointView shared = vpn with { Record = vpn.Record with { Sharers = [new("b", "app", EndpointHealth.None, [new("tcp", 8080, 8080)], default)] } };
        Follow(View([vpn]));

        Assert.Equal("connect,start", Follow(View([shared])));
        MeshContainer app = _catalog.Current!.Containers["b"];
        Assert.Equal(("app", true, $"container:{vpn.Record.ContainerId}"), (app.Name, app.IsReady, app.NetworkMode));
        Assert.Equal((vpn.Address, 8080), (Assert.Single(app.Attachments).Endpoint.Address, Assert.Single(app.ListedPorts).Number));
        Assert.Equal("die,disconnect", Follow(View([vpn])));
    }

    [Fact]
    public void A_proxy_sees_only_its_own_hosts_copy_of_a_service_with_data()
    {
        MeshView empty = View([]);
        EndpointView own = Copy(Endpoint('a', "db1"), empty.Self);
        EndpointView other = Copy(Endpoint('b', "db2"), new(99));

        Follow(View([other]));
        Assert.Equal("db2", Assert.Single(_catalog.Current!.Containers.Values).Name);
        Follow(View([other, own]));
        Assert.Equal("db1", Assert.Single(_catalog.Current!.Containers.Values).Name);
        Follow(View([other]));
        Assert.Equal("db2", Assert.Single(_catalog.Current!.Containers.Values).Name);

        // The own copy is stopped, and the other has the same labels for the proxy or not.
        foreach ((ulong labels, int listed) in new[] { (1UL, 0), (2UL, 1) })
        {
            MeshView view = View([other]);
            NetworkView front = view.Networks.Values.First();
            front = front with { Uses = front.Uses.Add(own.Owner, UseWith(1)).Add(other.Owner, UseWith(labels)) };
            Follow(view with { Networks = view.Networks.SetItem(front.Id, front) });
            Assert.Equal(listed, _catalog.Current!.Containers.Count);
        }

        static NetworkUse UseWith(ulong labels) =>
            NetworkUse.Of(["db"]).WithServices([new("a", "db", "") { ProxyLabels = labels }]);

        static EndpointView Copy(EndpointView endpoint, NodeId host) => endpoint with
        {
            Owner = host,
            Record = endpoint.Record with { Labels = endpoint.Record.Labels.With(ContainerLabels.LocalData, "a/db") },
        };
    }

    [Fact]
    public void A_dead_host_s_containers_go_and_return_with_it()
    {
        EndpointView web = Endpoint('a', "web");
        Follow(View([web]));
        Assert.Equal("die,disconnect", Follow(View([web with { IsOnDeadHost = true }])));
        Assert.Equal("connect,start", Follow(View([web])));
    }

    [Fact]
    public void A_new_container_waits_for_all_its_networks_and_a_running_one_stays_while_it_joins_another()
    {
        (EndpointView front, EndpointView back) = (Endpoint('a', "web"), Endpoint('a', "web", network: 2));
        EndpointView joining = Endpoint('a', "web", EndpointHealth.Joining, network: 2);

        Assert.Equal("", Follow(View([front], joining)));
        Assert.Equal("connect,connect,start", Follow(View([front], back)));
        Assert.Equal("disconnect,start", Follow(View([front])));
        Assert.Equal("", Follow(View([front], joining)));
        Assert.Equal("connect,start", Follow(View([front], back)));
    }

    [Fact]
    public void Labels_that_arrive_late_and_a_new_name_make_a_proxy_reload()
    {
        Follow(View([Endpoint('a', "web")]));
        Assert.Equal("start", Follow(View([Endpoint('a', "web", tier: "one")])));
        Assert.Equal("rename,start", Follow(View([Endpoint('a', "shop", tier: "one")])));
    }

    [Fact]
    public void An_address_that_two_containers_claim_is_shown_once()
    {
        EndpointView old = Endpoint('a', "old");
        Follow(View([old, Endpoint('b', "new") with { Record = Endpoint('b', "new").Record with { Address = old.Address, BlockVersion = 2 } }]));
        Assert.Equal("new", Assert.Single(_catalog.Current!.Containers.Values).Name);
    }

    [Fact]
    public void A_change_rebuilds_only_its_own_container()
    {
        MeshView view = View([Endpoint('a', "web")]);
        Follow(view);
        MeshContainer web = _catalog.Current!.Containers.Values.Single();
        NetworkView front = view.Networks.Values.First();

        Follow(view with { Networks = view.Networks.SetItem(front.Id, front with { Endpoints = front.Endpoints.Put(Endpoint('b', "db")) }) });
        Assert.Same(web, _catalog.Current.Containers[web.Id]);
        Assert.Equal("destroy,destroy,die,disconnect,die,disconnect", Follow(view with { Networks = view.Networks.Clear() }));
    }

    [Fact]
    public void A_reader_that_falls_behind_the_ring_is_ended_and_the_others_miss_nothing()
    {
        CatalogFeed feed = new(TimeProvider.System);
        feed.Follow(View([]));
        long position = 0;
        for (int change = 0; change <= CatalogFeed.EventsMax / 2; change++)
        {
            Assert.Equal(2 * change, feed.Read(0)?.Events.Length);
            feed.Follow(View(change % 2 == 0 ? [Endpoint('a', "web")] : []));
            EventBatch batch = feed.Read(position)!;
            Assert.Equal(change % 2 == 0 ? ["connect", "start"] : ["die", "disconnect"], batch.Events.Select(happened => happened.Action));
            position = batch.Position;
        }

        Assert.Null(feed.Read(0));
    }

    private string Follow(MeshView view) => string.Join(',', _catalog.Follow(view).Select(happened => happened.Action));
}
