using MeshNet.Actors.HostSubnets;

namespace MeshNet.Actors.Tests.HostSubnets;

public sealed class HostSubnetsActorTests : ActorTestKit, IHostRoutes
{
    private static readonly TakenSubnet Vpn = new(new(0x0A090000, 16), "interface wg0");
    private static readonly TakenSubnet Bridge = new(new(0xAC110000, 16), "interface docker0");

    private readonly List<TakenSubnet> _routes = [Vpn, Bridge];
    private readonly List<TakenIpv6Subnet> _ipv6Routes = [];
    private Action? _changed;
    private TaskCompletionSource _watch = new();
    private int _watches;

    [Fact]
    public void What_the_kernel_has_is_told_at_the_start_and_when_the_kernel_says_that_it_changed()
    {
        Start();
        Assert.Equal([Vpn, Bridge], Told());
        _routes.Remove(Vpn);
        Do(() => _changed!());
        Advance(TimeSpan.FromSeconds(1));
        Assert.Equal([Bridge], Told());
    }

    [Fact]
    public void What_has_not_changed_is_not_told_again()
    {
        Start();
        Told();
        Advance(TimeSpan.FromMinutes(5));
        ExpectNoMsg();
    }

    [Fact]
    public void The_engines_networks_are_told_by_their_names_and_our_guests_are_not()
    {
        Start();
        Told();
        TakenSubnet named = new(Bridge.Subnet, "network bridge (driver bridge)");
        TakenSubnet swarm = new(new(0x0A000000, 24), "network ingress (driver overlay)");
        _routes.Add(new(new(0xC0A80100, 24), "interface br-1"));
        Do(() => Sys.EventStream.Publish(new EngineSubnets([named, swarm], [new(0xC0A80100, 24)])));
        Assert.Equal([Vpn, named, swarm], Told());
        Advance(TimeSpan.FromMinutes(1));
        ExpectNoMsg();
    }

    [Fact]
    public void Nothing_is_told_before_the_engine_has_listed_its_networks()
    {
        StartAlone();
        ExpectNoMsg();
        TakenSubnet named = new(Bridge.Subnet, "network bridge (driver bridge)");
        Do(() => Sys.EventStream.Publish(new EngineSubnets([named], [])));
        Assert.Equal([Vpn, named], Told());
        ExpectNoMsg();
    }

    [Fact]
    public void An_engine_that_is_away_does_not_keep_the_routes_from_being_told()
    {
        StartAlone();
        Advance(TimeSpan.FromSeconds(31));
        Assert.Equal([Vpn, Bridge], Told());
    }

    [Fact]
    public void What_the_mesh_would_not_take_is_told_again()
    {
        Start();
        Told();
        Do(() => LastSender.Tell(new Refused("the disk is full", RefusalCode.StepFailed), TestActor));
        Advance(TimeSpan.FromSeconds(31));
        Assert.Equal([Vpn, Bridge], Told());
    }

    [Fact]
    public void A_watch_that_broke_is_begun_again()
    {
        Start();
        Told();
        TaskCompletionSource broken = _watch;
        _watch = new();
        Do(() => broken.SetException(new IOException("no buffer space")));
        Advance(TimeSpan.FromSeconds(31));
        Assert.Equal(2, _watches);
    }

    [Fact]
    public void Ways_out_parts_of_others_and_more_than_can_be_kept_are_left_out()
    {
        TakenSubnet half = new(new(0x80000000, 1), "interface tun0");
        TakenSubnet part = new(new(0x0A090500, 24), "interface wg1");
        Assert.Equal(Vpn, Assert.Single(TakenSubnets.Of(new([half, part, Vpn]), new([], [])).Subnets));

        IEnumerable<TakenSubnet> many = Enumerable.Range(0, 1000).Select(number => new TakenSubnet(new((uint)(0x0B000000 + (number << 8)), 24), "interface bgp"));
        ImmutableArray<TakenSubnet> kept = TakenSubnets.Of(new([.. many, Vpn]), new([], [])).Subnets;
        Assert.Equal(HostSubnetsRecord.SubnetsMax, kept.Length);
        Assert.Equal(Vpn, kept[0]);
    }

    [Fact]
    public void Subnets_of_ipv6_are_told_beside_the_others()
    {
        _ipv6Routes.AddRange([Ipv6("fd00::/8", "interface wg1"), Ipv6("fd00:1::/64", "interface br-1"), Ipv6("fd00:1::1/128", "interface eth0")]);
        StartAlone();
        Do(() => Sys.EventStream.Publish(new EngineSubnets([], []) { Ipv6 = [Ipv6("fd00:1::/64", "network lan (driver bridge)")] }));
        Assert.Equal(Ipv6("fd00:1::/64", "network lan (driver bridge)"), Assert.Single(ExpectMsg<DescribeHostSubnets>().Taken.Ipv6));
        _ipv6Routes.Add(Ipv6("fd00:2::/64", "interface wg0"));
        Do(() => _changed!());
        Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(2, ExpectMsg<DescribeHostSubnets>().Taken.Ipv6.Length);
    }

    public Task<HostSubnetsRecord> ListAsync() => Task.FromResult(new HostSubnetsRecord([.. _routes]) { Ipv6 = [.. _ipv6Routes] });

    Task IHostRoutes.WatchAsync(Action changed, CancellationToken cancellation)
    {
        _watches++;
        _changed = changed;
        return _watch.Task;
    }

    private void Start()
    {
        StartAlone();
        Do(() => Sys.EventStream.Publish(new EngineSubnets([], [])));
    }

    private void StartAlone()
    {
        Sys.ActorOf(PropsFactory.Create(() => new HostSubnetsActor(this, TestActor)), "host-subnets");
        RunUntilIdle();
        Advance(TimeSpan.FromMilliseconds(1));
    }

    private TakenSubnet[] Told() => [.. ExpectMsg<DescribeHostSubnets>().Taken.Subnets];

    private static TakenIpv6Subnet Ipv6(string subnet, string holder) =>
        Ipv6Subnet.TryParse(subnet, out Ipv6Subnet parsed) ? new(parsed, holder) : throw new FormatException(subnet);
}
