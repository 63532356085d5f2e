namespace MeshNet.Lab.Tests.Comparison;

/// <summary>Debian's servers in the containers of one site. The containers mount the machine's programs.</summary>
internal sealed class Programs(Site site)
{
    public static readonly string[] Mounts =
    [
        .. new[] { "/usr", "/lib", "/lib64", "/etc/alternatives" }.Where(Directory.Exists)
            .SelectMany(path => new[] { "-v", $"{path}:{path}:ro" }),
    ];

    public static readonly string[] VpnOptions = [.. Mounts, "--cap-add", "NET_ADMIN", "--device", "/dev/net/tun"];

    public int Dns => 20_000 + (100 * site.Number);

    public int DnsOnEth0 => Dns + 1;

    public int Proxy => Dns + 2;

    public int AtHostname => Dns + 3;

    public int Ftp => Dns + 4;

    public int Turn => Dns + 5;

    public int Vpn => Dns + 6;

    public int Nested => Dns + 7;

    /// <summary>The first of two ports that FTP and TURN open only for a transfer or a call.</summary>
    private int Range => Dns + 10;

    /// <summary>Both ends of a tunnel with a static key, which only has to be the same.</summary>
    public static string OpenVpn(string options) => $$"""
        { echo '-----BEGIN OpenVPN Static key V1-----'
          for line in $(seq 16); do echo $line | md5sum | cut -c 1-32; done
          echo '-----END OpenVPN Static key V1-----'; } >/tmp/key
        openvpn --dev tun --secret /tmp/key --cipher AES-256-CBC --ping 1 --daemon --log /tmp/vpn.log {{options}}
        """;

    public static string Alertmanager(string options) => $$"""
        echo '{ route: { receiver: none }, receivers: [ { name: none } ] }' >/tmp/alerts.yml
        prometheus-alertmanager --config.file=/tmp/alerts.yml --storage.path=/tmp {{options}} >/tmp/alerts.log 2>&1 &
        """;

    public Task<Container> Servers() => Start(
        "servers",
        $$"""
        dnsmasq -u root -g root -x /tmp/1.pid -R -p {{Dns}} --except-interface=none --address=/shop.test/192.0.2.1
        dnsmasq -u root -g root -x /tmp/2.pid -R -p {{DnsOnEth0}} -i eth0 --address=/shop.test/192.0.2.1
        mkdir -p /var/lib/nginx /var/run/vsftpd/empty /srv
        echo 'user root; pid /tmp/nginx.pid; events {} http { access_log off; resolver 127.0.0.11;
          server { listen {{Proxy}}; set $backend db;
            location / { proxy_pass http://$backend; add_header Client $remote_addr; }
            location /private { allow 10.0.0.0/8; allow 172.16.0.0/12; allow 192.168.0.0/16; deny all; empty_gif; } }
          server { listen '$(hostname)':{{AtHostname}}; return 200 named; } }' >/tmp/nginx.conf
        nginx -e /tmp/nginx.log -c /tmp/nginx.conf
        echo file >/srv/file
        printf '%s:x:99:99::/srv:/bin/false\n' ftp nobody >>/etc/passwd
        printf '%s\n' listen=YES listen_port={{Ftp}} anonymous_enable=YES pasv_min_port={{Range}} \
          pasv_max_port={{Range + 1}} seccomp_sandbox=NO isolate=NO isolate_network=NO >/tmp/ftp.conf
        vsftpd /tmp/ftp.conf &
        turnserver -n -z -m 0 --no-cli --no-tcp --no-tls --no-dtls --no-rfc5780 -p {{Turn}} --min-port {{Range}} \
          --max-port {{Range + 1}} -l stdout >/tmp/turn.log 2>&1 &
        {{Alertmanager("")}}
        """,
        [
            .. Mounts,
            .. site.Publishing(
                $"{Dns}", $"{Dns}/udp", $"{DnsOnEth0}/udp", $"{Proxy}", $"{AtHostname}", $"{Ftp}", $"{Turn}/udp",
                $"{Range}-{Range + 1}", $"{Range}-{Range + 1}/udp"),
        ]);

    public Task<Container> VpnServer() => Start(
        "vpn",
        $"""
        iptables -t nat -A POSTROUTING -s 10.8.0.2 -o eth0 -j MASQUERADE
        {OpenVpn($"--port {Vpn} --ifconfig 10.8.0.1 10.8.0.2")}
        """,
        [.. VpnOptions, "--sysctl", "net.ipv4.ip_forward=1", .. site.Publishing($"{Vpn}/udp")]);

    public Task<Container> DockerInDocker() => Start(
        "dind",
        """
        mkdir -p /run /var/run
        for cgroup in $(grep ' cgroup2\? ' /proc/mounts | cut -d' ' -f2); do busybox mount -o remount,bind,rw $cgroup; done
        DOCKER_RAMDISK=1 dockerd --storage-driver vfs --bip 172.28.0.1/24 >/tmp/dockerd.log 2>&1 &
        """,
        [
            .. Mounts, .. site.Publishing($"{Nested}"),

            // --privileged fails on a machine whose root lacks any one capability.
            "--cap-add=NET_ADMIN", "--cap-add=SYS_ADMIN", "--cap-add=SYS_PTRACE", "--cgroupns=host",
            "--security-opt=seccomp=unconfined", "--security-opt=systempaths=unconfined",
            "--security-opt=apparmor=unconfined",
        ]);

    /// <summary>With <c>gateway = meshnet</c>, the default route comes a moment after the first instruction.</summary>
    public static string WithRoute(string script) =>
        $"for try in $(seq 600); do ip route | grep -q default && break; sleep 0.1; done\n{script}";

    private async Task<Container> Start(string role, string script, string[] options)
    {
        Container container = await site.Container(role, site.Network, WithRoute(script), options);
        Assert.DoesNotContain("not found", await container.FirstOutput(), StringComparison.Ordinal);
        return container;
    }
}
