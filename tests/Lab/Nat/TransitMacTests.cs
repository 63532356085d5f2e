using System.Text.RegularExpressions;

namespace MeshNet.Lab.Tests.Nat;

/// <summary>A host has both transit links only with one peer on its private network and one behind NAT.</summary>
[Trait("Category", "Lab")]
public sealed partial class TransitMacTests : IAsyncLifetime
{
    private readonly DockerLab _lab = DockerLab.Another(3, "--site", "home=3");

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [LongFact]
    public async Task No_two_links_but_bridges_share_a_mac_as_cloud_init_requires()
    {
        const string Macs = """
            ip link show mnt0 >&2
            ip link show mnt1 >&2
            ip -d -o link | grep -v ' bridge forward_delay' | grep -o 'link/ether [0-9a-f:]*'
            """;
        LabHost host = _lab.Hosts[0];
        _ = (await host.Exec("sh", "-c", "timeout 300 ip -o monitor link >/tmp/links 2>&1 &")).Output;
        _ = (await host.Docker("network", "create", "-d", "meshnet", "--ipam-driver", "meshnet", "demo")).Output;

        await host.RunIdle("web", "--network", "demo", "--label", "meshnet.ingress=8000:80");
        await AreDistinct();
        _ = (await host.Exec("ip", "link", "delete", "mnt1")).Output;
        await AreDistinct();

        // cloud-init may look at any moment.
        Dictionary<string, string> history = [];
        foreach (Match change in TransitLink().Matches((await host.Exec("cat", "/tmp/links")).Output))
        {
            history[change.Groups[1].Value] = change.Groups[2].Value;
            Assert.Distinct(history.Values);
        }

        Assert.Equal(2, history.Count);

        async Task AreDistinct() => Assert.Distinct((await Eventually.Prints(
            "both links exist", () => host.Exec("sh", "-ec", Macs), _ => true, NatLab.Timeout)).Split('\n'));
    }

    [GeneratedRegex(@"(mnt[01])\b.* link/ether (\S+)")]
    private static partial Regex TransitLink();
}
