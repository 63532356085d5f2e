using System.Text.Json;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests;

/// <summary>
/// A lab of real engines, by MESHNET_LAB_ENGINE and MESHNET_LAB_HOSTS (how many). As the fixture of a test class it is borrowed from the
/// <see cref="LabPool"/>. What its hosts logged stays in the directory MESHNET_TESTS_HOSTS, if there is one.
/// </summary>
public sealed class DockerLab : IAsyncLifetime
{
    private const int DefaultHosts = 3;

    private readonly string _scripts = Path.Combine(RepositoryRoot(), "lab");
    private readonly bool _isPooled;
    private readonly string[] _options;
    private string? _prefix;

    public IReadOnlyList<LabHost> Hosts { get; }

    /// <summary>A test has left it in a state that it could not mend: the next one makes it anew, so that one fault is not told by all that follow.</summary>
    public bool IsSpoilt { get; set; }

    public DockerLab()
        : this(isPooled: true, Environment.GetEnvironmentVariable("MESHNET_LAB_HOSTS") is { } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : Math.Max(DefaultHosts, Engines))
    {
    }

    private DockerLab(bool isPooled, int hosts, params string[] options)
    {
        _isPooled = isPooled;
        _options = IsCrowded ? [.. options, "--crowded"] : options;
        Hosts = [.. Enumerable.Range(1, hosts).Select(number => new LabHost(this, number))];
    }

    /// <summary>False where MESHNET_LAB_FAST_PATH has switched it off on all hosts.</summary>
    public static bool HasFastPath => Environment.GetEnvironmentVariable("MESHNET_LAB_FAST_PATH") != "off";

    /// <summary>True in <c>tests/run --crowded</c>, where the hosts of all labs have neighbours.</summary>
    private static bool IsCrowded => Environment.GetEnvironmentVariable("MESHNET_TESTS_CROWDED") is { Length: > 0 };

    /// <summary>How many are to be dealt out: each is to have a host.</summary>
    private static int Engines => (Environment.GetEnvironmentVariable("MESHNET_LAB_ENGINE") ?? "").Split(',').Length;

    public string Prefix => _prefix ?? throw new InvalidOperationException("the lab is not up: call InitializeAsync first");

    /// <summary>A lab of its own beside the pooled ones, for a test that leaves nothing as it was.</summary>
    public static DockerLab Another(int hosts, params string[] options) => new(isPooled: false, hosts, options);

    /// <summary>What meshnet init printed for the hosts that join: echo TOKEN | meshnet join --token - ADDRESS.</summary>
    public string[] JoinLine => File.ReadAllText($"/var/tmp/{Prefix}lab/join").Trim().Split(' ');

    /// <summary>The mesh's token.</summary>
    public string Token => JoinLine[1];

    /// <summary>Keeps the line that a host prints now, after the mesh's key was changed, for all that join later.</summary>
    public async Task RenewToken(LabHost host) => await File.WriteAllTextAsync($"/var/tmp/{Prefix}lab/join", (await host.MeshNet("token")).Output);

    /// <summary>The file from which the engines got the image lab.</summary>
    public string Image => $"/var/tmp/{Prefix}lab/image.tar";

    /// <summary>The process id, as this machine sees it, of the first process of a host.</summary>
    public string InitOf(int number) => File.ReadAllText(InitFile(number)).Trim();

    /// <summary>False from lab/crash to lab/boot.</summary>
    public bool IsOn(int number) => File.Exists(InitFile(number));

    /// <summary>An IPv4 address on the switch, whose router has the first.</summary>
    public string SwitchAddress(int lastByte) =>
        _options.Contains("--public") ? $"192.0.2.{lastByte}" : $"192.168.205.{lastByte}";

    public bool HasNeighbours(int number) => Directory.Exists($"/var/tmp/{Prefix}lab/h{number}/neighbours");

    /// <summary>The file of the network namespace of the host that stands outside.</summary>
    public string OutsideNamespace => $"/run/netns/{Prefix}outside";

    /// <summary>The queries that the outside DNS server has received.</summary>
    public string DnsLog => $"/var/tmp/{Prefix}lab/outside/dnsmasq.log";

