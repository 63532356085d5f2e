using System.Net.Sockets;
using MeshNet.Lab.Tests.Nat;

namespace MeshNet.Lab.Tests.Edges;

/// <summary>What happens on and around an edge's server, and what the hosts at home then say.</summary>
public sealed class EdgeServerTests(EdgeSites sites) : EdgeTest(sites)
{
    private const string Outside = "203.0.113.10";

    /// <summary>As under AppArmor and SELinux together: few programs, and nothing to write to in /etc.</summary>
    private const string Confined = """
        sudo() { "$@"; }
        systemctl() {
          mkdir -p /opt/few; cp /usr/bin/wg-quick /opt/few
          for one in wg wireguard-go ip nft iptables iptables-save ip6tables-save readlink stat cat sort; do
            ln -sf "$(command -v $one)" /opt/few
          done
          wg-quick down cloud || true
          unshare -m sh -ec 'mount --bind -o ro /etc/wireguard /etc/wireguard; PATH=/opt/few wg-quick up cloud' \
            >/tmp/up.log 2>&1 </dev/null || { cat /tmp/up.log >&2; false; }
        }
        """;

    private const string Reload = "bash -c 'wg syncconf cloud <(wg-quick strip cloud)'; wg show cloud public-key";

    [LongFact]
    public async Task The_printed_steps_suffice_where_the_hooks_are_confined_and_a_reload_keeps_the_key()
    {
        await AddEdge();
        await Serve(2, "site", "ingress=443:80@cloud");
        await Shell(Server, "sysctl net.ipv4.ip_forward=0");
        await Paste(await AddAgain(), firewalld: "true");
        await Serves(443, "site");
        string key = await Shell(Server, Reload);

        CommandResult renewed = await Nat[2].MeshNet("edge", "renew", "cloud");
        await Paste(renewed, firewalld: "true");
        Assert.Equal(key, await Shell(Server, Reload));
        await Install(renewed);
        Assert.Equal(key, await Shell(Server, Reload));
        await Serves(443, "site");

        string left = await Shell(Server, $"""
            wg-quick down cloud
            sed -i 's/chain ports /chain not valid /' /etc/wireguard/cloud.conf
            if {Up}; then exit 1; fi
            nft list tables; iptables-save
            """);
        Assert.DoesNotMatch("meshnet|cloud|dport 7951", left);
    }

    [LongFact]
    public async Task Visitors_pass_ufw_and_firewalld_and_are_banned_at_home()
    {
        const string Firewall = "chroot /run/firewalls/root";
        await AddEdge();
        await Serve(2, "site", "ingress=443:80@cloud");
        await MountFirewalls();
        await Shell(Server, $"wg-quick down cloud; {Firewall} ufw --force enable; {Up}");
        await Shell(Server, $"{Firewall} ufw deny from {Outside}; {Firewall} ufw reload");
        await Serves(443, "site");

        string ban = $"DOCKER-USER -s {Outside} -j DROP";
        await Shell(Nat[2], $"iptables -I {ban}");
        bool isServed = (await Nat.Lab.Outside("curl", "-m", "3", $"{Server.Address}:443")).Ok;
        await Shell(Nat[2], $"iptables -D {ban}");
        Assert.False(isServed);

        await Shell(Server, $"""
            {Firewall} ufw disable
            {Firewall} sh -ec 'mkdir -p /run/dbus; dbus-daemon --system; firewalld' >/tmp/firewalld.log 2>&1 </dev/null
            """);
        await Eventually.Prints(
            "firewalld runs", () => Server.Exec("sh", "-c", $"{Firewall} firewall-cmd --state"),
            _ => true, NatLab.Timeout);
        await Paste(await AddAgain(), $"{Firewall} firewall-cmd");
        await Serves(443, "site");
        await Shell(Server, $"{Firewall} firewall-cmd --reload");
        await Serves(443, "site");
        await Says(2, "doctor", "reached from outside at 443/tcp");
    }

    [LongFact]
    public async Task A_site_that_is_down_is_a_problem_and_no_probe_reaches_it()
    {
        const string Provider = "add table ip provider; flush table ip provider; "
            + "add chain ip provider on { type filter hook forward priority 0; }; add rule ip provider on";
        await AddEdge();
        int host = await ActiveHost();
        await Serve(host, "site", "ingress=443:80@cloud");
        await Task.WhenAll(Home.Select(one => Says(one, "ingress ls", "works for cloud")));
        const string PassiveOpens = "awk '/^Tcp: [0-9]/ { print $7 }' /proc/net/snmp";
        Assert.Equal("0", await Shell(Nat[host], $"docker exec site {PassiveOpens}"));
        await Shell(Nat[host], $"echo {Server.Address} shop.example >>/etc/hosts");
        await Says(host, "trace http://shop.example:443/", "it works");
        await Says(host, "trace http://shop.example:443/cart", "answers 404");
        await Says(host, "trace shop.example", "fails in TLS");

        Afterwards(() => Server.Exec("sysctl", "net.ipv4.ip_forward=1"));
        await Shell(Server, "sysctl net.ipv4.ip_forward=0");
        await Says(host, "status", "edge-not-forwarding");
        await Shell(Server, "sysctl net.ipv4.ip_forward=1");
        await Says(host, "doctor", "reached from outside at 443/tcp");

        Afterwards(() => Nat.Lab.Router("nft", "delete table ip provider"));
        _ = (await Nat.Lab.Router("nft", $"{Provider} ip saddr != {Outside} tcp dport 443 drop")).Output;
        await Says(host, "doctor", "edge-port-closed");
        Assert.Equal("site", await Shell(Server, $"docker run --rm lab curl -sS -m 3 {Server.Address}:443"));
        await Says(host, "doctor", "edge-port-closed");
        await Says(host, "status", "provider's firewall");
        await Says(host, "trace 443@cloud", "provider's firewall");
        await Serves(443, "site");
        await Says(host, "doctor", "reached from outside at 443/tcp");
        await Says(Home.First(other => other != host), "doctor", "reached from outside at 443/tcp");
    }

