using MeshNet.Protocol.Alerts;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Policy;
using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Tests.Services;

/// <summary>Who answers a name. A container's number is the last part of its address.</summary>
public sealed class ServiceRuleTests
{
    private static readonly Drawn s_primary = new(1, 1, "shop", "db") { HasData = true };
    private static readonly Drawn s_standby = s_primary with { Number = 2, Host = 2 };

    [Fact]
    public void DNS_and_allow_rules_agree_with_the_model_in_drawn_meshes()
    {
        HashSet<object> reasons = [];
        for (ulong seed = 0; seed < 600; seed++)
        {
            DrawnMesh mesh = DrawnMesh.Draw(seed);
            for (uint host = 1; host <= DrawnMesh.Hosts; host++)
            {
                reasons.UnionWith(Compare(mesh, host, seed).SelectMany(one => new object[] { one.Reason, one.Copy }));
            }
        }

        Assert.Equal([NameReason.OwnBridge], Enum.GetValues<NameReason>().Where(one => !reasons.Contains(one)));
        Assert.All(Enum.GetValues<CopyReason>(), one => Assert.Contains(one, reasons));
    }

    [Fact]
    public void A_directory_that_follows_changes_answers_as_a_new_one_does()
    {
        ServiceDirectory following = ServiceDirectory.Of(NetworkOf(DrawnMesh.Draw(0)));
        for (ulong seed = 1; seed < 300; seed++)
        {
            // The same endpoints keep their cached answers, which other services and choices must end.
            NetworkView next = NetworkOf(DrawnMesh.Draw(seed));
            next = seed % 2 == 0 ? next : next with { Endpoints = following.Network.Endpoints };
            following = following.Next(next);

            Assert.Equal(AnswersOf(ServiceDirectory.Of(next)), AnswersOf(following));
        }

        static IEnumerable<string> AnswersOf(ServiceDirectory names) =>
            from project in DrawnMesh.Projects
            from name in DrawnMesh.Names
            let answer = names.Resolve(new(new(1), project), name)
            select $"{answer.Reason} {answer.Copy} {string.Join(' ', answer.Eligible.Addresses)}";
    }

    [Theory]
    [InlineData("", 2)]
    [InlineData("wiki", 2)]
    [InlineData("shop", 3)]
    public void A_virtual_ip_leads_only_to_the_project_that_asked_for_it(string project, uint host)
    {
        NetworkView network = NetworkOf(new([new(1, 1, "shop", "web"), new(2, 2, "wiki", "web")], []));
        NetworkUse asking = network.Uses[new(1)];
        asking = asking with { VirtualIps = ["web"], Services = [asking.Services[0] with { HasVirtualIp = true }] };
        network = network with
        {
            Uses = network.Uses.SetItem(new(1), asking),
            VirtualIps = [new("web", Dns.MeshViews.Unit("10.0.0.99"), 1, 1, IsRetired: false)],
        };
        NameTable table = new([new(network, hosts: new(new(host), []))]) { Project = project };

        Assert.Equal([1u], Numbers(Assert.Single(table.VirtualIps).Containers));
        Assert.Equal([project == "shop" ? 99u : 2u], Ask(table, "web"));
    }

    [Fact]
    public void A_split_names_the_commands_with_a_host_that_is_alive_and_a_choice_ends_it()
    {
        DrawnMesh mesh = new([s_primary, s_standby], []) { DeadHost = 1 };

        string problem = $"{Assert.Single(ProblemsOf(mesh))}";

        Assert.Contains("separate data on each of host1 (dead, so its clients get no answer), host2.", problem);
        Assert.Contains("'meshnet service use shop/db host2'", problem);
        Assert.Contains("'meshnet service use shop/db --all'", problem);
        Assert.Empty(ProblemsOf(mesh with { Choices = new() { ["shop/db"] = 2 } }));
        Assert.Empty(ProblemsOf(mesh with { Choices = new() { ["shop/db"] = 0 } }));
        Assert.Contains(
            "host1 was chosen for shop/db, but that host is dead",
            Assert.Single(ProblemsOf(mesh with { Choices = new() { ["shop/db"] = 1 } })).Message);
    }

    [Fact]
    public void Data_in_two_projects_is_a_split_only_if_a_label_joins_them()
    {
        Drawn[] apart = [s_primary, s_standby with { Project = "wiki" }];
        Drawn[] joined = [.. apart.Select(one => one with { IsLabelled = true })];

        Assert.Empty(ProblemsOf(new(apart, [])));
        Assert.Contains("'meshnet service use db host1'", $"{Assert.Single(ProblemsOf(new(joined, [])))}");
        Assert.Empty(ProblemsOf(new(joined, new() { ["db"] = 2 })));
    }

