namespace MeshNet.Deploy.Tests;

/// <summary>One of the machines of tests/Deploy/machine, with systemd as its first process.</summary>
public sealed class Machine(int number, string prefix)
{
    /// <summary>For a cloud machine.</summary>
    public const string StartUfw = "ufw --force enable";

    /// <summary>For a cloud machine.</summary>
    public const string StartFirewalld = "systemctl unmask firewalld; systemctl enable --now firewalld; firewall-cmd --state";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(4);

    public string Address => $"10.99.0.{number}";

    /// <summary>Its / as this machine sees it.</summary>
    public string Root => $"/proc/{File.ReadAllText($"/var/tmp/{prefix}machines/{number}/pid").Trim()}/root";

    /// <summary>Runs one of the script's commands.</summary>
    public static Task<CommandResult> Script(string prefix, params string[] arguments) =>
        Command.Run(Path.Combine(Repository.Root, "tests", "Deploy", "machine"), ["--prefix", prefix, .. arguments], TimeSpan.FromMinutes(20));

    /// <summary>Runs a line of shell on the machine, in /root.</summary>
    public Task<CommandResult> Shell(string line, string input = "") => Command.Run(
        "nsenter",
        [
            "--target", File.ReadAllText($"/var/tmp/{prefix}machines/{number}/pid").Trim(), "--mount", "--uts", "--ipc", "--net", "--pid", "--cgroup", "--",
            "env", "-i", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "DEBIAN_FRONTEND=noninteractive",
            "sh", "-ec", $"cd /root; {line}",
        ],
        Timeout,
        input);

    /// <summary>Copies a file to its /root.</summary>
    public void Give(string file) => File.Copy(file, Path.Combine(Root, "root", Path.GetFileName(file)), overwrite: true);

    /// <summary>Gives its engine an image `busybox`: there is no registry to pull one from.</summary>
    public async Task GiveImage()
    {
        Give("/bin/busybox");
        _ = (await Shell("mkdir -p image/bin && cp busybox image/bin && for name in sh sleep ping; do ln -sf busybox image/bin/$name; done")).Output;
        _ = (await Shell("tar -C image -c . | docker import - busybox")).Output;
    }

    /// <summary>Has systemd stop everything for a reboot. The machine stays off until <see cref="Reboot"/>.</summary>
    public async Task ShutDown()
    {
        string root = Root;
        _ = (await Shell("systemctl --no-block reboot")).Output;
        await Eventually.Becomes(
            "systemd has ended", () => Task.FromResult(Directory.Exists(root)), isOn => !isOn, TimeSpan.FromMinutes(2));
    }

    /// <summary>Cuts its power and boots it.</summary>
    public async Task Reboot()
    {
        _ = (await Script(prefix, "crash", $"{number}")).Output;
        _ = (await Script(prefix, "boot", $"{number}")).Output;
    }

    /// <summary>A packet every millisecond from a container to an address.</summary>
    public async Task<PingStream> Ping(string container, string address)
    {
        string process = (await Shell($"docker inspect -f '{{{{.State.Pid}}}}' {container}")).Output;
        return await PingStream.Start($"{Root}/proc/{process}/ns/net", address);
    }

    /// <summary>A property of a unit, as systemctl shows it.</summary>
    public async Task<string> Unit(string unit, string property) => (await Shell($"systemctl show --value -p {property} {unit}")).Output;
}
