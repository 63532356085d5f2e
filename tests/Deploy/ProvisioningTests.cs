using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace MeshNet.Deploy.Tests;

/// <summary>The cloud-init file and the Ansible role, each on three fresh machines that install from a signed repository.</summary>
[Collection(PackagesCollection.Name)]
public sealed class ProvisioningTests(BuiltPackages packages) : IAsyncLifetime
{
    /// <summary>On the machines' switch.</summary>
    private const string Server = "10.99.0.254";

    /// <summary>What a second run must leave as it is: the daemon's process, the files, and the host's identity.</summary>
    private const string State = """
        systemctl show -p MainPID -p InvocationID -p UnitFileState meshnet
        sha256sum /etc/meshnet/* /etc/apt/keyrings/* /etc/apt/sources.list.d/*
        stat -c '%n %a %U' /etc/meshnet/*
        stat -c %i /usr/libexec/meshnet/meshnet
        meshnet status --json | grep -E '"(NodeId|ClusterId)"'
        """;

    private static readonly string Prefix = Environment.GetEnvironmentVariable("MESHNET_LAB_PREFIX") ?? "mnt-";
    private static readonly string[] OnSwitch = ["netns", "exec", $"{Prefix}debsw"];

    private readonly Machine[] _machines = [new(1, Prefix), new(2, Prefix), new(3, Prefix)];
    private readonly string _work = Directory.CreateTempSubdirectory("mn-provisioning-").FullName;
    private Process? _webServer;
    private string _publicKey = "";
    private string _secret = "";

    public async Task InitializeAsync()
    {
        await using SignedRepository repository = new();
        await repository.MakeKey(SignedRepository.Maintainer);
        _ = (await repository.Add(SignedRepository.Maintainer, packages.Deb)).Output;
        _publicKey = repository.PublicKey;
        Directory.Move(repository.Root, Path.Combine(_work, "www"));
        _secret = (await Command.Run(Path.Combine(Repository.Root, "artifacts", "meshnet", "meshnet"), ["token", "generate"])).Output;
        _ = (await Machine.Script(Prefix, "up", "3", "cloud")).Output;
        _webServer = Process.Start("ip", [.. OnSwitch, "busybox", "httpd", "-f", "-p", $"{Server}:80", "-h", Path.Combine(_work, "www")]);
    }

    public async Task DisposeAsync()
    {
        _webServer?.Kill(entireProcessTree: true);
        _webServer?.Dispose();
        Directory.Delete(_work, recursive: true);
        _ = (await Machine.Script(Prefix, "down")).Output;
    }

    [LongFact]
    public async Task Cloud_init_makes_one_mesh_of_three_hosts_and_changes_nothing_the_second_time()
    {
        string userData = File.ReadAllText(Path.Combine(Repository.Root, "deploy", "cloud-init.yaml"))
            .Replace("<the lines of meshnet.asc>", _publicKey.Trim().Replace("\n", "\n      ", StringComparison.Ordinal), StringComparison.Ordinal)
            .Replace("<the repository's URL>", $"http://{Server}", StringComparison.Ordinal)
            .Replace("<the output of meshnet token generate>", _secret, StringComparison.Ordinal)
            .Replace("<the seed hosts>", string.Join(", ", _machines.Select(machine => $"\"{machine.Address}\"")), StringComparison.Ordinal);
        await OnAll("""
            mkdir -p /var/lib/cloud/seed/nocloud && cd /var/lib/cloud/seed/nocloud
            cat >user-data
            cloud-init schema --config-file user-data
            echo "instance-id: $(hostname)" >meta-data
            rm /etc/cloud/cloud-init.disabled
            """, userData);

        await Task.WhenAll(_machines.Select(machine => machine.Reboot()));

        await OnAll("cloud-init status --wait --long");
        await AreOneMesh();
        string[] before = await OnAll(State);

        // A clean makes cloud-init run every module again, as on a new instance.
        await OnAll("cloud-init clean --logs; cloud-init init --local; cloud-init init; cloud-init modules --mode config; cloud-init modules --mode final");

        await OnAll("grep -q 'config-scripts-user ran successfully' /var/log/cloud-init.log");
        Assert.Equal(before, await OnAll(State));
    }

