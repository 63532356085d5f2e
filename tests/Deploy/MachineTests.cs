namespace MeshNet.Deploy.Tests;

/// <summary>The life of an installed daemon under systemd.</summary>
[Collection(PackagesCollection.Name)]
public sealed class MachineTests(MeshedMachines machines) : IClassFixture<MeshedMachines>
{
    /// <summary>Everything on a machine that a package or its daemon may have made.</summary>
    private const string Traces = """
        find / -xdev -not -path '/root/*' -not -path '/proc/*' -not -path '/var/lib/dpkg/*' -not -path '/var/lib/docker/*' -name '*meshnet*' | sort
        ip -o link | cut -d : -f 2 | cut -d @ -f 1 | sort
        iptables-save | grep '^-' | sort
        docker network ls --format '{{.Name}} {{.Driver}}' | sort
        ls -A /etc/systemd/system /etc/systemd/system/*.wants
        """;

    [LongFact]
    public async Task At_boot_the_plugin_is_there_before_dockerd_and_containers_come_back()
    {
        await machines.Second.Reboot();

        await ReachesFar("the container is back on its network");
        long plugin = long.Parse(await machines.Second.Unit("meshnet.service", "ActiveEnterTimestampMonotonic"), CultureInfo.InvariantCulture);
        long engine = long.Parse(await machines.Second.Unit("docker.service", "ExecMainStartTimestampMonotonic"), CultureInfo.InvariantCulture);
        Assert.True(plugin < engine, $"meshnet was ready {plugin - engine} µs after dockerd had been started");
        Assert.DoesNotContain("Unable to locate plugin", (await machines.Second.Shell("journalctl -b --no-pager -u docker")).Output, StringComparison.Ordinal);
    }

    [LongFact]
    public async Task A_reboot_drains_the_host_loses_no_request_and_is_no_problem()
    {
        (Machine first, Machine second) = (machines.First, machines.Second);
        const string Load = """
            for round in $(busybox seq 2000); do
              [ ! -e /end ] || break
              for way in tasks.web web; do busybox wget -qO- $way/v 2>&1; done; busybox sleep 0.1
            done
            """;
        await Task.WhenAll(Serve(first, "first"), Serve(second, "second"));
        _ = (await second.Shell(
            "docker run -d --restart always --stop-timeout 0 --name db --network demo -l meshnet.service=store "
            + "busybox sleep 1000000")).Output;
        try
        {
            await Answers("first second");
            Task<CommandResult> load = first.Shell("docker exec -i near sh", input: Load);

            await second.ShutDown();
            await Eventually.Prints(
                "it counts as shut down", () => first.Shell("meshnet node ls | grep 'shut down'"), _ => true);
            string status = await Eventually.Prints(
                "the loss of its only container shows",
                () => first.Shell("meshnet status"),
                text => text.Contains("problem:", StringComparison.Ordinal),
                TimeSpan.FromSeconds(60));
            string doctor = (await first.Shell("meshnet doctor")).Stdout;
            await second.Reboot();
            await Answers("first second");
            _ = (await first.Shell("docker exec near busybox touch /end")).Output;

            Assert.Equal(["first", "second"], (await load).Lines.Distinct().Order());
            string problem =
                Assert.Single(status.Split('\n'), line => line.StartsWith("problem", StringComparison.Ordinal));
            Assert.Contains("service store in network demo has no healthy", problem, StringComparison.Ordinal);
            Assert.Contains("was shut down, which is no problem for 15 minutes", status, StringComparison.Ordinal);
            Assert.Matches("ok +paths: not tested while shut down", doctor);
        }
        finally
        {
            await Task.WhenAll(first.Shell("docker rm -f web-first"), second.Shell("docker rm -f web-second db"));
        }

        await ReachesFar("the container is back on its network");

        static async Task Serve(Machine machine, string name) => _ = (await machine.Shell($"""
            docker run -d --restart always --stop-signal KILL --name web-{name} --network demo --expose 80 \
              -l meshnet.vip=web busybox sh -c 'echo {name} >/v; exec busybox httpd -f -h /'
            """)).Output;

        Task Answers(string pages) => Eventually.Prints(
            $"web leads to {pages}",
            () => first.Shell(
                "for n in $(seq 12); do docker exec near busybox wget -qO- web/v; done | sort -u | xargs"),
            text => text == pages,
            TimeSpan.FromSeconds(90));
    }

