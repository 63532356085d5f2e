namespace MeshNet.Deploy.Tests;

/// <summary>The doctor's remedies under the real ufw and firewalld.</summary>
[Collection(PackagesCollection.Name)]
public sealed class FirewallProgramTests(BuiltPackages packages) : CloudPair(packages)
{
    private const string PingFar = "docker exec near ping -c 1 -W 1 far";
    private const string FetchFromOwnHost = "docker exec near busybox timeout 2 busybox wget -q -O /dev/null http://10.99.0.1:8080/sh";

    [LongFact]
    public async Task Under_ufw_the_remedies_open_vxlan_and_an_ingress_port_for_good()
    {
        _ = (await First.Shell($"ufw allow 7947; {Machine.StartUfw}")).Output;
        Assert.False((await First.Shell(PingFar)).Ok);

        Assert.StartsWith("ufw ", await PasteRemedy(First, "UDP 7948 from deb2"), StringComparison.Ordinal);

        await Succeeds(First, PingFar);
        Assert.False((await First.Shell(FetchFromOwnHost)).Ok);
        await Succeeds(First, "meshnet ingress ls | grep 'firewall keeps containers on docker_gwbridge from'");

        Assert.StartsWith("ufw allow in on docker_gwbridge ", await PasteRemedy(First, "from ingress port 8080"), StringComparison.Ordinal);

        await Succeeds(First, $"{FetchFromOwnHost}; meshnet ingress ls | grep works");
        await IsHealthyAfterReboot();
    }

    [LongFact]
    public async Task Under_firewalld_the_remedy_opens_vxlan_in_the_zone_of_the_interface_for_good()
    {
        _ = (await First.Shell($"""
            {Machine.StartFirewalld}
            firewall-cmd --permanent --zone=work --add-interface=eth0
            firewall-cmd --permanent --zone=work --add-port=7947/tcp --add-port=7947/udp
            firewall-cmd --reload
            """)).Output;
        Assert.False((await First.Shell(PingFar)).Ok);

        Assert.StartsWith("firewall-cmd --zone=work ", await PasteRemedy(First, "UDP 7948 from deb2"), StringComparison.Ordinal);

        await Succeeds(First, PingFar);
        await IsHealthyAfterReboot();
    }

    private async Task IsHealthyAfterReboot()
    {
        _ = (await First.Shell("sync -f /etc")).Output;
        await First.Reboot();
        await Succeeds(First, $"{PingFar}; {FetchFromOwnHost}; meshnet doctor");
    }
}
