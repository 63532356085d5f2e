using System.Text.Json;

namespace MeshNet.Lab.Tests.Chaos;

/// <summary>Runs an operator's commands on random hosts during the faults, and checks their effects later.</summary>
/// <param name="network">The network for clients and exposures. All hosts have it, and no prune removes it.</param>
public sealed class ChaosOperator(
    IReadOnlyList<LabHost> hosts, string network, HostTroubles troubles, ChaosJournal journal, int seed)
{
    private const string Prefix = "desk";
    private const string Bridge = "lan0";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private readonly Random _random = new(seed);
    private readonly ChaosIngress _ingress = new(hosts, network, journal);
    private readonly List<(LabHost By, string Name)> _removedClients = [];
    private readonly List<(LabHost By, string Name)> _revokedTokens = [];

    /// <summary>How often each command has succeeded. During a fault, any may be refused.</summary>
    public SortedDictionary<string, int> Done { get; } = new(StringComparer.Ordinal);

    public async Task Run(CancellationToken stop)
    {
        using PeriodicTimer pace = new(Interval);
        for (int round = 1; !stop.IsCancellationRequested; round++)
        {
            foreach (Func<Task> step in Steps(AnyHost(), round).TakeWhile(_ => !stop.IsCancellationRequested))
            {
                await step();
                await pace.WaitForNextTickAsync(CancellationToken.None);
            }
        }
    }

    /// <summary>No host lists a removed client or a revoked token (I15). Then the rest is removed.</summary>
    public async Task CheckAndCleanUp(TimeSpan timeout)
    {
        foreach (LabHost host in hosts)
        {
            await IsNotListed(host, "client", _removedClients, timeout);
            await IsNotListed(host, "token", _revokedTokens, timeout);
        }

        await _ingress.CheckAndCleanUp(timeout);
        await Eventually.Becomes("all that the operator made is gone", RemoveRest, left => left == 0, timeout);
        await Task.WhenAll(hosts.Where(host => troubles.WasEverRemoved(host.Number)).Select(RemoveStaleNetworks));
    }

    /// <summary>Docker keeps a network that ended while its host was out of the mesh, and status says so.</summary>
    private static async Task RemoveStaleNetworks(LabHost host)
    {
        foreach (string name in (await host.Networks()).Where(one => one.StartsWith(Prefix, StringComparison.Ordinal)))
        {
            await host.Docker("network", "rm", name);
        }
    }

    private static async Task<string[]> List(LabHost host, string kind) =>
        (await host.MeshNet(kind, "ls")).Output.Split(' ', '\n');

    /// <summary>A restriction may be lost with a host that is removed before any other has heard of it.</summary>
    private async Task IsNotListed(LabHost host, string kind, List<(LabHost By, string Name)> ended, TimeSpan timeout)
    {
        string[] names = [.. ended.Where(one => !troubles.WasEverRemoved(one.By.Number)).Select(one => one.Name)];
        await Eventually.Becomes(
            $"{host.Name} lists no ended {kind}",
            async () => string.Join(' ', names.Intersect(await List(host, kind))),
            listed => listed.Length == 0,
            timeout);
    }

    private Func<Task>[] Steps(LabHost host, int round) =>
    [
        () => Try(host, "network create", $"{Prefix}{round}"),
        () => _ingress.Replace(AnyHost()),
        () => ExportBridge(host),
        () => Try(host, "network expose", network),
        () => Try(host, "client add", $"phone{round}", "--network", network, "--endpoint", host.Address),
        () => InviteAndRevoke(AnyHost()),
        () => RemoveClient(AnyHost(), $"phone{round}"),
        () => Try(host, "network unexpose", network),
        () => Try(host, "bridge withdraw", Bridge),
        () => Try(AnyHost(), "network rm", $"{Prefix}{round}"),
        () => Try(AnyHost(), "encrypt"),
        () => Try(AnyHost(), "key rotate --tunnel"),
        RotateKey,
    ];

    private LabHost AnyHost() => hosts[_random.Next(hosts.Count)];

    /// <summary>The bridge may exist from an earlier round, unless a prune has removed it.</summary>
    private async Task ExportBridge(LabHost host)
    {
        string[] options = ["--subnet", $"172.30.{host.Number}.0/24", "-o", $"com.docker.network.bridge.name={Bridge}"];
        await host.Docker(Timeout, ["network", "create", .. options, Bridge]);
        await Try(host, "bridge export", Bridge);
    }

    private async Task InviteAndRevoke(LabHost host)
    {
        if (await Try(host, "token create", "--json") is not { Ok: true } created)
        {
            return;
        }

        string id = JsonElement.Parse(created.Stdout).GetProperty("Id").GetString()!;
        if ((await Try(host, "token revoke", id)).Ok)
        {
            _revokedTokens.Add((host, id));
        }
    }

    private async Task RemoveClient(LabHost host, string name)
    {
        if ((await Try(host, "client rm", name)).Ok)
        {
            _removedClients.Add((host, name));
        }
    }

    /// <summary>A host that rejoins with a token from before a rotation is shut out, and would need a reset.</summary>
    private async Task RotateKey()
    {
        if (!troubles.IsIn(HostTroubles.Everywhere) && troubles.Removed.Count == 0)
        {
            await Try(AnyHost(), "key rotate");
        }
    }

    /// <returns>How many clients and networks there were.</returns>
    private async Task<int> RemoveRest()
    {
        await Task.WhenAll(hosts.Select(host => host.MeshNet("network", "unexpose", network)));
        await Task.WhenAll(hosts.Select(host => host.MeshNet("bridge", "withdraw", Bridge)));
        await Task.WhenAll(hosts.Select(host => host.Docker("network", "rm", Bridge)));
        return await RemoveAll("client", "phone") + await RemoveAll("network", Prefix);
    }

    private async Task<int> RemoveAll(string kind, string prefix)
    {
        string[] words = await List(hosts[0], kind);
        string[] names = [.. words.Where(word => word.StartsWith(prefix, StringComparison.Ordinal))];
        foreach (string name in names)
        {
            await Try(hosts[0], $"{kind} rm", name);
        }

        return names.Length;
    }

    private async Task<CommandResult> Try(LabHost host, string command, params string[] arguments)
    {
        CommandResult result = await host.Exec(Timeout, ["meshnet", .. command.Split(' '), .. arguments]);
        string outcome = result.Ok ? "done" : result.Stderr.Trim();
        journal.Write($"{host.Name}: meshnet {command} {string.Join(' ', arguments)}: {outcome}");
        Done[command] = Done.GetValueOrDefault(command) + (result.Ok ? 1 : 0);
        return result;
    }
}