    [LongTheory]
    [InlineData("echo 'meshnet.log-levl = debug' >>/etc/meshnet/meshnet.conf")]
    // Nobody writes to the pipe, so the start hangs.
    [InlineData("mkfifo hangs; printf '[Service]\\nExecStartPre=/bin/cat /root/hangs\\n' >/etc/systemd/system/meshnet.service.d/broken.conf")]
    public async Task A_daemon_that_cannot_start_does_not_keep_docker_down(string fault)
    {
        Machine machine = machines.Second;
        _ = (await machine.Shell("""
            docker run -d --restart always --stop-timeout 0 --name plain busybox sleep 1000000
            docker run -d --restart always --stop-timeout 0 --name second busybox sleep 1000000
            docker network connect demo second
            cp /etc/meshnet/meshnet.conf kept; mkdir -p /etc/systemd/system/meshnet.service.d
            """ + $"\n{fault}; sync")).Output;
        try
        {
            await machine.Reboot();

            Assert.Equal("plain", (await machine.Shell("timeout 60 docker ps --format '{{.Names}}'")).Output);
            long booted = long.Parse(await machine.Unit("basic.target", "ActiveEnterTimestampMonotonic"), CultureInfo.InvariantCulture);
            long up = long.Parse(await machine.Unit("docker.service", "ActiveEnterTimestampMonotonic"), CultureInfo.InvariantCulture);
            Assert.InRange(up - booted, 0, 30_000_000);
            Assert.Contains("MeshNet's daemon is not running", (await machine.Shell("docker inspect -f '{{.State.Error}}' far")).Output, StringComparison.Ordinal);
        }
        finally
        {
            _ = (await machine.Shell(
                "mv kept /etc/meshnet/meshnet.conf; rm -rf hangs /etc/systemd/system/meshnet.service.d; systemctl daemon-reload; systemctl restart meshnet")).Output;
        }

        await ReachesFar("the container is back on its network");
        await Eventually.Prints("so is the one whose second network it is", () => machine.Shell("docker exec second ping -c 1 -W 1 near"), _ => true);
        Assert.Equal(machines.Far, (await machine.Shell("docker inspect -f '{{.NetworkSettings.Networks.demo.IPAddress}}' far")).Output);
        Assert.Equal("inactive", await machine.Unit("meshnet-fallback.service", "ActiveState"));
        _ = (await machine.Shell("docker rm -f plain second")).Output;
    }

    [LongFact]
    public async Task A_docker_that_was_stopped_stays_stopped()
    {
        Machine machine = machines.Second;
        _ = (await machine.Shell("systemctl stop docker")).Output;
        try
        {
            // Until its first attempt to reconnect, the daemon reports the interrupted event stream instead.
            await Eventually.Prints("the daemon has tried to reconnect", () => machine.Shell("meshnet status | grep 'not reachable'"), _ => true);

            // Each status is answered by a daemon that keeps trying to reach Docker, at least every 2 s.
            _ = (await machine.Shell("for second in 1 2 3 4 5 6; do meshnet status | grep -q 'not reachable'; sleep 1; done")).Output;
            Assert.Equal("inactive", await machine.Unit("docker.service", "ActiveState"));
            Assert.Equal("active", await machine.Unit("docker.socket", "ActiveState"));
        }
        finally
        {
            _ = (await machine.Shell("systemctl start docker")).Output;
        }

        await Eventually.Prints("the daemon is connected again", () => machine.Shell("meshnet status"), status => !status.Contains("not reachable", StringComparison.Ordinal));
        await ReachesFar("the container is back on its network");
    }

