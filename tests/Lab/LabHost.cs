using System.Text.Json;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests;

/// <summary>One Docker host of the lab, entered and asked as the scripts in lab/ do.</summary>
public sealed class LabHost(DockerLab lab, int number)
{
    /// <summary>The daemons as lab/stop and lab/start call them.</summary>
    public const string MeshNetDaemon = "meshnet";

    public const string DockerDaemon = "dockerd";

    public int Number => number;

    /// <summary>Its Docker engine as lab/up calls it, for example 20.10 or 28+containerd.</summary>
    public string Engine => lab.EngineOf(number);

    /// <summary>Since version 29, Docker tells a plugin for which container it needs an address.</summary>
    public bool NamesContainers => int.Parse(Engine[..2], CultureInfo.InvariantCulture) >= 29;

    public string Name => $"docker-node{number}";

    /// <summary>Its address on the lab's switch. A host in a site has none there.</summary>
    public string Address => lab.SwitchAddress(9 + number);

    /// <summary>Whether lab/neighbour has ever started another program on it.</summary>
    public bool HasNeighbours => lab.HasNeighbours(number);

    /// <summary>What this host's PATH begins with: the programs of its engine, unless they are the machine's own.</summary>
    public string EnginePath => Path.Combine("/var/cache/meshnet-lab/engines", Engine.Split('+')[0], "bin");

    /// <summary>The Compose that comes with its engine. With Debian's 20.10, that is Compose 1.</summary>
    public string Compose => Array.Find(
        [$"{EnginePath}/docker-compose", "/usr/libexec/docker/cli-plugins/docker-compose"],
        File.Exists) ?? "docker-compose";

    /// <summary>A newer client in /usr/local/bin would refuse options that the packaged engine has.</summary>
    private string ClientPath => $"{EnginePath}:/usr/bin:{Environment.GetEnvironmentVariable("PATH")}";

    /// <summary>Its / as this machine sees it.</summary>
    public string Root => $"/proc/{lab.InitOf(number)}/root";

    /// <summary>The docker command line against this host's engine.</summary>
    public Task<CommandResult> Docker(params string[] arguments) => Docker(Command.DefaultTimeout, arguments);

    /// <summary>The same, for so long at most.</summary>
    public Task<CommandResult> Docker(TimeSpan timeout, string[] arguments) => lab.IsOn(number)
        ? Command.Run("env", ["-u", "DOCKER_CONTEXT", $"PATH={ClientPath}",
            "docker", "--host", $"unix://{Root}/run/docker.sock", .. arguments], timeout)
        : lab.Script("docker", [$"{number}", .. arguments], timeout);

    /// <summary>A command in this host's namespaces.</summary>
    public Task<CommandResult> Exec(params string[] command) => Exec(Command.DefaultTimeout, command);

    /// <summary>
    /// The same, for so long at most. A host that is on is entered as lab/exec does it, but without its shell: that one takes a quarter
    /// of a second of processor time, and the tests ask some thousand times.
    /// </summary>
    public Task<CommandResult> Exec(TimeSpan timeout, string[] command, string input = "") => lab.IsOn(number)
        ? Command.Run("nsenter", ["--target", lab.InitOf(number), "--mount", "--uts", "--net", "--ipc", "--pid", "--", "env",
            $"PATH=/run/lab/bin:{EnginePath}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "TMPDIR=/tmp",
            .. command], timeout, input)
        : lab.Script("exec", [$"{number}", .. command], timeout, input);

    /// <summary>The meshnet command line on this host.</summary>
    public Task<CommandResult> MeshNet(params string[] arguments) => Exec(["meshnet", .. arguments]);

    /// <summary>Runs lab/neighbour for this host.</summary>
    public Task<CommandResult> Neighbour(params string[] arguments) =>
        lab.Script("neighbour", [$"{number}", .. arguments], TimeSpan.FromMinutes(2));

    /// <summary>Rotates the mesh's key as soon as an earlier rotation, perhaps another test's, has ended.</summary>
    public async Task<string> RotateKey()
    {
        (CommandResult result, _) = await Eventually.Becomes(
            "the earlier rotation has ended",
            () => MeshNet("key", "rotate"),
            attempt => !attempt.Stderr.Contains("already being rotated", StringComparison.Ordinal),
            TimeSpan.FromMinutes(1));
        return result.Output;
    }

