namespace MeshNet.Deploy.Tests;

/// <summary>Other programs that change the host's routes and rules.</summary>
[Collection(PackagesCollection.Name)]
public sealed class HostProgramTests(BuiltPackages packages) : CloudPair(packages)
{
    private const string Export = "docker network create --subnet 10.88.0.0/24 -o com.docker.network.bridge.name=lan lan; meshnet bridge export lan";

    /// <summary>The rule is the test's own, because the daemon would restore one of its own.</summary>
    [LongFact]
    public async Task Networkd_deletes_routing_rules_until_the_doctors_remedy_is_pasted()
    {
        const string Wait = "/lib/systemd/systemd-networkd-wait-online -i t0 --timeout 60";
        const string Reconfigure = $"{Wait}; ip rule add from 192.0.2.1 table 77 protocol 109; networkctl reconfigure t0; {Wait}";

        // With a writable /sys, networkd waits for udev, which the machine does not have.
        _ = (await First.Shell($"""
            mount -o remount,bind,ro /sys
            ip link add t0 type veth peer t1; ip link set t1 up
            printf '[Match]\nName=t0\n[Network]\nAddress=10.98.0.1/24\nIPv6AcceptRA=no\nLinkLocalAddressing=no\n' >/etc/systemd/network/t0.network
            systemctl start systemd-networkd; {Reconfigure}
            """)).Output;
        await Succeeds(First, "test -z \"$(ip rule show table 77)\"");

        // Doctor warns only while something needs routes over the host's own links, which ingress does not.
        await Succeeds(First, "report=$(meshnet doctor) && ! echo \"$report\" | grep networkd");
        _ = (await Second.Shell(Export)).Output;

        await PasteRemedy(First, "systemd-networkd deletes");

        _ = (await First.Shell(Reconfigure)).Output;
        await Succeeds(First, "meshnet doctor | grep 'ok.*systemd-networkd'");
        Assert.Contains("192.0.2.1", (await First.Shell("ip rule show table 77")).Output, StringComparison.Ordinal);
    }

    /// <summary>Debian has no Docker 29, so a table with the same drops stands in for that of its nftables backend.</summary>
    [LongFact]
    public async Task Drops_in_dockers_nftables_table_are_reported_until_it_accepts_the_mark()
    {
        const string Fetch = "curl -fsS -m 2 -o /dev/null http://10.99.0.2:8080/sh";
        const string Table = "ip docker-bridges";
        _ = (await Second.Shell($"{Export}; docker run -d --network lan --ip 10.88.0.2 busybox sleep 1000000")).Output;
        await Succeeds(First, $"{Fetch}; ping -c 1 -W 1 10.88.0.2");
        _ = (await Second.Shell("nft -f -", $$"""
            table {{Table}} {
                chain filter-forward-in__docker_gwbridge { ct state established,related accept; counter drop; }
                chain filter-forward-in__lan { ct state established,related accept; counter drop; }
                chain filter-FORWARD {
                    type filter hook forward priority filter;
                    oifname vmap { docker_gwbridge : jump filter-forward-in__docker_gwbridge, lan : jump filter-forward-in__lan };
                }
                chain raw-PREROUTING { type filter hook prerouting priority raw; ip daddr 10.88.0.2 iifname != { lan, } counter drop; }
            }

            """)).Output;

        // Ingress does not enter by Docker's bridge.
        await Succeeds(First, $"{Fetch}; ! ping -c 1 -W 1 10.88.0.2");
        await Succeeds(Second, "meshnet bridge ls | grep 'bridge-accept-fwmark.*allow-direct-routing'");

        _ = (await Second.Shell($"""
            for bridge in docker_gwbridge lan; do nft insert rule {Table} filter-forward-in__$bridge meta mark and 67108864 == 67108864 counter accept; done
            nft flush chain {Table} raw-PREROUTING
            """)).Output;

        await Succeeds(First, $"{Fetch}; ping -c 1 -W 1 10.88.0.2");
        await Succeeds(Second, "meshnet status --check");
    }
}
