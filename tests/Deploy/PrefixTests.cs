namespace MeshNet.Deploy.Tests;

/// <summary><c>install.sh --prefix</c> with a read-only /usr, and the prefix on a disk of its own.</summary>
[Collection(PackagesCollection.Name)]
public sealed class PrefixTests(BuiltPackages packages) : IAsyncLifetime
{
    private const string Home = "/mnt/tank/meshnet";
    private const string Meshnet = $"{Home}/bin/meshnet";
    private const string Traces =
        "find /etc /var/lib /mnt/tank /run -path '*meshnet*'; docker network ls --format '{{.Name}}'";

    private static readonly string Lab = Environment.GetEnvironmentVariable("MESHNET_LAB_PREFIX") ?? "mnt-";

    private readonly Machine _machine = new(1, Lab);

    public async Task InitializeAsync() => _ = (await Machine.Script(Lab, "up", "1")).Output;

    public async Task DisposeAsync() => _ = (await Machine.Script(Lab, "down")).Output;

    [LongFact]
    public async Task The_archive_serves_from_a_prefix_through_boots_an_upgrade_and_the_uninstall()
    {
        await Prepare();
        string before = await Run(Traces);
        await Install();
        string host = await Run($"{Meshnet} status | grep ^host:");

        await _machine.Reboot();
        Assert.False((await _machine.Shell("touch /usr/written")).Ok);
        await Serves(host);
        await Run($"{Meshnet} doctor | grep 'meshnet starts before dockerd'; systemctl reload meshnet");

        await Upgrade();
        await Serves(host);

        await BootWithoutTheDiskAndForgetEtc();
        await Serves(host);

        await Run($"{Home}/lib/meshnet/uninstall.sh; ! systemctl is-active meshnet && test ! -e {Meshnet}");
        await Run($"./meshnet-*/install.sh --prefix={Home}; systemctl enable --now meshnet");
        await Serves(host);

        await Run($"docker rm -f web client; {Meshnet} reset --force; systemctl start meshnet; {Meshnet} init");
        await Run($"test -s {Home}/var/lib/meshnet/meshnet.db");

        await Run($"{Home}/lib/meshnet/uninstall.sh --purge; rmdir {Home}");
        Assert.Equal(before, await Run(Traces));
    }

    private async Task<string> Run(string line) => (await _machine.Shell(line)).Output;

    private async Task Prepare()
    {
        await _machine.GiveImage();
        _machine.Give(packages.Archive);
        await Run("""
            tar -xf meshnet_*.tar.gz
            mkdir -p /disk /mnt/tank
            echo '/disk /mnt/tank none bind,nofail' >/etc/fstab
            # For a line of /usr in fstab, systemd would make the whole root file system read-only.
            printf '%s\n' '[Unit]' DefaultDependencies=no Before=sysinit.target \
              '[Service]' Type=oneshot 'ExecStart=mount --bind -o ro /usr /usr' \
              '[Install]' WantedBy=sysinit.target >/etc/systemd/system/read-only-usr.service
            systemctl enable --now read-only-usr
            mount /mnt/tank
            """);
    }

    private async Task Install()
    {
        (await _machine.Shell("./meshnet-*/install.sh")).Complains("/usr cannot be written", "--prefix");
        await Run($"""
            (cd /mnt && /root/meshnet-*/install.sh --prefix tank/meshnet/)
            systemctl enable --now meshnet
            sh -lc 'meshnet init'
            docker network create -d meshnet --ipam-driver meshnet demo
            docker run -d --restart always --name web --network demo busybox sleep 1000000
            docker run -d --restart always --name client --network demo busybox sleep 1000000
            echo '# mine' >>/etc/meshnet/meshnet.conf
            """);
    }

    private async Task Upgrade()
    {
        string daemon = await _machine.Unit("meshnet.service", "MainPID");
        string web = await Run("docker inspect -f '{{.NetworkSettings.Networks.demo.IPAddress}}' web");
        await using PingStream ping = await _machine.Ping("client", web);

        await Run("./meshnet-*/install.sh");

        await ping.LostNothing("an upgrade in a prefix");
        string upgraded = await _machine.Unit("meshnet.service", "MainPID");
        Assert.NotEqual(daemon, upgraded);
        Assert.Equal($"{Home}/libexec/meshnet/meshnet", await Run($"readlink /proc/{upgraded}/exe"));
    }

    /// <summary>Docker must start without the disk. The disk then comes late, and /etc is forgotten.</summary>
    private async Task BootWithoutTheDiskAndForgetEtc()
    {
        await Run("echo 'LABEL=tank /mnt/tank ext4 nofail,x-systemd.device-timeout=5s' >/etc/fstab");
        await _machine.Reboot();
        await Run("timeout 120 docker stop -t 0 web client; docker update --restart unless-stopped web client");
        await Run("docker run --rm busybox sleep 0; ! timeout 60 docker start web");
        Assert.NotEqual("activating", await _machine.Unit("meshnet.service", "ActiveState"));

        await Run($"""
            systemctl disable --now meshnet.socket meshnet.service
            rm /etc/fstab /etc/systemd/system/meshnet* /etc/profile.d/meshnet.sh /etc/meshnet /var/lib/meshnet
            systemctl daemon-reload
            mount --bind /disk /mnt/tank
            {Home}/lib/meshnet/install.sh && systemctl enable --now meshnet
            docker start web client
            """);
    }

    private async Task Serves(string host)
    {
        await Eventually.Prints(
            "the client reaches web by name",
            () => _machine.Shell("docker exec client ping -c 1 -W 1 web"),
            _ => true,
            TimeSpan.FromMinutes(1));
        Assert.Equal(host, await Run($"{Meshnet} status | grep ^host:"));
        await Run("grep '# mine' /etc/meshnet/meshnet.conf");
    }
}
