namespace MeshNet.Lab.Tests;

/// <summary>
/// A lab of real engines for a collection of tests, by MESHNET_LAB_PREFIX, MESHNET_LAB_ENGINE and MESHNET_LAB_HOSTS (how many). What its hosts logged
/// stays in the directory MESHNET_TESTS_HOSTS, if there is one.
/// </summary>
public sealed class DockerLab : IAsyncLifetime
{
    private const int DefaultHosts = 3;

    private readonly string _scripts = Path.Combine(RepositoryRoot(), "lab");
    private readonly string _prefix;
    private readonly string[] _options;

    public IReadOnlyList<LabHost> Hosts { get; }

    /// <summary>A test has left it in a state that it could not mend: the next one makes it anew, so that one fault is not told by all that follow.</summary>
    public bool IsSpoilt { get; set; }

    public DockerLab()
        : this(DefaultPrefix, Environment.GetEnvironmentVariable("MESHNET_LAB_HOSTS") is { } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : Math.Max(DefaultHosts, Engines))
    {
    }

    private DockerLab(string prefix, int hosts, params string[] options)
    {
        _prefix = prefix;
        _options = options;
        Hosts = [.. Enumerable.Range(1, hosts).Select(number => new LabHost(this, number))];
    }

    /// <summary>False where MESHNET_LAB_FAST_PATH has switched it off on all hosts.</summary>
    public static bool HasFastPath => Environment.GetEnvironmentVariable("MESHNET_LAB_FAST_PATH") != "off";

    /// <summary>How many are to be dealt out: each is to have a host.</summary>
    private static int Engines => (Environment.GetEnvironmentVariable("MESHNET_LAB_ENGINE") ?? "").Split(',').Length;

    private static string DefaultPrefix => Environment.GetEnvironmentVariable("MESHNET_LAB_PREFIX") ?? "mnt-";

    /// <summary>A lab of its own beside the shared one, for a test that leaves nothing as it was.</summary>
    public static DockerLab Another(int hosts, params string[] options) => new($"r{DefaultPrefix}", hosts, options);

    /// <summary>What meshnet init printed for the hosts that join: echo TOKEN | meshnet join --token - ADDRESS.</summary>
    public string[] JoinLine => File.ReadAllText($"/var/tmp/{_prefix}lab/join").Trim().Split(' ');

    /// <summary>The mesh's token.</summary>
    public string Token => JoinLine[1];

    /// <summary>Keeps the line that a host prints now, after the mesh's key was changed, for all that join later.</summary>
    public async Task RenewToken(LabHost host) => await File.WriteAllTextAsync($"/var/tmp/{_prefix}lab/join", (await host.MeshNet("token")).Output);

    /// <summary>The file from which the engines got the image lab.</summary>
    public string Image => $"/var/tmp/{_prefix}lab/image.tar";

    /// <summary>The process id, as this machine sees it, of the first process of a host.</summary>
    public string InitOf(int number) => File.ReadAllText(InitFile(number)).Trim();

    /// <summary>False from lab/crash to lab/boot.</summary>
    public bool IsOn(int number) => File.Exists(InitFile(number));

    /// <summary>The file of the network namespace of the host that stands outside.</summary>
    public string OutsideNamespace => $"/run/netns/{_prefix}outside";

    /// <summary>The engine that a host has now.</summary>
    public string EngineOf(int number) => File.ReadAllText($"/var/tmp/{_prefix}lab/h{number}/engine").Trim();

    /// <summary>Runs one of the scripts in lab/ on this lab.</summary>
    public Task<CommandResult> Script(string name, IEnumerable<string> arguments, TimeSpan? timeout = null, string input = "") =>
        Command.Run(Path.Combine(_scripts, name), ["--prefix", _prefix, .. arguments], timeout, input);

    /// <summary>A command on the host that stands outside of the lab's Docker hosts.</summary>
    public Task<CommandResult> Outside(params string[] command) => Command.Run("ip", ["netns", "exec", $"{_prefix}outside", .. command]);

    /// <summary>A command on the router between the two.</summary>
    public Task<CommandResult> Router(params string[] command) => Command.Run("ip", ["netns", "exec", $"{_prefix}sw", .. command]);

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
        await Down();
        IsSpoilt = false;
        try
        {
            _ = (await Script("up", [$"{Hosts.Count}", .. _options], TimeSpan.FromMinutes(10))).Output;
        }
        catch
        {
            // The runner does not dispose of a fixture that failed to start.
            await Down();
            throw;
        }
    }

    public Task DisposeAsync() => Down();

    /// <summary>Removes all containers and then all networks of MeshNet's, on every host.</summary>
    public async Task Clear()
    {
        await Task.WhenAll(Hosts.Select(RemoveContainers));
        // A network goes from all engines when it is removed on one; another may see it removed already.
        foreach (LabHost host in Hosts)
        {
            foreach (string network in await host.Networks())
            {
                _ = await host.Docker("network", "rm", network);
            }
        }
        await Task.WhenAll(Hosts.Select(LoseNetworks));
    }

    /// <summary>
    /// No promise is tried here: engines that have just removed hundreds of containers take their time. One that still counts an endpoint that is
    /// gone refuses until it is restarted. That must fail this test, but not all that follow.
    /// </summary>
    private async Task LoseNetworks(LabHost host)
    {
        try
        {
            await Eventually.Becomes($"no network of meshnet's on {host.Name}", host.Networks, networks => networks.Length == 0, TimeSpan.FromMinutes(1));
        }
        catch (Xunit.Sdk.XunitException)
        {
            _ = (await Script("stop", [$"{host.Number}", "dockerd"])).Output;
            _ = (await Script("start", [$"{host.Number}", "dockerd"])).Output;
            throw;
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

    private string LogsOf(int number) => $"/var/tmp/{_prefix}lab/h{number}/log";

    private string InitFile(int number) => $"/var/tmp/{_prefix}lab/h{number}/init.pid";

    private async Task Down()
    {
        if (Environment.GetEnvironmentVariable("MESHNET_TESTS_HOSTS") is { Length: > 0 } directory)
        {
            SaveLogs(directory);
        }

        _ = (await Script("down", [], TimeSpan.FromMinutes(2))).Output;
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
