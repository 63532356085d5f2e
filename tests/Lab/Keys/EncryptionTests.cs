namespace MeshNet.Lab.Tests;

/// <summary>Encrypted networks as their owners see them. <see cref="WiretapTests"/> is about those who must see nothing.</summary>
[BothShapes]
public sealed class EncryptionTests(DockerLab lab) : LabTest(lab)
{
    /// <summary>A new tunnel may need another attempt of WireGuard's, which comes after five seconds.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Neither_a_new_key_of_the_mesh_nor_the_death_of_a_daemon_loses_a_packet()
    {
        await CreateNetworkEverywhere("secret", "-o", "encrypted=true");
        await Node1.RunIdle("c1", "--network", "secret");
        await Node2.RunIdle("c2", "--network", "secret");
        await Hears();
        await using (PingStream pings = await PingStream.Start(Node1, "c1", await Node2.AddressOf("c2", "secret")))
        {
            await Node1.RotateKey();
            await Eventually.Prints(
                "all hosts use the new key", () => Node1.MeshNet("key", "status"), text => Hosts.All(host => text.Contains(host.Name, StringComparison.Ordinal))
                    && !text.Contains("lacks it", StringComparison.Ordinal) && !text.Contains("has it", StringComparison.Ordinal), Timeout);
            await pings.LostNothing("a change of the mesh's key, through a tunnel");
        }

        await using (PingStream pings = await PingStream.Start(Node1, "c1", await Node2.AddressOf("c2", "secret")))
        {
            _ = (await Lab.Script("stop", ["1", LabHost.MeshNetDaemon, "KILL"])).Output;
            _ = (await Node1.Exec("sleep", "1")).Output;
            _ = (await Lab.Script("start", ["1", LabHost.MeshNetDaemon])).Output;
            await pings.LostNothing("the death and return of a daemon, through a tunnel");
        }

        await Lab.RenewToken(Node1);
    }

    [Fact]
    public async Task A_host_gets_a_new_key_pair_and_the_others_forget_its_old_one()
    {
        await CreateNetworkEverywhere("secret", "-o", "encrypted=true");
        await Node1.RunIdle("c1", "--network", "secret");
        await Node2.RunIdle("c2", "--network", "secret");
        await Hears();
        string former = (await Show(Node1, "public-key")).Output.Trim();
        _ = (await Node1.MeshNet("key", "rotate", "--tunnel")).Output;
        await Eventually.Prints("the old key is gone", () => Show(Node2, "peers"), text => !text.Contains(former, StringComparison.Ordinal), Timeout);
        await Hears();

        static Task<CommandResult> Show(LabHost host, string what) => host.Exec("nsenter", "--net=/run/meshnet/netns/mnwg0", "wg", "show", "mnwg0", what);
    }

    [Fact]
    public async Task A_host_without_wireguard_is_refused_in_words()
    {
        await CreateNetworkEverywhere("secret", "-o", "encrypted");
        _ = (await Node3.Exec("mount", "--bind", "/dev/null", "/usr/bin/wireguard-go")).Output;
        try
        {
            _ = await Node3.Exec("pkill", "-9", "-x", "wireguard-go");
            (await Node3.Docker("run", "--rm", "--network", "secret", "lab", "true")).Complains("wireguard-go is not installed");
            await Eventually.Prints(
                "the host says so", () => Node3.MeshNet("status"), text => text.Contains("containers of this host cannot be in encrypted networks", StringComparison.Ordinal), Timeout);
            (await Node3.CreateNetwork("other", "-o", "encrypted")).Complains("an encrypted network is not possible on this host");
            Assert.Contains("apt install wireguard-go", (await Node3.MeshNet("doctor")).Stdout, StringComparison.Ordinal);
        }
        finally
        {
            _ = (await Node3.Exec("umount", "/usr/bin/wireguard-go")).Output;
        }

        await Eventually.Prints("a container starts", () => Node3.Docker("run", "--rm", "--network", "secret", "lab", "true"), _ => true, Timeout);
        await Eventually.Prints("the host creates encrypted networks again", () => Node3.CreateNetwork("other", "-o", "encrypted"), _ => true, Timeout);
    }

    [Fact]
    public async Task A_host_that_always_encrypts_names_the_networks_that_others_made_in_clear()
    {
        await Reconfigure("$a meshnet.overlay.encrypted = always");
        try
        {
            await CreateNetworkEverywhere("open");
            _ = (await Node3.CreateNetwork("secret")).Output;
            await Eventually.Becomes("secret is there", Node1.Networks, networks => networks.Contains("secret"), Timeout);
            string status = await Node3.Status();
            Assert.Contains("network open is not encrypted", status, StringComparison.Ordinal);
            Assert.DoesNotContain("network secret is not", status, StringComparison.Ordinal);
        }
        finally
        {
            await Reconfigure("$d");
        }

        async Task Reconfigure(string edit)
        {
            _ = (await Node3.Exec("sed", "-i", edit, "/etc/meshnet/meshnet.conf")).Output;
            _ = (await Lab.Script("stop", ["3", LabHost.MeshNetDaemon])).Output;
            _ = (await Lab.Script("start", ["3", LabHost.MeshNetDaemon])).Output;
        }
    }

