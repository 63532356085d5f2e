using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Tests.Mesh;
using static MeshNet.Protocol.Tests.Dns.MeshViews;

namespace MeshNet.Protocol.Tests.Dns;

/// <summary>Names with a host, with <c>nearest</c> or with the mesh's domain.</summary>
public sealed class QualifiedNameTests
{
    private static readonly NodeId s_other = new(new UInt128(0xB000_0000_0000_0000, 0xB000_0000_0000_0000));

    [Theory]
    [InlineData("web", "2 3 4")]
    [InlineData("shop-web-1", "2 4")]
    [InlineData("shop-web-1.one", "2")]
    [InlineData("shop-web-1.two.demo", "4")]
    [InlineData("web.one", "2 3")]
    [InlineData("nearest.web", "2 3")]
    [InlineData("nearest.web.demo", "2 3")]
    [InlineData("nearest.db", "5")]
    [InlineData("db.demo.meshnet.internal", "5")]
    [InlineData("nearest.web.demo.meshnet.internal", "2 3")]
    [InlineData("shop-web-1.two.demo.meshnet.internal", "4")]
    public void A_name_selects_containers(string name, string expected) => Assert.Equal(expected, Addresses(Table(), name));

    [Theory]
    [InlineData("db.one", NameAnswerKind.Unknown)]
    [InlineData("db.two.example.com", NameAnswerKind.Unknown)]
    [InlineData("nearest.nobody", NameAnswerKind.Unknown)]
    [InlineData("xmeshnet.internal", NameAnswerKind.Unknown)]
    [InlineData("db.meshnet.internal", NameAnswerKind.NoSuchName)]
    [InlineData("db.other.meshnet.internal", NameAnswerKind.NoSuchName)]
    [InlineData("demo.meshnet.internal", NameAnswerKind.NoData)]
    [InlineData("meshnet.internal", NameAnswerKind.NoData)]
    public void Only_names_outside_the_domain_are_left_to_others(string name, NameAnswerKind expected) => Assert.Equal(expected, Find(Table(), name).Kind);

    [Theory]
    [InlineData(EndpointHealth.Unhealthy, EndpointHealth.Healthy, "4")]
    [InlineData(EndpointHealth.Starting, EndpointHealth.None, "4")]
    [InlineData(EndpointHealth.Starting, EndpointHealth.Unhealthy, "2 3 4")]
    [InlineData(EndpointHealth.Stopping, EndpointHealth.Unhealthy, "4")]
    [InlineData(EndpointHealth.Healthy, EndpointHealth.Healthy, "2 3")]
    public void The_nearest_are_this_hosts_only_while_they_are_healthy(EndpointHealth here, EndpointHealth there, string expected) =>
        Assert.Equal(expected, Addresses(Table(here, there), "nearest.web"));

    [Fact]
    public void Hosts_whose_names_begin_alike_are_told_apart_by_their_ids()
    {
        NameTable table = Table(otherName: "one.example.org");

        Assert.Equal(NameAnswerKind.Unknown, Find(table, "web.one").Kind);
        Assert.Equal("4", Addresses(table, $"web.{s_other.ToShortString()}"));
    }

    [Fact]
    public void Pointers_and_service_targets_lead_back_to_one_replica()
    {
        NameTable table = Table();

        Assert.Equal("shop-web-1.two.demo", Find(table, "4.0.0.10.in-addr.arpa", DnsType.Ptr).Pointer);
        Assert.Equal("shop-web-2.demo", Find(table, "3.0.0.10.in-addr.arpa", DnsType.Ptr).Pointer);
        Assert.Equal(["2", "3", "4"], Find(table, "_80._tcp.web.demo.meshnet.internal", DnsType.Srv).Hosts.Select(target => Addresses(table, target)));
    }

    [Theory]
    [InlineData("mail.example.com", DnsType.Txt, true)]
    [InlineData("_25._tcp.mail.example.com", DnsType.Srv, true)]
    [InlineData("mail.example.com", DnsType.Aaaa, false)]
    [InlineData("mail.example.com", DnsType.Mx, false)]
    [InlineData("mail", DnsType.Txt, false)]
    [InlineData("mail.demo", DnsType.Txt, false)]
    [InlineData("tasks.mail", DnsType.Txt, false)]
    [InlineData("mail.example.com.demo.meshnet.internal", DnsType.Txt, false)]
    public void Other_records_are_looked_up_outside_only_for_an_alias_with_a_dot(string name, DnsType type, bool asks)
    {
        EndpointView mail = Endpoint(2, "mail", "10.0.0.2", aliases: ["Mail.example.com"]);
        NameAnswer answer = Find(new([new NetworkNames(Network(1, "demo", "10.0.0.0/24", mail))]), name, type);
        Assert.Equal((NameAnswerKind.NoData, asks), (answer.Kind, answer.MayBePublic));
    }

    private static NameTable Table(EndpointHealth here = EndpointHealth.None, EndpointHealth there = EndpointHealth.None, string otherName = "Two.example.com")
    {
        NetworkView demo = Network(
            1, "demo", "10.0.0.0/24",
            Replica(2, "shop-web-1", Self, here), Replica(3, "shop-web-2", Self, here), Replica(4, "shop-web-1", s_other, there),
            Endpoint(5, "db", "10.0.0.5") with { Owner = s_other });
        StateMachineCluster any = new(1);
        NodeRecord host = any.Machine(0).View.Nodes[any.Nodes[0]];
        MeshView view = View(demo);
        return NameTable.Build(view with { Nodes = view.Nodes.Add(Self, host with { Name = "one" }).Add(s_other, host with { Name = otherName }) }, [demo.Id]);
    }

    private static EndpointView Replica(uint id, string name, NodeId host, EndpointHealth health)
    {
        EndpointView endpoint = Endpoint(id, name, $"10.0.0.{id}", health: health, aliases: ["web"], ports: [new("tcp", 80, 80)]);
        return endpoint with { Owner = host, Record = endpoint.Record with { Kind = EndpointKind.Replica } };
    }

    private static NameAnswer Find(NameTable table, string name, DnsType type = DnsType.A) => table.Find(new DnsQuestion(name, type, DnsClass.Internet));

    /// <summary>The last byte of each.</summary>
    private static string Addresses(NameTable table, string name) => string.Join(' ', Find(table, name).Addresses.Select(address => address & 0xFF));
}