    [LongFact]
    public async Task A_killed_daemon_is_back_at_once_and_no_packet_is_lost()
    {
        await using PingStream ping = await machines.First.Ping("near", machines.Far);
        string former = await machines.First.Unit("meshnet.service", "MainPID");
        _ = (await machines.First.Shell($"kill -9 {former}")).Output;
        // dockerd's call waits at the socket meanwhile.
        _ = (await machines.First.Shell("docker run --rm --network demo busybox ping -c 1 far")).Output;
        Assert.NotEqual(former, await machines.First.Unit("meshnet.service", "MainPID"));
        await ping.LostNothing("kill -9 of a daemon under systemd");
    }

    /// <summary>Each query is sent once, so it must wait in a socket that outlives the daemon.</summary>
    [LongFact]
    public async Task A_restart_fails_no_lookup()
    {
        const string Lookups = """
            docker exec near busybox rm -f /stop
            docker exec near busybox timeout 50 sh -c 'until [ -e /stop ]; do busybox nslookup -type=a -retry=1 -timeout=10 far >/dev/null && echo found || echo failed; done' &
            for round in 1 2 3; do systemctl restart meshnet; until docker exec near busybox nslookup -type=a far >/dev/null; do :; done; done
            docker exec near busybox touch /stop
            wait
            """;
        Assert.Equal(["found"], (await machines.First.Shell(Lookups)).Lines.Distinct());

        // A container's DNS sockets would keep its network namespace alive. Only the Docker API's listener stays in the store.
        Assert.Equal("1", await machines.First.Unit("meshnet.service", "NFileDescriptorStore"));
        Assert.Contains("(\"systemd\",pid=1,", (await machines.First.Shell("ss -Hxlp | grep docker-api")).Output, StringComparison.Ordinal);
    }

    /// <summary>The machines have no package source, and the other tests need them without systemd-resolved, so its files are unpacked by hand.</summary>
    [LongFact]
    public async Task An_exposed_network_is_registered_with_systemd_resolved()
    {
        const string Query = "resolvectl query -4 --legend=no far.demo.meshnet.internal";
        Machine machine = machines.First;
        const string Download = """cd "$(mktemp -d)"; apt-get download systemd-resolved; mv ./*.deb "$1"; rmdir "$PWD" """;
        _ = (await Command.Run("sh", ["-ec", Download, "-", $"{machine.Root}/root"])).Output;
        _ = (await machine.Shell("""
            dpkg-deb --fsys-tarfile systemd-resolved_*.deb | tar -x --keep-directory-symlink -C /
            systemd-sysusers; systemctl daemon-reload; systemctl reload dbus; systemctl start systemd-resolved
            """)).Output;
        try
        {
            Assert.Contains("systemd-resolved resolves", (await machine.Shell("meshnet network expose demo")).Output, StringComparison.Ordinal);
            Assert.Contains(machines.Far, (await machine.Shell(Query)).Output, StringComparison.Ordinal);
            _ = (await machine.Shell($"ping -c 1 -W 2 {machines.Far}")).Output;

            _ = (await machine.Shell("systemctl stop systemd-resolved; rm -r /run/systemd/resolve; systemctl start systemd-resolved")).Output;

            // Until then the query goes to a server that the machine cannot reach.
            await Eventually.Prints("a new resolver learns the domain", () => machine.Shell($"timeout 2 {Query}"), _ => true, TimeSpan.FromSeconds(30));

            _ = (await machine.Shell("meshnet network unexpose demo")).Output;
            await Eventually.Prints("the domain is gone", () => machine.Shell("resolvectl domain"), text => !text.Contains("meshnet", StringComparison.Ordinal));
        }
        finally
        {
            _ = (await machine.Shell("meshnet network unexpose demo; systemctl stop systemd-resolved")).Output;
        }
    }