    [LongFact]
    public async Task Ansible_makes_one_mesh_of_three_hosts_and_changes_nothing_the_second_time()
    {
        _ = (await Command.Run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", Path.Combine(_work, "key")])).Output;
        await OnAll("mkdir -p .ssh && cat >.ssh/authorized_keys", File.ReadAllText(Path.Combine(_work, "key.pub")));
        _ = (await _machines[0].Shell($"{Machine.StartUfw}; ufw allow 22/tcp")).Output;
        _ = (await _machines[1].Shell(Machine.StartFirewalld)).Output;

        Assert.DoesNotContain("0", Changes(await Play()));

        await AreOneMesh();
        string[] before = await OnAll(State);

        Assert.Equal(["0", "0", "0"], Changes(await Play()));

        // Settings that the daemon could not use never reach a host.
        CommandResult refused = await Play(new() { ["meshnet_settings"] = "meshnet.log-levl = debug" });
        Assert.False(refused.Ok);
        Assert.Contains("did you mean meshnet.log-level?", refused.Stdout, StringComparison.Ordinal);
        Assert.Equal(before, await OnAll(State));

        _ = (await _machines[2].Shell("systemctl stop meshnet.socket meshnet.service; meshnet reset --force")).Output;
        CommandResult outside = await Play(new() { ["meshnet_secret"] = new string('x', 64), ["meshnet_wait_seconds"] = 4, ["meshnet_firewall_sources"] = Array.Empty<string>() });
        Assert.False(outside.Ok);
        Assert.True(Regex.IsMatch(outside.Stdout, @"fatal: \[10\.99\.0\.3\].*did not join the mesh within 4 s.*problem: .*secret"), outside.Stdout);
        Assert.Single(Regex.Matches(outside.Stdout, " failed=1 "));
    }

    /// <summary>From the recap: how many tasks changed each host.</summary>
    private static string[] Changes(CommandResult play) => [.. Regex.Matches(play.Output, @" changed=(\d+) ").Select(match => match.Groups[1].Value)];

    private async Task<CommandResult> Play(Dictionary<string, object>? changed = null)
    {
        string variables = Path.Combine(_work, "variables.json");
        Dictionary<string, object> usual = new()
        {
            ["meshnet_seeds"] = _machines.Select(machine => machine.Address),
            ["meshnet_secret"] = _secret,
            ["meshnet_repository"] = $"http://{Server}",
            ["meshnet_repository_key"] = _publicKey,
            ["meshnet_advertise"] = "10.99.0.0/24",
            ["meshnet_open_firewall"] = true,
            ["meshnet_firewall_sources"] = new[] { "10.99.0.0/24" },
        };
        await File.WriteAllTextAsync(variables, JsonSerializer.Serialize((changed ?? []).UnionBy(usual, variable => variable.Key).ToDictionary()));
        return await Command.Run(
            "ip",
            [
                .. OnSwitch, "env", $"HOME={_work}", "LC_ALL=C.UTF-8", "ANSIBLE_PIPELINING=1",
                $"ANSIBLE_SSH_ARGS=-F none -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile={_work}/known_hosts",
                "ansible-playbook", "--inventory", string.Join(',', _machines.Select(machine => machine.Address)), "--user", "root",
                "--private-key", Path.Combine(_work, "key"), "--extra-vars", $"@{variables}", Path.Combine(Repository.Root, "deploy", "ansible", "site.yml"),
            ],
            TimeSpan.FromMinutes(10));
    }

    private async Task AreOneMesh()
    {
        foreach (Machine machine in _machines)
        {
            await Eventually.Prints(
                $"{machine.Address} sees three hosts", () => machine.Shell("sleep 0.5; meshnet status --json"),
                status => status.Contains("\"NodesAlive\": 3,", StringComparison.Ordinal), TimeSpan.FromMinutes(2));
        }

        Assert.Single((await OnAll("meshnet status --json | grep ClusterId")).Distinct());
        Assert.Equal(["600"], (await OnAll("stat -c %a /etc/meshnet/secret")).Distinct());
        await Task.WhenAll(_machines[0].GiveImage(), _machines[2].GiveImage());
        _ = (await _machines[0].Shell("docker network create -d meshnet --ipam-driver meshnet demo; docker run -d --name near --network demo busybox sleep 1000000")).Output;
        await Eventually.Prints(
            "a container reaches one on another host by name", () => _machines[2].Shell("docker run --rm --network demo busybox ping -c 1 -W 2 near"),
            _ => true, TimeSpan.FromMinutes(1));
    }

    private Task<string[]> OnAll(string script, string input = "") => Task.WhenAll(_machines.Select(async machine => (await machine.Shell(script, input)).Output));
}