    [LongFact]
    public async Task A_container_that_keeps_crashing_is_named_until_the_user_stops_it()
    {
        await AddEdge();
        Afterwards(() => Nat[2].Docker("rm", "-f", "shop"));
        await Shell(
            Nat[2], "docker run -d --restart always --name shop --net wide -l meshnet.ingress=80@cloud lab false");
        await Says(2, "status", "0 of 1 containers running, because container shop keeps crashing");
        await Says(3, "trace cloud:80", "0 of 1 containers running, because shop on docker-node2");
        await Says(3, "ingress ls", "shop on docker-node2 (crashing)");
        Assert.Matches(
            "meshnet_ingress_crashing.*\"shop\".* 1", await Shell(Nat[2], "curl -sS 127.0.0.1:8558/metrics"));

        await Shell(Nat[2], "docker stop shop");
        await Eventually.Becomes(
            "the problem ends", Nat[2].Status, status => !status.Contains("crashing", StringComparison.Ordinal));
    }

    [LongFact]
    public async Task A_port_on_a_floating_address_behaves_as_one_that_the_server_publishes()
    {
        string floating = Nat.Lab.SwitchAddress(77);
        await Shell(Server, $"ip address replace {floating}/32 dev eth0");
        await AddEdge(floating);
        await Serve(2, "site", "ingress=443:80@cloud,9000/udp@cloud", "egress=internet@cloud");
        await Serves(443, "site", floating);
        Assert.Equal(floating, await Shell(Nat[2], $"docker exec site curl -sS -m 9 {Outside}/cgi-bin/address"));
        string[] call = ["curl", "-sS", "-m", "3", $"{floating}:443"];
        await Eventually.Prints("the server is served", () => Server.Exec(call), page => page == "site");
        Assert.Equal("site", (await Server.Docker(["run", "--rm", "lab", .. call])).Output);

        using Socket server = await NamespaceSocket.OpenUdp(await Nat[2].NetworkNamespaceOf("site"));
        server.Bind(new IPEndPoint(IPAddress.Any, 9000));
        using CancellationTokenSource timeout = new(NatLab.Timeout);
        using (Socket visitor = await NamespaceSocket.OpenUdp(Nat.Lab.OutsideNamespace))
        {
            await visitor.SendToAsync(new byte[8], new IPEndPoint(IPAddress.Parse(floating), 9000));
        }

        // The visitor has closed its port, which only an ICMP error can tell the server.
        SocketReceiveFromResult request =
            await server.ReceiveFromAsync(new byte[8], server.LocalEndPoint!, timeout.Token);
        await server.ConnectAsync(request.RemoteEndPoint);
        await server.SendAsync(new byte[8]);
        SocketException error =
            await Assert.ThrowsAsync<SocketException>(async () => await server.ReceiveAsync(new byte[8], timeout.Token));
        Assert.Equal(SocketError.ConnectionRefused, error.SocketErrorCode);
    }

    private async Task<CommandResult> AddAgain()
    {
        await Shell(Nat[2], "meshnet edge rm cloud");
        return await Nat[2].MeshNet("edge", "add", "cloud", Server.Address);
    }

    /// <param name="firewalld">What runs in place of firewall-cmd, which the hooks do not find.</param>
    private Task<string> Paste(CommandResult printed, string firewalld)
    {
        IEnumerable<string> steps = printed.Stderr.Split('\n').Where(line => line.StartsWith(' '))
            .Select(line => line.Replace("firewall-cmd", firewalld, StringComparison.Ordinal));
        return Shell(Server, $"{Confined}\ncd /root; cat >cloud.conf\n{string.Join('\n', steps)}", printed.Output);
    }

    /// <summary>Gives the server Debian's ufw and firewalld until its next boot, without installing them.</summary>
    private async Task MountFirewalls()
    {
        const string Download = ". \"$0\"/lab/lib/common.sh; use debian packages; ensure_packages debootstrap >&2; "
            + "fresh_debian 12 ufw,firewalld,dbus,libpam-systemd,procps";
        string[] arguments = ["-c", Download, DockerLab.RepositoryRoot()];
        string system = (await Command.Run("bash", arguments, TimeSpan.FromMinutes(10))).Output;
        Afterwards(() => Nat.Run("boot", 1));
        Afterwards(() => Nat.Run("crash", 1));
        await Shell(Server, $"""
            mkdir /run/firewalls; cd /run/firewalls; mkdir root changes work
            mount -t overlay overlay -o lowerdir={system},upperdir=changes,workdir=work root
            mount --rbind /proc root/proc; mount --rbind /dev root/dev
            """);
    }
}