    [Fact]
    public void A_restored_host_and_its_former_id_are_one_copy()
    {
        MeshView view = new DrawnMesh([s_primary, s_standby], []).ViewOn(1);
        AttributesRecord restored = AttributesRecord.None.With(RejoinedHosts.InPlace, $"{new NodeId(1)}");
        ServiceCheck check = new();
        Assert.True(check.Follow(view));
        Assert.False(check.Follow(view));

        Assert.True(check.Follow(view with { Attributes = view.Attributes.Add(new(2), restored) }));

        Assert.Empty(check.Problems());
    }

    [Fact]
    public void An_alert_is_not_hidden_by_another_project_or_by_a_copy_that_gets_no_clients()
    {
        DrawnMesh standby = new([s_primary, s_standby], []) { DeadHost = 1 };
        DrawnMesh rival = standby with { Containers = [s_primary, s_standby with { Project = "wiki" }] };

        Assert.Contains("'meshnet service use shop/db host2'", Assert.Single(AlertsOf(standby)).Text);
        Assert.StartsWith("service shop/db in network demo", Assert.Single(AlertsOf(rival)).Text);
        Assert.Empty(AlertsOf(standby with { Choices = new() { ["shop/db"] = 2 } }));

        static IEnumerable<Alert> AlertsOf(DrawnMesh mesh) =>
            ServiceAlerts.AddTo([], mesh.ViewOn(3), new(new(3), ImmutableSortedDictionary<NodeId, Member>.Empty));
    }

    [Fact]
    public void A_limited_client_reaches_only_the_service_that_its_name_means()
    {
        DrawnMesh mesh = new([s_primary, s_standby with { Project = "wiki" }], []);
        ServiceDirectory names = ServiceDirectory.Of(NetworkOf(mesh));

        Assert.Equal(("c1", "c2", ""), (Reached("db", 1), Reached("db", 2), Reached("db", 3)));
        Assert.Equal("c2", Reached("db.wiki", 1));

        string Reached(string name, uint host) =>
            string.Join(' ', Destinations.Matching(new(name, "", 0), names, new(host)).Select(one => one.Name));
    }

    [Fact]
    public void A_stopped_service_stays_listed_and_is_found_by_each_of_its_names()
    {
        MeshView view = new DrawnMesh([s_primary, s_standby with { IsRunning = false }], []).ViewOn(1);

        MeshService service = Assert.Single(MeshService.All(view));

        Assert.Equal((1, 2), (service.Running.Count(), service.Hosts.Sum(service.CountOn)));
        Assert.All(["shop/db", "Shop/DB", "db.shop", "db", "c1"], name => Assert.Single(MeshService.Find(view, name)));
    }

    private static IEnumerable<ServiceAnswer> Compare(DrawnMesh mesh, uint host, ulong seed)
    {
        MeshView view = mesh.ViewOn(host);
        NetworkNames names = new(view.Networks.Values.Single(), hosts: HostLabels.Of(view));
        ServiceDirectory senders = ServiceDirectory.OfSenders(names.Services.Network);
        foreach ((string project, string name) in
            DrawnMesh.Projects.SelectMany(_ => DrawnMesh.Names, ValueTuple.Create))
        {
            ServiceModel model = new(mesh, host, project, name);
            NameTable table = new([names]) { Project = project };
            IEnumerable<uint> admitted =
                senders.Resolve(new(view.Self, project), name).Members.Endpoints.Select(one => one.Address);
            string expected = Show(model.Requests, model.Tasks, model.Senders);
            string found = Show(Ask(table, name), Ask(table, $"tasks.{name}"), Numbers(admitted));
            if (expected != found)
            {
                Assert.Fail($"seed {seed}: '{project}' on {host} gets {found} for {name}, not {expected}\n{mesh}");
            }

            yield return names.Services.Resolve(new(view.Self, project), name);
        }

        static string Show(params uint[][] lists) => string.Join(" / ", lists.Select(one => string.Join(' ', one)));
    }

    private static NetworkView NetworkOf(DrawnMesh mesh) => mesh.ViewOn(1).Networks.Values.Single();

    private static IEnumerable<Problem> ProblemsOf(DrawnMesh mesh)
    {
        ServiceCheck check = new();
        check.Follow(mesh.ViewOn(3));
        return check.Problems();
    }

    private static uint[] Ask(NameTable table, string name) =>
        Numbers(table.Find(new(name, DnsType.A, DnsClass.Internet)).Addresses);

    private static uint[] Numbers(IEnumerable<uint> addresses) => [.. addresses.Select(address => address % 256)];
}
