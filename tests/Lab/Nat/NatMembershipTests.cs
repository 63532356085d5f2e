
namespace MeshNet.Lab.Tests.Nat;

/// <summary>Who is a member of a mesh with hosts behind NAT. Each test has a lab of its own.</summary>
[Trait("Category", "Lab")]
public sealed class NatMembershipTests
{
    [LongFact]
    public async Task A_host_behind_nat_is_removed_from_another_site_and_joins_again()
    {
        await using NatLab nat = new(3, "--site", "home=2", "--site", "mobile:symmetric=3");
        await nat.Start();
        await nat.Talk(2, 3);
        await Says(nat[2], "3 voters", "node", "ls");

        (await nat[2].MeshNet("node", "rm", nat[3].Name)).Complains("is reachable", "--force");
        Assert.Contains("was removed", (await nat[2].MeshNet("node", "rm", nat[3].Name, "--force")).Output, StringComparison.Ordinal);
        await Says(nat[3], "join it as a new host", "status");
        await Eventually.Prints("its container is gone", () => nat[2].MeshNet("endpoint", "ls"), text => !text.Contains(nat[3].Name, StringComparison.Ordinal));

        _ = (await nat[3].Join()).Output;
        await Says(nat[3], "docker restart c3", "status");
        _ = (await nat[3].Docker("restart", "-t", "0", "c3")).Output;
        await nat.AllTalk();
    }

    [LongFact]
    public async Task A_clone_behind_the_same_nat_allocates_nothing_and_is_named()
    {
        await using NatLab nat = new(3, "--site", "home=2,3");
        await nat.Start();
        (LabHost original, LabHost clone) = (nat[2], nat[3]);
        _ = (await clone.Docker("rm", "-f", "c3")).Output;
        await nat.Run("stop", 3, LabHost.MeshNetDaemon);
        _ = (await clone.Exec("sh", "-ec", "rm -rf /var/lib/meshnet/*")).Output;
        _ = (await Command.Run("cp", ["-a", $"{original.Root}/var/lib/meshnet/.", $"{clone.Root}/var/lib/meshnet"])).Output;

        _ = (await clone.MeshNet("confirm-machine")).Output;
        await nat.Run("start", 3, LabHost.MeshNetDaemon);

        await Says(clone, $"a clone of {original.Name}", "status");
        (await clone.Docker("run", "--rm", "--network", NatLab.Network, "lab", "true")).Complains("quarantine");
        await Says(original, "one is a clone", "status");
        await nat.Serve(2, "later", "--network", NatLab.Network);
        await nat.Fetches(1, "c1", "later");
    }

    [LongFact]
    public async Task A_host_behind_nat_that_lacks_wireguard_is_told_so_when_it_joins()
    {
        await using NatLab nat = new(2, "--site", "home=2");
        await nat.Lab.InitializeAsync();
        _ = (await nat[2].MeshNet("leave")).Output;
        _ = (await nat[2].MeshNet("reset", "--force")).Output;
        _ = (await nat[2].Exec("sh", "-ec", """
            echo 'meshnet.overlay.wireguard = go' >>/etc/meshnet/meshnet.conf
            mount --bind /dev/null "$(command -v wireguard-go)"
            """)).Output;
        await nat.Run("start", 2, LabHost.MeshNetDaemon);

        CommandResult joined = await nat[2].Join();

        Assert.Contains("wireguard", joined.Stdout + joined.Stderr, StringComparison.OrdinalIgnoreCase);
    }

    private static async Task Says(LabHost host, string words, params string[] command) => await Eventually.Becomes(
        $"{host.Name} says '{words}'", () => host.MeshNet(command), said => said.Stdout.Contains(words, StringComparison.Ordinal), NatLab.Timeout);
}
