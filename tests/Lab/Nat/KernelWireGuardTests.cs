using System.Diagnostics;

namespace MeshNet.Lab.Tests.Nat;

/// <summary>
/// NAT traversal between real containers on the kernel's WireGuard, which users have and the other NAT tests do not. <c>tests/run --guest</c> runs it. An emulated
/// processor needs minutes to start a lab, so one test does everything, and it states no time to heal.
/// </summary>
[Trait("Category", "Lab")]
public sealed class KernelWireGuardTests
{
    private const int Public = 1;
    private const int Home = 2;
    private const int Office = 3;

    [KernelWireGuardFact]
    public async Task Containers_behind_nat_talk_on_direct_punched_and_relayed_paths_through_changes_and_restarts()
    {
        await using NatLab nat = new(3, "--site", "home=2", "--site", "office=3");
        Stopwatch clock = Stopwatch.StartNew();
        await nat.Start();
        foreach (LabHost host in nat.Lab.Hosts)
        {
            await Eventually.Prints(
                $"the tunnel of {host.Name} is the kernel's", () => host.Exec("nsenter", "--net=/run/meshnet/netns/mnwg0", "ip", "-details", "link", "show", "mnwg0"),
                link => link.Contains("    wireguard ", StringComparison.Ordinal), NatLab.Timeout);
        }

        await Carries(nat, Public, "direct");
        await Carries(nat, Office, "punched");
        await HealsAfterRouterChanges(nat);

        await nat.Set(Home, "nat.hole-punching = off");
        await Carries(nat, Office, "relayed");
        await HealsAfterRouterChanges(nat);
        await OutlivesTheRelaysDaemon(nat);
        await ChangesKeys(nat);
        Figures.Print($"NAT traversal on the WireGuard of Linux {File.ReadAllText("/proc/sys/kernel/osrelease").Trim()}: {clock.Elapsed.TotalSeconds:0} s");
    }

    private static async Task Carries(NatLab nat, int peer, string path)
    {
        await nat.HasPath(Home, peer, path);
        await nat.Talk(Home, peer);
        await nat.CarriesLargePackets(Home, peer);
        Assert.Equal(["replies"], await Wiretap.Observe(nat, "switch", Home, $"c{Home}", await nat.AddressOf(peer)));
    }

    /// <summary>The requests come from outside, so none of them makes a new mapping.</summary>
    private static async Task HealsAfterRouterChanges(NatLab nat)
    {
        foreach (string change in (string[])["forget", "readdress"])
        {
            await nat.Run("site", "home", change);
            await nat.Fetches(Public, $"c{Public}", $"c{Home}");
            await nat.Fetches(Office, $"c{Office}", $"c{Home}");
        }
    }

    private static async Task OutlivesTheRelaysDaemon(NatLab nat)
    {
        string address = await nat.AddressOf(Office);
        await nat.Run("stop", Public, LabHost.MeshNetDaemon, "KILL");
        Assert.Contains(" 0% packet loss", (await nat[Home].In($"c{Home}", "ping", "-c", "5", "-W", "10", address)).Output, StringComparison.Ordinal);
        await nat.Run("start", Public, LabHost.MeshNetDaemon);
        await nat.Sees(Public, Home, "directly", row => row is { Status: "alive", Path: "direct" });
        await nat.HasPath(Home, Office, "relayed");
        await nat.Talk(Home, Office);
    }

    private static async Task ChangesKeys(NatLab nat)
    {
        string own = await Show("public-key"), shared = await Show("preshared-keys");
        _ = (await nat[Home].MeshNet("key", "rotate", "--tunnel")).Output;
        await Eventually.Becomes("the tunnel has a new key", () => Show("public-key"), key => key != own, NatLab.Timeout);
        await nat.Talk(Home, Office);

        _ = (await nat[Home].MeshNet("key", "rotate")).Output;
        await Eventually.Becomes("the preshared keys are new", () => Show("preshared-keys"), keys => !keys.Split('\n').Intersect(shared.Split('\n')).Any(), NatLab.Timeout);
        await nat.Talk(Home, Office);

        async Task<string> Show(string field) => (await nat[Home].Exec("nsenter", "--net=/run/meshnet/netns/mnwg0", "wg", "show", "mnwg0", field)).Output;
    }

    private sealed class KernelWireGuardFactAttribute : FactAttribute
    {
        public KernelWireGuardFactAttribute() =>
            Skip = Environment.GetEnvironmentVariable("MESHNET_LAB_WIREGUARD") == "kernel" ? null : "needs the kernel's WireGuard: tests/run --guest runs it";
    }
}
