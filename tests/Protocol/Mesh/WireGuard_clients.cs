using MeshNet.Protocol.Clients;
using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Tests.Mesh;

public sealed class WireGuard_clients
{
    private readonly StateMachineCluster _cluster = new(3);

    public WireGuard_clients()
    {
        foreach ((string name, string subnet) in new[] { ("admin", "172.30.0.0/22"), ("tiny", "172.31.0.0/30") })
        {
            _cluster.Ask<NetworkBound>(0, new CreateNetwork(name, subnet, false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions));
        }

        _cluster.Pass(TimeSpan.FromSeconds(2));
    }

    [Fact]
    public void A_client_stays_over_a_restart_and_a_listing_of_the_engine()
    {
        AddClient asked = Client("laptop", 1, "tiny", "ADMIN", "admin") with { Expires = DateTimeOffset.FromUnixTimeSeconds(2_000_000_000) };
        _cluster.Ask<Acknowledged>(1, asked);
        _cluster.Stop(1);
        _cluster.Start(_cluster.Nodes[1]);
        _cluster.Pass(TimeSpan.FromSeconds(5));
        _cluster.Ask<Acknowledged>(1, new ReconcileEngine([], [], [], _cluster.Now));

        ClientView client = Assert.Single(Clients(2));
        Assert.Equal(new ClientRecord(asked.Key, 1, asked.Expires), client.Record);
        Assert.Equal(["tiny", "admin"], client.Endpoints.Select(own => own.Network.Record.Name));
    }

    [Fact]
    public void A_revocation_is_reported_and_takes_effect_after_its_author_has_left()
    {
        _cluster.Ask<Acknowledged>(1, Client("laptop", 1, "admin"));
        _cluster.Stop(1);
        _cluster.Ask<Acknowledged>(2, Assert.Single(Clients(2)).Revocation);
        long leave = _cluster.Send(2, LeaveMesh.Instance);
        _cluster.Pass(TimeSpan.FromSeconds(10));
        Assert.IsType<Acknowledged>(_cluster.Answer(leave));
        _cluster.Stop(2);
        Assert.Equal("laptop", _cluster.Ask<KeyReport>(0, GetKeyReport.Instance).Unconfirmed.Single().Subject);

        _cluster.Start(_cluster.Nodes[1]);
        _cluster.Pass(TimeSpan.FromSeconds(5));
        Assert.Empty(Clients(1));
        Assert.Empty(_cluster.Ask<KeyReport>(0, GetKeyReport.Instance).Unconfirmed);
    }

    [Fact]
    public void A_revocation_waits_for_the_clients_host_and_spares_a_later_client_of_the_same_name()
    {
        _cluster.Ask<Acknowledged>(1, Client("laptop", 1, "admin"));
        RevokeClients revocation = Assert.Single(Clients(2)).Revocation;
        _cluster.Stop(1);
        _cluster.Ask<Acknowledged>(2, revocation);
        _cluster.Pass(TimeSpan.FromSeconds(20));
        _cluster.Start(_cluster.Nodes[1]);
        _cluster.Pass(TimeSpan.FromSeconds(5));
        Assert.All([0, 1, 2], host => Assert.Empty(Clients(host)));

        _cluster.Ask<Acknowledged>(1, Client("laptop", 1, "admin"));
        _cluster.Ask<Acknowledged>(2, revocation);
        _cluster.Pass(TimeSpan.FromSeconds(2));
        Assert.Single(Clients(0));
    }

