namespace MeshNet.Lab.Tests;

/// <summary>A host whose address is translated on the way to the others, as clouds and routers do, on a lab of its own.</summary>
[Trait("Category", "Lab")]
public sealed class TranslatorTests : IAsyncLifetime
{
    private const string Outside = "192.168.205.99";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly DockerLab _lab = DockerLab.Another(hosts: 2);

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task Containers_behind_one_to_one_nat_are_reached_in_clear_and_through_a_tunnel()
    {
        (LabHost first, LabHost second) = (_lab.Hosts[0], _lab.Hosts[1]);
        await Translate(first, second);
        _ = (await second.Exec("sh", "-ec", $"echo 'meshnet.advertise-external = \"{Outside}\"' >>/etc/meshnet/meshnet.conf")).Output;
        _ = (await _lab.Script("stop", ["2", LabHost.MeshNetDaemon])).Output;
        _ = (await _lab.Script("start", ["2", LabHost.MeshNetDaemon])).Output;
        await Eventually.Prints("the other host knows it", () => first.MeshNet("node", "ls"), text => text.Contains(Outside, StringComparison.Ordinal), Timeout);

        string[][] networks = [["open"], ["secret", "-o", "encrypted"]];
        foreach (string[] network in networks)
        {
            _ = (await first.CreateNetwork(network[0], network[1..])).Output;
            await Eventually.Becomes($"{network[0]} is there", second.Networks, found => found.Contains(network[0]), Timeout);
            await first.RunIdle($"{network[0]}1", "--network", network[0]);
            await second.RunIdle($"{network[0]}2", "--network", network[0]);
            await Reaches(first, $"{network[0]}1", $"{network[0]}2");
            await Reaches(second, $"{network[0]}2", $"{network[0]}1");
        }

        Assert.EndsWith("\t25", (await second.Exec("wg", "show", "mnwg0", "persistent-keepalive")).Output, StringComparison.Ordinal);
        Assert.DoesNotContain("WRONG", (await first.MeshNet("doctor")).Stdout, StringComparison.Ordinal);
        Assert.DoesNotContain("problem:", await second.Status(), StringComparison.Ordinal);
    }

    /// <summary>Packet by packet and outside of all that the second host does with them, as by a machine between the two.</summary>
    private static async Task Translate(LabHost first, LabHost second)
    {
        _ = (await second.Exec("nft", $$"""
            table ip translator {
                chain in {
                    type filter hook prerouting priority -400;
                    iifname eth0 ip daddr {{second.Address}} drop
                    iifname eth0 ip daddr {{Outside}} ip daddr set {{second.Address}}
                }
                chain out {
                    type filter hook postrouting priority 400;
                    oifname eth0 ip saddr {{second.Address}} ip saddr set {{Outside}}
                }
            }
            """)).Output;
        string mac = (await second.Exec("cat", "/sys/class/net/eth0/address")).Output;
        _ = (await first.Exec("ip", "neigh", "replace", Outside, "lladdr", mac, "dev", "eth0", "nud", "permanent")).Output;
    }

    private static Task<string> Reaches(LabHost host, string from, string to) =>
        Eventually.Prints($"{from} reaches {to}", () => host.In(from, "ping", "-c", "1", "-W", "1", to), _ => true, Timeout);
}
