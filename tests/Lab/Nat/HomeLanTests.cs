namespace MeshNet.Lab.Tests.Nat;

/// <summary>Two hosts share a LAN behind NAT, and a third is a rented server.</summary>
public sealed class HomeLanTests(HomeLanTests.Sites sites) : NatTest(sites), IClassFixture<HomeLanTests.Sites>
{
    private const int Server = 1;
    private const int Desk = 2;
    private const int Laptop = 3;

    public sealed class Sites() : SharedNatLab(3, "--site", "home=2,3");

    [LongFact]
    public async Task A_full_tunnel_leaves_the_host_on_its_lan()
    {
        await Nat.CreateNetwork(Desk, "routed", "-o", "mode=routed", "--subnet", "10.81.0.0/24");
        await Nat.Serve(Desk, "printer", "--network", "routed", "--ip", "10.81.0.9");
        await ReachesPrinter();
        Afterwards(() => Nat.Run("neighbour", Laptop, "stop", "vpn"));

        await Nat.Run("neighbour", Laptop, "start", "vpn");
        await Nat.AllTalk();

        // A daemon that starts has certainly chosen its address with the VPN up.
        await Nat.Run("stop", Laptop, "meshnet");
        await Nat.Run("start", Laptop, "meshnet");
        Assert.Contains("IPv4 on eth0", (await Nat[Laptop].MeshNet("status")).Output, StringComparison.Ordinal);
        await Nat.AllTalk();
        await ReachesPrinter();
        await Nat.Downloads(Laptop, Server);
        await Nat.Downloads(Server, Laptop);

        Task ReachesPrinter() => Eventually.Prints(
            "the host reaches a routed container",
            () => Nat[Laptop].Exec("curl", "-sS", "-m", "2", "10.81.0.9"),
            page => page == "printer",
            NatLab.Timeout);
    }

    [LongFact]
    public async Task A_container_is_replaced_after_the_only_host_that_used_its_network_is_lost()
    {
        await Nat.CreateNetwork(Desk, "one");
        await Nat.Serve(Desk, "wiki", "--rm", "--network", "one");
        await Eventually.Prints(
            "the idle host has addresses",
            () => Nat[Laptop].MeshNet("address-space", "one"),
            owners => owners.Contains(Nat[Laptop].Name, StringComparison.Ordinal),
            NatLab.Timeout);
        Afterwards(() => Nat.Run("start", Desk, "meshnet"));

        await Nat.Run("stop", Desk, "meshnet");

        await Nat.Serve(Laptop, "replacement", "--network", "one");
        await Nat.Fetches(Laptop, "replacement", "replacement");
    }
}