    [Fact]
    public void Removing_a_network_takes_the_client_off_that_one_only()
    {
        _cluster.Ask<Acknowledged>(1, Client("laptop", 1, "tiny", "admin"));
        _cluster.Ask<Acknowledged>(2, new CloseNetwork("tiny"));
        _cluster.Pass(TimeSpan.FromSeconds(5));

        Assert.Equal("admin", Assert.Single(Assert.Single(Clients(0)).Endpoints).Network.Record.Name);
        Assert.Single(_cluster.Machine(0).View.Networks);
        FormerAddress former = Assert.Single(Clients(1)[0].Endpoints[0].Endpoint.Record.FormerAddresses);
        Assert.Equal("172.31.0.2 172.31.0.1", $"{former.Address} {former.Gateway}");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_client_keeps_a_network_that_Docker_removes_on_any_host(int host)
    {
        _cluster.MakeNetwork(0, "shop", "172.29.0.0/24");
        _cluster.Ask<Acknowledged>(1, Client("laptop", 1, "shop"));

        Refuses(host, new UnbindNetwork($"engine-{host}-shop"), "has WireGuard clients (laptop)");
        _cluster.Pass(TimeSpan.FromSeconds(5));

        Assert.Single(Clients(2));
    }

    [Theory]
    [InlineData("db.meshnet.internal", NameAnswerKind.Addresses)]
    [InlineData("tasks.db.meshnet.internal", NameAnswerKind.Addresses)]
    [InlineData("nobody.meshnet.internal", NameAnswerKind.NoSuchName)]
    public void A_short_name_resolves_with_the_search_domain(string name, NameAnswerKind expected)
    {
        _cluster.Ask<EndpointBound>(2, new AttachContainer("admin", new(1), "db", "container", [], null));
        IEnumerable<NetworkView> networks = _cluster.Machine(2).View.Networks.Values;
        NameTable table = new(networks.Select(network => new NetworkNames(network))) { IsForClient = true };

        Assert.Equal(expected, table.Find(new(name, DnsType.A, DnsClass.Internet)).Kind);
    }

    [Fact]
    public void Of_two_requests_at_once_for_one_name_one_is_refused()
    {
        long[] requests = [_cluster.Send(1, Client("laptop", 1, "admin")), _cluster.Send(1, Client("laptop", 2, "admin"))];
        _cluster.Pass(TimeSpan.FromSeconds(2));

        Assert.Single(requests.Select(request => _cluster.Answer(request)).OfType<Refused>());
        Assert.Single(Clients(0));
    }

    [Fact]
    public void What_cannot_be_done_is_refused_and_leaves_nothing()
    {
        _cluster.Ask<Acknowledged>(1, Client("laptop", 1, "tiny"));
        _cluster.Ask<EndpointBound>(2, new AttachContainer("admin", new(1), "db-1", "container", ["db"], null));

        Assert.All(["", "-a", "a.b", "a b", "ü", new string('a', 64)], name => Refuses(1, Client(name, 2, "admin"), "not a valid name"));
        Refuses(1, Client("phone", 2), "1 to 16 networks");
        Refuses(1, Client("phone", 2, "admin", "other"), "network other not found");
        Refuses(0, Client("LAPTOP", 2, "admin"), "client laptop already exists");
        Refuses(1, Client("db-1", 2, "admin"), "already exists in network admin");
        Refuses(1, Client("db", 2, "admin"), "is an alias");
        Refuses(1, Client("phone", 1, "admin"), "client laptop has this public key");
        Refuses(1, Client("phone", 2, "admin", "tiny"), "has no free address");
        Refuses(1, LeaveMesh.Instance, "still has WireGuard clients (laptop)");
        Assert.Single(Clients(0));
    }

    [Fact]
    public void A_host_takes_clients_up_to_its_limit_and_reuses_their_numbers()
    {
        for (int number = 1; number <= ClientService.ClientsMax; number++)
        {
            _cluster.Ask<Acknowledged>(0, Client($"c{number}", (byte)number, "admin"));
        }

        Refuses(0, Client("more", 0, "admin"), "250 clients, which is the limit");
        _cluster.Ask<Acknowledged>(0, Clients(0).Single(client => client.Name == "c7").Revocation);
        _cluster.Ask<Acknowledged>(0, Client("more", 0, "admin"));
        Assert.Equal(7, Clients(0).Single(client => client.Name == "more").Record.Number);
    }

    [Theory]
    [InlineData("example.com.admin.meshnet.internal", false)]
    [InlineData("nobody.admin.meshnet.internal", false)]
    [InlineData("example.com", true)]
    [InlineData("example.com.admin", true)]
    public void No_container_takes_a_name_outside_the_domain_from_a_client(string name, bool isForwarded)
    {
        _cluster.Ask<EndpointBound>(2, new AttachContainer("admin", new(1), "example.com", "container", [], null));
        NameTable table = new(_cluster.Machine(2).View.Networks.Values.Select(network => new NetworkNames(network))) { IsForClient = true };

        Assert.Equal(isForwarded, table.Find(new(name, DnsType.A, DnsClass.Internet)).Kind == NameAnswerKind.Unknown);
    }

    private static AddClient Client(string name, byte key, params string[] networks) => new(name, [.. networks], new([key, .. new byte[WireGuardKey.Length - 1]]), null);

    private ImmutableArray<ClientView> Clients(int host) => ClientView.All(_cluster.Machine(host).View);

    private void Refuses(int host, IMeshRequest request, string reason) => Assert.Contains(reason, _cluster.Ask<Refused>(host, request).Reason, StringComparison.Ordinal);
}
