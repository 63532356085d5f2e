using MeshNet.Actors.Docker;
using MeshNet.Testing;

namespace MeshNet.Simulation.Scenarios;

/// <summary>Plays drawn sequences of Docker and Compose commands. Each command must succeed at once.</summary>
internal sealed class ComposeSequences(Stage stage, CommandSequence sequence, Host[] hosts)
{
    private const int Meshes = 6;
    private const int SequencesPerMesh = 10;
    private const string Other = "other";

    private static readonly ImmutableSortedDictionary<string, string> s_none =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    private readonly SplitMix64 _random = stage.World.Random.Child($"sequence {sequence.Seed}");

    public static void Play(int nodes, ulong seed, TextWriter output)
    {
        for (int mesh = 0; mesh < Meshes; mesh++)
        {
            int number = ((int)(seed % 1_000_000) * Meshes) + mesh;
            Stage stage = new(nodes, (ulong)number);
            stage.World.Hosts.ForEach(host => host.Engine.HasLatency = true);
            stage.Gather();
            stage.Pass(20_000);
            TimeSpan delay = TimeSpan.FromMilliseconds(new[] { 1, 20, 200 }[mesh % 3]);
            stage.World.Underlay.Weather = new(delay, delay * 1.1);
            Host? off = mesh > 3 ? stage.Hosts[(int)((seed + (ulong)mesh) % (ulong)nodes)] : null;
            off?.LosePower();
            Host[] hosts = [.. stage.Hosts.Where(host => host != off)];
            for (int index = 0; index < SequencesPerMesh; index++)
            {
                CommandSequence drawn = CommandSequence.Draw((number * SequencesPerMesh) + index, hosts.Length);
                try
                {
                    new ComposeSequences(stage, drawn, hosts).Play();
                }
                catch (Violation)
                {
                    output.WriteLine($"with {delay.TotalMilliseconds} ms each way: {drawn}");
                    throw;
                }
            }

            off?.Start();
            off?.Engine.Start();
            stage.ComeToRest(120);
        }

        output.WriteLine($"{Meshes * SequencesPerMesh} sequences without a failed command");
    }

    private void Play()
    {
        Array.ForEach(sequence.Rounds, Play);
        stage.Until(TimeSpan.FromSeconds(10), FindUnreached, stepMilliseconds: 100);
        Play(new([.. hosts.Select(_ => ProjectCommand.Down)], Paused: -1));
        stage.Until(TimeSpan.FromSeconds(4), FindLeftover, stepMilliseconds: 100);
    }

    private void Play(CommandRound round)
    {
        Task[] commands = [.. hosts.Zip(round.Commands, RunAsync)];
        for (int turn = 0; turn < 200 && round.Paused >= 0 && !commands.All(one => one.IsCompleted); turn++)
        {
            hosts[round.Paused].Pause();
            stage.Pass(270);
            hosts[round.Paused].Resume();
            stage.Pass(30);
        }

        Array.ForEach(commands, stage.Await);
    }

    private string? FindUnreached() => (
        from host in hosts
        from other in hosts
        where other != host
        from pair in Services(host).Zip(Services(other))
        let network = stage.World.Live.Containers[pair.First.Endpoint].Network
        select Stage.FindMissingEntry(host, network, pair.Second.Address!.Value, pair.Second.Endpoint, other))
        .FirstOrDefault(missing => missing is not null);

    private string? FindLeftover() => hosts
        .Where(host => host.Engine.Networks.Count > 0 || Stage.View(host).Networks.Values.Any(one => !one.Closing))
        .Select(host => $"{host.Name} still has a network").FirstOrDefault();