    /// <summary>Without the kernel's WireGuard its packets are carried by a process that the daemon has started.</summary>
    [LongFact]
    public async Task An_encrypted_network_carries_on_while_the_daemon_is_stopped()
    {
        const string Units = "meshnet.socket meshnet.service";
        Machine[] both = [machines.First, machines.Second];
        await Task.WhenAll(both.Select(machine => machine.Shell("echo 'meshnet.overlay.wireguard = go' >>/etc/meshnet/meshnet.conf; systemctl restart meshnet")));
        await Eventually.Prints(
            "the mesh has an encrypted network",
            () => machines.First.Shell("docker network create -d meshnet --ipam-driver meshnet -o encrypted secret"), _ => true, TimeSpan.FromMinutes(1));
        await Eventually.Prints("the second engine has it", () => machines.Second.Shell("docker network inspect secret"), _ => true, TimeSpan.FromMinutes(1));
        _ = (await machines.First.Shell("docker run -d --name sealed1 --network secret busybox sleep 1000000")).Output;
        _ = (await machines.Second.Shell("docker run -d --name sealed2 --network secret busybox sleep 1000000")).Output;
        await Eventually.Prints(
            "its containers hear each other", () => machines.First.Shell("docker exec sealed1 ping -c 1 -W 1 sealed2"), _ => true, TimeSpan.FromMinutes(1));

        string address = (await machines.Second.Shell("docker inspect -f '{{.NetworkSettings.Networks.secret.IPAddress}}' sealed2")).Output;
        await using PingStream ping = await machines.First.Ping("sealed1", address);
        _ = (await machines.First.Shell($"systemctl restart meshnet; systemctl stop {Units}; sleep 2; systemctl start {Units}; meshnet status")).Output;
        await ping.LostNothing("a restart, a stop and a start of the daemon, through wireguard-go");
    }

    [LongFact]
    public async Task A_daemon_that_is_stuck_is_restarted_by_the_watchdog()
    {
        const string Drop = "/etc/systemd/system/meshnet.service.d";
        _ = (await machines.First.Shell(
            $"mkdir -p {Drop} && printf '[Service]\\nWatchdogSec=20s\\nTimeoutAbortSec=2s\\n' >{Drop}/quick.conf && systemctl daemon-reload && systemctl restart meshnet")).Output;
        try
        {
            string former = await machines.First.Unit("meshnet.service", "MainPID");
            long started = await Moment("ActiveEnterTimestampMonotonic");
            await Eventually.Becomes(
                "the daemon has said that it lives for longer than the watchdog's timeout",
                () => Moment("WatchdogTimestampMonotonic"),
                said => said > started + 25_000_000,
                TimeSpan.FromMinutes(1));
            Assert.Equal(former, await machines.First.Unit("meshnet.service", "MainPID"));

            await using PingStream ping = await machines.First.Ping("near", machines.Far);
            _ = (await machines.First.Shell($"kill -STOP {former}")).Output;
            (_, TimeSpan took) = await Eventually.Becomes(
                "another daemon serves",
                () => machines.First.Shell($"test $(systemctl show --value -p MainPID meshnet) != {former} && timeout 2 meshnet status"),
                status => status.Ok,
                TimeSpan.FromMinutes(2));
            await ping.LostNothing($"the {took.TotalSeconds:0} s that a daemon stood still until the watchdog replaced it");
        }
        finally
        {
            _ = (await machines.First.Shell($"rm -r {Drop} && systemctl daemon-reload && systemctl restart meshnet")).Output;
        }
    }

    [LongFact]
    public async Task A_reload_fails_where_the_settings_cannot_be_used_and_the_daemon_goes_on()
    {
        const string Settings = "/etc/meshnet/meshnet.conf";
        _ = (await machines.First.Shell("systemctl reload meshnet")).Output;
        string daemon = await machines.First.Unit("meshnet.service", "MainPID");

        CommandResult reload = await machines.First.Shell($"cp {Settings} kept; echo 'meshnet.log-levl = debug' >>{Settings}; systemctl reload meshnet");

        Assert.False(reload.Ok);
        Assert.Contains("did you mean meshnet.log-level?", (await machines.First.Shell("journalctl -u meshnet -n 5 --no-pager")).Output, StringComparison.Ordinal);
        _ = (await machines.First.Shell($"mv kept {Settings}; systemctl reload meshnet")).Output;
        Assert.Equal(daemon, await machines.First.Unit("meshnet.service", "MainPID"));
    }