    /// <summary>The file of the network namespace of the Nth site's router.</summary>
    public string RouterNamespace(int site) => $"/run/netns/{Prefix}r{site}";

    /// <summary>Runs a shell command at the top of the checkout. The lab's scripts in it act on this lab.</summary>
    public Task<CommandResult> Shell(string command, TimeSpan timeout) =>
        Command.Run("env", ["-C", RepositoryRoot(), $"MESHNET_LAB_PREFIX={Prefix}", "sh", "-c", command], timeout);

    /// <summary>The engine that a host has now.</summary>
    public string EngineOf(int number) => File.ReadAllText($"/var/tmp/{Prefix}lab/h{number}/engine").Trim();

    /// <summary>Runs one of the scripts in lab/ on this lab.</summary>
    public Task<CommandResult> Script(string name, IEnumerable<string> arguments, TimeSpan? timeout = null, string input = "") =>
        Command.Run(Path.Combine(_scripts, name), ["--prefix", Prefix, .. arguments], timeout, input);

    /// <summary>A command on the host that stands outside of the lab's Docker hosts.</summary>
    public Task<CommandResult> Outside(params string[] command) => Command.Run("ip", ["netns", "exec", $"{Prefix}outside", .. command]);

    /// <summary>A command on the router between the two.</summary>
    public Task<CommandResult> Router(params string[] command) => Command.Run("ip", ["netns", "exec", $"{Prefix}sw", .. command]);

    /// <summary>Copies the logs of all hosts, which go down with the lab.</summary>
    public void SaveLogs(string directory)
    {
        foreach (LabHost host in Hosts.Where(host => Directory.Exists(LogsOf(host.Number))))
        {
            DirectoryInfo target = Directory.CreateDirectory(Path.Combine(directory, host.Name));
            foreach (string log in Directory.EnumerateFiles(LogsOf(host.Number)))
            {
                File.Copy(log, Path.Combine(target.FullName, Path.GetFileName(log)), overwrite: true);
            }
        }
    }

    public async Task InitializeAsync()
    {
        if (_prefix is null && _isPooled && (_prefix = LabPool.Borrow()) is not null)
        {
            return;
        }

        _prefix ??= LabPool.NewPrefix();
        await Down();
        IsSpoilt = false;
        try
        {
            _ = (await Script("up", [$"{Hosts.Count}", .. _options], TimeSpan.FromMinutes(10))).Output;
        }
        catch
        {
            // The runner does not dispose of a fixture that failed to start.
            IsSpoilt = true;
            await Down();
            throw;
        }
    }

    public async Task DisposeAsync()
    {
        if (_prefix is null)
        {
            return;
        }

        if (_isPooled && !IsSpoilt)
        {
            KeepLogs();
            LabPool.GiveBack(_prefix);
        }
        else
        {
            await Down();
            LabPool.Free(_prefix);
        }

        _prefix = null;
    }

    /// <summary>True if every engine answers, and none has a container or a network of MeshNet's.</summary>
    public async Task<bool> IsEmpty() =>
        (await Task.WhenAll(Hosts.SelectMany(host => new[] { "containers/json?all=1", """networks?filters={"driver":["meshnet"]}""" }.Select(
            path => IsOn(host.Number) ? host.AskEngine(path) : Task.FromResult(""))))).All(list => list.Trim() == "[]");

    /// <summary>Removes all containers and then all networks of MeshNet's, on every host.</summary>
    /// <returns>False if there were none.</returns>
    public async Task<bool> Clear()
    {
        if (await IsEmpty())
        {
            return false;
        }

        await Task.WhenAll(Hosts.Select(RemoveContainers));
        await Task.WhenAll(Hosts.Select(Unexpose));
        // A network goes from all engines when it is removed on one; another may see it removed already.
        foreach (LabHost host in Hosts)
        {
            foreach (string network in await host.Networks())
            {
                _ = await host.Docker("network", "rm", network);
            }
        }
        await Task.WhenAll(Hosts.Select(host => LoseNetworks(host, host.Networks)));
        return true;
    }

    /// <summary>Removes networks of other drivers, which <see cref="Clear"/> leaves alone. The host need not have all of them.</summary>
    public async Task RemoveLocalNetworks(LabHost host, params string[] names)
    {
        _ = await host.Docker(["network", "rm", .. names]);
        await LoseNetworks(host, async () => [.. (await host.Docker("network", "ls", "--format", "{{.Name}}")).Lines.Intersect(names)]);
    }