    public async Task SetLiveRestore(bool isOn)
    {
        string value = isOn ? "true" : "false";
        string write = $"echo '{{\"live-restore\": {value}}}' >/etc/docker/daemon.json";
        _ = (await Exec("sh", "-ec", $"{write}; kill -HUP $(cat /run/lab/dockerd.pid)")).Output;
        await Eventually.Prints(
            $"live-restore is {value}", () => Docker("info", "-f", "{{.LiveRestoreEnabled}}"), text => text == value);
    }

    /// <summary>What its daemon has logged.</summary>
    public string Log => lab.LogOf(number);

    public async Task<string> Status() => (await MeshNet("status")).Output;

    /// <summary>The texts of the events <c>repaired</c> since that time.</summary>
    public async Task<string> RepairsSince(DateTime time)
    {
        JsonElement[] events = JsonSerializer.Deserialize<JsonElement[]>(await AskMesh($"events?since={time:O}"))!;
        IEnumerable<JsonElement> repairs = events.Where(row => row.GetProperty("Kind").GetString() == "repaired");
        return string.Join('\n', repairs.Select(row => row.GetProperty("Text")));
    }

    /// <summary>Joins the mesh, by the line that its first host printed; or by another token.</summary>
    public Task<CommandResult> Join(string? token = null, params string[] options) =>
        Exec(Command.DefaultTimeout, ["meshnet", .. lab.JoinLine[4..], .. options], input: $"{token ?? lab.Token}\n");

    /// <summary>A command in a running container of this host.</summary>
    public Task<CommandResult> In(string container, params string[] command) => Docker(["exec", container, .. command]);

    /// <summary>What its daemon answers on the management socket to a GET of /meshnet/PATH; empty if nothing or an error.</summary>
    public Task<string> AskMesh(string path) => HostSocket.Get($"{Root}/run/meshnet/meshnet.sock", $"/meshnet/{path}");

    /// <summary>What its engine answers to a GET of /PATH; empty if nothing or an error.</summary>
    public Task<string> AskEngine(string path) => HostSocket.Get($"{Root}/run/docker.sock", $"/{path}");

    /// <summary>The file of the hidden namespace that this host has for a network, as this machine sees it.</summary>
    public string NamespaceOf(string networkId) => $"{Root}/run/meshnet/netns/{networkId}";

    /// <summary>A shell command in the hidden namespace that this host has for a network.</summary>
    public async Task<CommandResult> InOverlay(string network, string command)
    {
        string networks = await AskMesh("networks");
        MeshNetwork found = JsonSerializer.Deserialize<MeshNetwork[]>(networks)!.Single(row => row.Name == network);
        return await Exec("nsenter", $"--net=/run/meshnet/netns/{found.Id}", "sh", "-c", command);
    }

    /// <summary>Starts a container that does nothing for a long time, and gives its id.</summary>
    /// <param name="name">The container's name.</param>
    /// <param name="options">Options of `docker run`, for example --network.</param>
    public async Task<string> RunIdle(string name, params string[] options)
    {
        CommandResult run = await Docker(["run", "-d", "--name", name, .. options, "lab", "sleep", "100000"]);
        if (LabTimeout.IsEmulated && run.Stderr.Contains("did not answer", StringComparison.Ordinal))
        {
            // On an emulated processor, loading kernel modules and making an overlay can take longer than the plugin waits.
            await Eventually.Prints($"{name} starts", () => Docker("start", name), _ => true, TimeSpan.FromSeconds(30));
            return run.Stdout.Trim();
        }

        return run.Output;
    }

    /// <summary>A container's address on a network, as Docker tells it.</summary>
    public async Task<string> AddressOf(string container, string network) =>
        (await Docker("inspect", "-f", $"{{{{(index .NetworkSettings.Networks \"{network}\").IPAddress}}}}", container)).Output;

    /// <summary>The file of this host's own network namespace.</summary>
    public string NetworkNamespace => $"/proc/{lab.InitOf(number)}/ns/net";

    /// <summary>The file, as this machine sees it, of the network namespace of a running container.</summary>
    public async Task<string> NetworkNamespaceOf(string container) =>
        $"{Root}/proc/{(await Docker("inspect", "-f", "{{.State.Pid}}", container)).Output}/ns/net";

    public Task<CommandResult> CreateNetwork(string name, params string[] options) =>
        Docker(["network", "create", "-d", "meshnet", "--ipam-driver", "meshnet", .. BothShapesAttribute.Deal(options), name]);

    /// <summary>The names of this engine's meshnet networks.</summary>
    public async Task<string[]> Networks() =>
        (await Docker("network", "ls", "--filter", "driver=meshnet", "--format", "{{.Name}}")).Lines;
}
