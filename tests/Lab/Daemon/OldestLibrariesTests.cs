namespace MeshNet.Lab.Tests;

/// <summary>A daemon with the oldest libnftables and SQLite that the manual promises.</summary>
public sealed class OldestLibrariesTests(DockerLab lab) : LabTest(lab)
{
    [Fact]
    public async Task Containers_have_names_virtual_ips_ipv6_policy_and_ingress()
    {
        DateTime start = DateTime.UtcNow;
        await Restart("--oldest-libraries");
        try
        {
            string libraries = (await Node1.Exec("sh", "-c", "cat /proc/$(cat /run/lab/meshnet.pid)/maps")).Output;
            Assert.Contains("bullseye/libsqlite3", libraries, StringComparison.Ordinal);
            await CreateNetworkEverywhere("demo", "--subnet", "10.68.0.0/24", "--aux-address", "web=10.68.0.200", "--ipv6", "--subnet", "fd68::/64", "-o", "multicast=true");
            _ = (await Node1.Docker(
                "run", "-d", "--name", "server", "--network", "demo", "--network-alias", "web", "--label", "meshnet.allow=tcp/80", "--label", "meshnet.ingress=8080:80",
                "lab", "sh", "-c", "echo hello >/tmp/index.html; httpd -p 81 -h /tmp; exec httpd -f -h /tmp")).Output;
            await Node1.RunIdle(
                "near", "--network", "none", "--label", "meshnet.network=demo", "--label", "meshnet.publish=8081:80");
            _ = (await Node1.In("near", "httpd", "-h", "/var/www")).Output;
            await Eventually.Prints("-p", () => Lab.Outside("curl", "-m", "2", $"{Node1.Address}:8081"), _ => true);
            await Node2.RunIdle("far", "--network", "demo");

            await Eventually.Prints("the virtual IP", () => Node1.In("near", "curl", "-s", "-4", "-m", "2", "web"), text => text == "hello");
            await Eventually.Prints("IPv6", () => Node2.In("far", "curl", "-s", "-6", "-m", "2", "server"), text => text == "hello");
            await Eventually.Prints("ingress", () => Lab.Outside("curl", "-s", "-m", "2", $"{Node1.Address}:8080"), text => text == "hello");
            await Eventually.Becomes("policy", () => Node2.In("far", "curl", "-s", "-m", "1", "server:81"), answer => !answer.Ok);
            await Node1.RunIdle("listed", "--network", "demo", "--label", "meshnet.egress=internet tcp/80");
            await Eventually.Prints("egress", () => Node1.In("listed", "curl", "-m", "2", "203.0.113.10"), _ => true);
            (await Node1.In("listed", "curl", "-sS", "-m", "2", $"{Node2.Address}:8080")).Complains("(7)");
            _ = (await Node1.Docker("rm", "-f", "listed")).Output;
            Assert.Contains("bullseye/libnftables", (await Node1.Exec("sh", "-c", "cat /proc/$(cat /run/lab/meshnet.pid)/maps")).Output, StringComparison.Ordinal);
            Assert.Matches("ok +kernel: .* nftables tables", (await Node1.Exec("env", "LD_LIBRARY_PATH=/var/cache/meshnet-lab/libraries/bullseye", "meshnet", "doctor")).Output);
            Assert.Equal("", await Node1.RepairsSince(start));
        }
        finally
        {
            await Restart();
        }
    }

    private async Task Restart(params string[] options)
    {
        _ = (await Lab.Script("stop", ["1", "meshnet"])).Output;
        _ = (await Lab.Script("start", [.. options, "1", "meshnet"])).Output;
    }
}