    [Fact]
    public async Task Both_sides_of_a_cut_make_encrypted_networks_and_all_hosts_have_them_afterwards()
    {
        _ = (await Lab.Script("cut", ["3"])).Output;
        try
        {
            _ = (await Node1.CreateNetwork("near", "-o", "encrypted")).Output;
            _ = (await Node3.CreateNetwork("far", "-o", "encrypted")).Output;
            await Node1.RunIdle("c1", "--network", "near");
            await Node3.RunIdle("c3", "--network", "far");
        }
        finally
        {
            _ = (await Lab.Script("heal", [])).Output;
        }

        foreach (LabHost host in Hosts)
        {
            await Eventually.Becomes($"both on {host.Name}", host.Networks, networks => networks.Contains("near") && networks.Contains("far"), Timeout);
        }

        await Node1.RunIdle("far1", "--network", "far");
        await Eventually.Prints("they hear each other", () => Node1.In("far1", "ping", "-c", "1", "-W", "1", "c3"), _ => true, Timeout);
    }

    [Fact]
    public async Task A_network_that_was_removed_on_one_side_of_a_cut_is_gone_afterwards_with_its_tunnels()
    {
        await CreateNetworkEverywhere("secret", "-o", "encrypted");
        await Node3.RunIdle("c3", "--network", "secret");
        _ = (await Lab.Script("cut", ["3"])).Output;
        try
        {
            _ = (await Node3.Docker("rm", "-f", "c3")).Output;
            _ = (await Node3.Docker("network", "rm", "secret")).Output;
        }
        finally
        {
            _ = (await Lab.Script("heal", [])).Output;
        }

        foreach (LabHost host in Hosts)
        {
            await Eventually.Becomes($"it is gone from {host.Name}", host.Networks, networks => !networks.Contains("secret"), Timeout);
            await Eventually.Prints(
                $"so are the tunnels of {host.Name}", () => host.Exec("sh", "-c", "pgrep -x wireguard-go || true"), text => text.Length == 0, Timeout);
        }
    }

    [Fact]
    public async Task A_closed_port_is_told_by_the_doctor_and_by_a_trace()
    {
        await CreateNetworkEverywhere("secret", "-o", "encrypted");
        await Node1.RunIdle("c1", "--network", "secret");
        await Node2.RunIdle("c2", "--network", "secret");
        await Hears();
        await Eventually.Prints("there is a tunnel to each host", Peers, text => text.Split('\n').Length == Hosts.Count - 1, Timeout);
        Assert.DoesNotContain("WireGuard, which", (await Node1.MeshNet("doctor")).Output, StringComparison.Ordinal);
        _ = (await Node2.Exec("sh", "-ec", "iptables -I INPUT -p udp --dport 7949 -j DROP; iptables -I OUTPUT -p udp --dport 7949 -j DROP")).Output;
        try
        {
            CommandResult said = await Node1.MeshNet("doctor");
            Assert.Contains($"{Node2.Name} does not answer through WireGuard", said.Stdout, StringComparison.Ordinal);
            Assert.DoesNotContain($"{Node3.Name} does not answer", said.Stdout, StringComparison.Ordinal);
            (await Node1.MeshNet("trace", "c1", "c2")).Complains("--dport 7949 -j ACCEPT");
        }
        finally
        {
            _ = (await Node2.Exec("sh", "-ec", "iptables -D INPUT -p udp --dport 7949 -j DROP; iptables -D OUTPUT -p udp --dport 7949 -j DROP")).Output;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_host_that_leaves_or_is_removed_is_no_peer_any_more(bool isRemoved)
    {
        await CreateNetworkEverywhere("secret", "-o", "encrypted");
        await Eventually.Prints("there is a tunnel to each host", Peers, text => text.Split('\n').Length == Hosts.Count - 1, Timeout);
        _ = (isRemoved ? await Node1.MeshNet("node", "rm", Node3.Name, "--force") : await Node3.MeshNet("leave")).Output;
        try
        {
            await Eventually.Prints("there is none to the host that left", Peers, text => text.Split('\n').Length == Hosts.Count - 2, Timeout);
            // One that was removed keeps what its containers had until it joins again, and nobody answers it.
            Assert.Equal(isRemoved, (await Node3.Exec("sh", "-c", "pgrep -x wireguard-go || true")).Output.Length > 0);
        }
        finally
        {
            _ = (await Node3.Join()).Output;
        }

        await Eventually.Prints("there is again", Peers, text => text.Split('\n').Length == Hosts.Count - 1, Timeout);
    }

    /// <summary>The keys of those that the first host has a tunnel to.</summary>
    private Task<CommandResult> Peers() => Node1.Exec("wg", "show", "mnwg0", "peers");

    private Task<string> Hears() => Eventually.Prints(
        "c1 hears c2 through the tunnel", () => Node1.In("c1", "ping", "-c", "1", "-W", "1", "c2"), _ => true, Timeout);
}
