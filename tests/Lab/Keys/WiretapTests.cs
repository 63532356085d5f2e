namespace MeshNet.Lab.Tests;

/// <summary>
/// Encrypted networks against somebody on the cable, who reads all that the hosts send each other, and sends what he likes. Two hosts are enough:
/// `tests/run --guest` runs these on the kernel's own WireGuard.
/// </summary>
public sealed class WiretapTests(DockerLab lab) : LabTest(lab)
{
    /// <summary>What the containers' pings are filled with, and how it reads.</summary>
    private const string PayloadHex = "7365637265742d7365637265742d2d2d";
    private const string Payload = "secret-secret---";

    /// <summary>The same of a ping between the hosts themselves, which anybody may read.</summary>
    private const string LastHex = "6c6173742d6c6173742d6c6173742d2d";
    private const string Last = "last-last-last--";

    /// <summary>A new tunnel may need another attempt of WireGuard's, which comes after five seconds.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task An_eavesdropper_reads_no_cleartext_even_during_faults()
    {
        await CreateNetworkEverywhere("secret", "-o", "encrypted=true");
        await Node1.RunIdle("c1", "--network", "secret");
        await Node2.RunIdle("c2", "--network", "secret");
        string second = await Node2.AddressOf("c2", "secret");
        Assert.Equal("1370", (await Node1.In("c1", "cat", "/sys/class/net/eth0/mtu")).Output);
        await Hears();
        Assert.Equal(["replies", "wireguard"], await Observe(second));

        // Nobody mends the tunnel now, and a default route leads to everywhere.
        _ = (await Lab.Script("stop", ["1", LabHost.MeshNetDaemon, "KILL"])).Output;
        Assert.Contains("default via", (await Node1.Exec("ip", "route")).Output, StringComparison.Ordinal);
        _ = (await Tunnel(Node1, "ip link set mnwg0 down")).Output;
        Assert.Empty(await Observe(second));
        _ = (await Tunnel(Node1, "ip link delete mnwg0")).Output;
        Assert.Empty(await Observe(second));

        _ = (await Lab.Script("start", ["1", LabHost.MeshNetDaemon])).Output;
        await Hears();
        _ = (await Tunnel(Node1, "ip link delete mnwg0")).Output;
        string[] meanwhile = await Observe(second);
        Assert.DoesNotContain("vxlan", meanwhile);
        Assert.DoesNotContain("clear", meanwhile);
        await Hears();
        Assert.Equal(["replies", "wireguard"], await Observe(second));
    }

    [Fact]
    public async Task Nothing_that_he_sends_in_clear_reaches_a_container()
    {
        // A network in clear opens the VXLAN port of the host.
        await CreateNetworkEverywhere("clear");
        await Node1.RunIdle("neighbour", "--network", "clear");
        await CreateNetworkEverywhere("secret", "--subnet", "10.67.0.0/24", "-o", "encrypted=true");
        await Node2.RunIdle("c2", "--network", "secret");
        using VxlanTarget target = await VxlanTarget.Start(Node1, Node2, "secret");
        await Eventually.Prints("c2 hears the target", () => Node2.In("c2", "ping", "-c", "1", "-W", "1", "target"), _ => true, Timeout);

        // Without the rules that refuse strangers, too.
        _ = (await Lab.Script("stop", ["1", LabHost.MeshNetDaemon, "KILL"])).Output;
        _ = (await Node1.Exec("nft", "delete", "table", "inet", "meshnet_vxlan_7948")).Output;
        target.SendUdp(Lab.OutsideNamespace, Node1.Address);
        int stranger = await target.Arrived();
        target.SendUdp(Node2.NetworkNamespace, Node1.Address);
        int member = await target.Arrived();
        target.SendUdp(Node2.NamespaceOf("mnwg0"), Node1.Address);
        int tunnel = await target.Arrived();
        _ = (await Lab.Script("start", ["1", LabHost.MeshNetDaemon])).Output;

        Figures.Print($"VXLAN frames for a container of an encrypted network: of {VxlanTarget.Sent} each, {stranger} delivered from a stranger, "
            + $"{member} from a member's address in clear, {tunnel} through the tunnel");
        Assert.Equal((0, 0, VxlanTarget.Sent), (stranger, member, tunnel));
    }

    /// <summary>A command where a host's end of the tunnels is.</summary>
    private static Task<CommandResult> Tunnel(LabHost host, string command) =>
        host.Exec("nsenter", "--net=/run/meshnet/netns/mnwg0", "sh", "-c", command);

    private Task<string> Hears() => Eventually.Prints(
        "c1 hears c2 through the tunnel", () => Node1.In("c1", "ping", "-c", "1", "-W", "1", "c2"), _ => true, Timeout);

    /// <summary>
    /// What is to be seen between the hosts while a container of the first pings one of the second. replies: they are answered; wireguard: the first sends
    /// such packets; vxlan: there are some in clear; clear: the pings can be read.
    /// </summary>
    private async Task<string[]> Observe(string address)
    {
        string process = (await Node1.Docker("inspect", "-f", "{{.State.Pid}}", "c1")).Output;
        // What can be read of the last ping proves that it could be read of the others.
        return (await Node1.Exec("sh", "-ec", $"""
            tcpdump -n -i eth0 --immediate-mode -U -w /tmp/seen 2>/tmp/began & capture=$!
            until grep -q listening /tmp/began; do sleep 0.05; done
            nsenter -t {process} -n ping -c 3 -i 0.2 -W 1 -p {PayloadHex} {address} | grep -q 'bytes from' && echo replies || true
            until grep -q -- '{Last}' /tmp/seen; do ping -c 1 -W 1 -p {LastHex} {Node2.Address} >/dev/null; done
            kill $capture
            wait $capture || true
            tcpdump -n -r /tmp/seen udp port 7949 and src host {Node1.Address} 2>/dev/null | grep -q . && echo wireguard || true
            tcpdump -n -r /tmp/seen udp port 7948 2>/dev/null | grep -q . && echo vxlan || true
            grep -q -- '{Payload}' /tmp/seen && echo clear || true
            rm /tmp/seen /tmp/began
            """)).Lines;
    }
}