    /// <summary>
    /// No promise is tried here: engines that have just removed hundreds of containers take their time. Containers that start and stop at once can make
    /// dockerd count an endpoint that it does not have (moby#42119), and it then keeps the network until it restarts.
    /// </summary>
    private async Task LoseNetworks(LabHost host, Func<Task<string[]>> remaining)
    {
        TimeSpan timeout = TimeSpan.FromMinutes(1);
        (_, bool hasMiscounted) = (await Eventually.Becomes($"no test network on {host.Name}", Look, seen => seen.Networks == "" || seen.HasMiscounted, timeout)).Value;
        if (hasMiscounted)
        {
            Figures.Print($"dockerd on {host.Name} miscounted its endpoints and was restarted");
            _ = (await Script("stop", [$"{host.Number}", "dockerd"])).Output;
            _ = (await Script("start", [$"{host.Number}", "dockerd"])).Output;
            await Task.WhenAll((await remaining()).Select(network => host.Docker("network", "rm", network)));
            await Eventually.Becomes($"no test network on {host.Name}", remaining, networks => networks.Length == 0, timeout);
        }

        async Task<(string Networks, bool HasMiscounted)> Look()
        {
            string[] networks = await remaining();
            bool isUnused = networks.Length > 0 && await host.Docker("network", "inspect", "--format", "{{len .Containers}}", networks[0]) is { Ok: true, Output: "0" };

            // "remote:" would be MeshNet's own refusal.
            return (string.Join(' ', networks), isUnused && (await host.Docker("network", "rm", networks[0])).Stderr is var refusal
                && refusal.Contains("has active endpoints", StringComparison.Ordinal) && !refusal.Contains("remote:", StringComparison.Ordinal));
        }
    }

    private async Task Unexpose(LabHost host)
    {
        MeshEndpoint[] endpoints = await host.AskMesh("endpoints") is { Length: > 0 } json ? JsonSerializer.Deserialize<MeshEndpoint[]>(json)! : [];
        foreach (MeshEndpoint own in endpoints.Where(endpoint => endpoint.IsHost && endpoint.Node == host.Name))
        {
            _ = (await host.MeshNet("network", "unexpose", own.Network)).Output;
        }

        if (endpoints.Any(endpoint => endpoint.IsHost))
        {
            await Eventually.Becomes(
                "no host exposes a network", () => host.AskMesh("endpoints"), rows => !JsonSerializer.Deserialize<MeshEndpoint[]>(rows)!.Any(row => row.IsHost));
        }
    }

    private async Task RemoveContainers(LabHost host)
    {
        string[] containers = (await host.Docker("ps", "-aq")).Lines;
        if (containers.Length > 0)
        {
            _ = (await host.Docker(TimeSpan.FromMinutes(10), ["rm", "-f", .. containers])).Output;
        }
    }

    /// <summary>What the daemon of a host has logged.</summary>
    public string LogOf(int number) => File.ReadAllText(Path.Combine(LogsOf(number), "meshnet.log"));

    private string LogsOf(int number) => $"/var/tmp/{Prefix}lab/h{number}/log";

    private string InitFile(int number) => $"/var/tmp/{Prefix}lab/h{number}/init.pid";

    private void KeepLogs()
    {
        if (Environment.GetEnvironmentVariable("MESHNET_TESTS_HOSTS") is { Length: > 0 } directory)
        {
            SaveLogs(Path.Combine(directory, IsSpoilt ? $"{Prefix}{DateTime.UtcNow:HHmmss}" : Prefix.TrimEnd('-')));
        }
    }

    private Task Down()
    {
        KeepLogs();
        return LabPool.Down(Prefix);
    }

    internal static string RepositoryRoot()
    {
        DirectoryInfo? directory = new(AppContext.BaseDirectory);
        while (directory is not null && !File.Exists(Path.Combine(directory.FullName, "MeshNet.sln")))
        {
            directory = directory.Parent;
        }

        return directory?.FullName ?? throw new InvalidOperationException($"no MeshNet.sln above {AppContext.BaseDirectory}");
    }
}