    private async Task RunAsync(Host host, ProjectCommand command)
    {
        await Dawdle(host, 300);
        uint? address = Web(host)?.Address;
        switch (command)
        {
            case ProjectCommand.Up:
                await UpAsync(host);
                break;
            case ProjectCommand.Down:
                await DownAsync(host);
                break;
            case ProjectCommand.DownUp:
                await DownAsync(host);
                await Dawdle(host, _random.Next(4) == 0 ? 7000 : 300);
                await UpAsync(host);
                break;
            case ProjectCommand.Recreate:
                // Compose creates the successor first, so the network is never unused.
                Container temporary = host.Engine.Create("temporary", Web(host)!.NetworkName);
                await host.Engine.RemoveAsync(Web(host)!);
                await UpAsync(host);
                await host.Engine.RemoveAsync(temporary);
                Stage.Require(Web(host)!.Address == address, "service", $"the successor on {host.Name} has a new address");
                break;
            case ProjectCommand.PruneStart:
                await host.Engine.RestartAsync(Web(host)!, host.Engine.PruneAsync);
                break;
            case ProjectCommand.RemoveCreateRun:
                EngineNetworkSpec spec = new(Other, false, sequence.OtherSubnet, "", s_none, s_none);
                string first = await host.Engine.CreateNetworkAsync(spec);
                await Dawdle(host, 500);
                await host.Engine.RemoveNetworkAsync(first);
                string second = await host.Engine.CreateNetworkAsync(spec);
                await host.Engine.RemoveAsync(await host.Engine.RunAsync("job", Other, null, restartsAlways: false));
                await host.Engine.RemoveNetworkAsync(second);
                break;
        }
    }

    private async Task UpAsync(Host host)
    {
        // Compose takes a project's networks in any order.
        List<string> keys = [.. sequence.Networks];
        _random.Shuffle(keys);
        foreach (string key in keys.Where(key => NetworksOf(host, key).Length == 0))
        {
            ImmutableSortedDictionary<string, string> labels =
                s_none.Add("com.docker.compose.network", key).Add("com.docker.compose.project", "shop");
            EngineNetworkSpec spec = new($"shop_{key}", false, sequence.SubnetOf(key), "", s_none, labels);
            try
            {
                await host.Engine.CreateNetworkAsync(spec);
            }
            catch (EngineException conflict) when (conflict.Message == $"network with name {spec.Name} already exists")
            {
                // After the engine's own conflict, Compose looks the network up again and uses it.
                continue;
            }
        }

        await Dawdle(host, 100);
        Container[] services = [.. keys.Select(key => Service(host, key) ?? Create(host, key))];
        await Dawdle(host, 100);
        foreach (Container service in services)
        {
            await host.Engine.StartAsync(service);
            Stage.Require(service.IsRunning, "service", $"up fails on {host.Name}: {service.StartError}");
        }
    }

    private async Task DownAsync(Host host)
    {
        await Task.WhenAll(Services(host).Select(host.Engine.RemoveAsync));
        await Dawdle(host, 100);
        EngineNetwork[] networks = [.. sequence.Networks.SelectMany(key => NetworksOf(host, key))];
        await Task.WhenAll(networks.Select(network => host.Engine.RemoveNetworkAsync(network.Id)));
    }

    private Task Dawdle(Host host, int millisecondsMax) =>
        host.Plugin.PassAsync(TimeSpan.FromMilliseconds(_random.Next(millisecondsMax)));

    private Container[] Services(Host host) => [.. sequence.Networks.Select(key => Service(host, key)!)];

    private static Container Create(Host host, string key)
    {
        int count = NetworksOf(host, key).Length;
        Stage.Require(count == 1, "service", $"up fails on {host.Name}, which has {count} networks named shop_{key}");
        return host.Engine.Create($"{key}-{host.Name}", $"shop_{key}");
    }

    private static EngineNetwork[] NetworksOf(Host host, string key) =>
        [.. host.Engine.Networks.Values.Where(network => network.Name == $"shop_{key}")];

    private static Container? Web(Host host) => Service(host, "default");

    /// <summary>A simulated container has one network, so the project has a service for each.</summary>
    private static Container? Service(Host host, string key) =>
        host.Engine.Containers.Values.FirstOrDefault(container => container.Name == $"{key}-{host.Name}");
}