    [LongFact]
    public async Task An_upgrade_and_the_way_back_lose_no_packet()
    {
        machines.First.Give(machines.Deb);
        string former = Path.GetFileName(machines.Deb);
        _ = (await machines.First.Shell(
            $"cd /root && dpkg-deb -R {former} next && sed -i 's/^Version: .*/Version: 9.9.9/' next/DEBIAN/control && dpkg-deb -Znone -b next next.deb && rm -r next")).Output;
        await using PingStream ping = await machines.First.Ping("near", machines.Far);
        foreach (string package in (string[])["next.deb", former])
        {
            string daemon = await machines.First.Unit("meshnet.service", "MainPID");
            _ = (await machines.First.Shell($"apt-get install -y --allow-downgrades /root/{package}")).Output;
            Assert.NotEqual(daemon, await machines.First.Unit("meshnet.service", "MainPID"));
            _ = (await machines.First.Shell("meshnet status && docker run --rm --network demo busybox ping -c 1 far")).Output;
        }

        await ping.LostNothing("an upgrade of the package and a downgrade");
    }

    [LongFact]
    public async Task An_upgrade_is_complete_although_the_settings_keep_the_daemon_from_starting()
    {
        const string Settings = "/etc/meshnet/meshnet.conf";
        machines.First.Give(machines.Deb);
        _ = (await machines.First.Shell($"cp {Settings} kept; echo 'meshnet.log-levl = debug' >>{Settings}")).Output;
        try
        {
            string said = (await machines.First.Shell($"apt-get install -y --reinstall /root/{Path.GetFileName(machines.Deb)} 2>&1")).Output;
            Assert.Contains("Job for meshnet.service failed", said, StringComparison.Ordinal);
            Assert.Equal("ii", (await machines.First.Shell("dpkg-query -W -f '${db:Status-Abbrev}' meshnet")).Output);
        }
        finally
        {
            _ = (await machines.First.Shell($"mv kept {Settings}; systemctl restart meshnet")).Output;
        }
    }

    [LongFact]
    public async Task An_upgrade_and_a_removal_leave_the_daemon_running_where_policy_rc_d_says_so()
    {
        Machine machine = machines.First;
        string install = $"apt-get install -y --reinstall /root/{Path.GetFileName(machines.Deb)}";
        string daemon = await machine.Unit("meshnet.service", "MainPID");
        _ = (await machine.Shell("printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d")).Output;
        try
        {
            Assert.DoesNotContain("Start it with", (await machine.Shell(install)).Output, StringComparison.Ordinal);
            _ = (await machine.Shell("apt-get remove -y meshnet")).Output;
            Assert.Equal(daemon, await machine.Unit("meshnet.service", "MainPID"));
        }
        finally
        {
            _ = (await machine.Shell($"rm /usr/sbin/policy-rc.d; {install}; systemctl enable meshnet; systemctl restart meshnet")).Output;
        }
    }

    [LongTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_purge_leaves_the_machine_as_it_was(bool isArchive)
    {
        Machine machine = machines.Fresh;
        string before = (await machine.Shell(Traces)).Output;
        await (isArchive ? machines.InstallArchive(machine) : machines.Install(machine));
        _ = (await machine.Shell("meshnet init && docker network create -d meshnet --ipam-driver meshnet own")).Output;
        _ = (await machine.Shell("docker run --rm --network own busybox ping -c 1 127.0.0.1")).Output;
        Assert.NotEqual(before, (await machine.Shell(Traces)).Output);

        _ = (await machine.Shell(isArchive ? "/usr/lib/meshnet/uninstall.sh --purge" : "apt-get purge -y meshnet")).Output;
        Assert.Equal(before, (await machine.Shell(Traces)).Output);
    }

    /// <summary>A property of the first machine's daemon, in microseconds since the boot.</summary>
    private async Task<long> Moment(string property) =>
        long.Parse(await machines.First.Unit("meshnet.service", property), CultureInfo.InvariantCulture);

    private Task<string> ReachesFar(string what) => Eventually.Prints(
        what, () => machines.First.Shell("docker exec near ping -c 1 -W 1 far"), _ => true, TimeSpan.FromMinutes(1));
}
