using MeshNet.Lab.Tests.Compatibility;
using MeshNet.Testing;

namespace MeshNet.Lab.Tests;

/// <summary>
/// Plays drawn sequences of commands on the newest Docker and 20.10: half without delay, a quarter over slow uplinks,
/// and a quarter with a host off. Each command must succeed at the first attempt, as on Docker's bridge.
/// </summary>
[Trait("Category", "Lab")]
public sealed class SequenceTests : IAsyncLifetime
{
    private readonly DockerLab _lab = DockerLab.Another(3, "--engine", "newest,20.10", "--public", "--site", "home=2");

    private string Compose => $"{_lab.Hosts[0].Compose} --progress quiet -p shop -f /tmp/shop.yml";

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task Every_command_succeeds_and_the_containers_reach_each_other()
    {
        int count = Setting("MESHNET_TESTS_SEQUENCES") ?? 4;
        int first = Setting("MESHNET_TESTS_FIRST_SEQUENCE") ?? 0;
        await Downgrade(Setting("MESHNET_TESTS_OLD_HOSTS") ?? 0);
        List<string> failures = [];
        await PlayAll(0, count / 2);
        _ = (await _lab.Script("site", ["home", "delay", "200", "0", "0"])).Output;
        await PlayAll(count / 2, count * 3 / 4);
        _ = (await _lab.Script("site", ["home", "delay", "off"])).Output;
        _ = (await _lab.Script("crash", ["3"])).Output;
        await PlayAll(count * 3 / 4, count);
        Assert.True(failures.Count == 0, $"{failures.Count} of {count} failed:\n{string.Join('\n', failures)}");

        async Task PlayAll(int from, int to)
        {
            LabHost[] hosts = [.. _lab.Hosts.Where(host => _lab.IsOn(host.Number))];
            for (int seed = first + from; seed < first + to; seed++)
            {
                CommandSequence sequence = CommandSequence.Draw(seed, hosts.Length);
                Exception? failure = await Record.ExceptionAsync(() => Play(sequence, hosts));
                Figures.Print($"{sequence}: {failure?.Message ?? "ok"}");
                if (failure is not null)
                {
                    failures.Add($"{sequence}: {failure.Message}");
                    const string Networks = "shop_default shop_back other";
                    string clear = $"{Compose} down; for one in {Networks}; do meshnet network rm $one; done";
                    await Task.WhenAll(hosts.Select(host => host.Exec("sh", "-c", $"{clear}; {clear}")));
                }
            }
        }
    }

    private static int? Setting(string name) =>
        Environment.GetEnvironmentVariable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    private static async Task Shell(LabHost host, string script, string input = "") =>
        _ = (await host.Exec(TimeSpan.FromMinutes(3), ["sh", "-ec", $": {host.Name}; {script}"], input)).Output;

    private static string Definition(string key, string subnet)
    {
        string config = subnet.Length == 0 ? "" : $"{{subnet: {subnet}}}";
        return $"  {key}: {{driver: meshnet, ipam: {{driver: meshnet, config: [{config}]}}}}";
    }

    private async Task Downgrade(int hosts)
    {
        if (hosts > 0)
        {
            await Release.Last.Install(_lab);
        }

        foreach (LabHost host in _lab.Hosts.TakeLast(hosts))
        {
            _ = (await _lab.Script("stop", [$"{host.Number}", LabHost.MeshNetDaemon])).Output;
            await Release.Start(_lab, host, isRelease: true);
        }
    }

    private async Task Play(CommandSequence sequence, LabHost[] hosts)
    {
        await Task.WhenAll(hosts.Select(host => Shell(host, "cat >/tmp/shop.yml", $$"""
            services:
              web:
                image: lab
                command: sleep 100000
                stop_signal: SIGKILL
                networks: [{{string.Join(", ", sequence.Networks)}}]
            networks:
            {{string.Join('\n', sequence.Networks.Select(key => Definition(key, sequence.SubnetOf(key))))}}
            """)));
        foreach (CommandRound round in sequence.Rounds)
        {
            Task commands = Task.WhenAll(hosts.Zip(round.Commands, (host, one) => Shell(host, Text(one, sequence))));
            await Task.WhenAll(commands, round.Paused < 0 ? Task.CompletedTask : Slow(hosts[round.Paused], commands));
        }

        await Task.WhenAll(hosts.Select((host, index) => Eventually.Prints(
            $"{host.Name} reaches the next host",
            () => host.In("shop-web-1", "ping", "-c1", "-W2", $"web.{hosts[(index + 1) % hosts.Length].Name}"),
            _ => true,
            TimeSpan.FromSeconds(30))));
        await Task.WhenAll(hosts.Select(host => Shell(host, $"{Compose} down")));
        await Task.WhenAll(hosts.Select(host => Eventually.Becomes(
            $"{host.Name} has no open network",
            async () => $"{await host.AskMesh("networks")} {await host.AskEngine("networks")}",
            lists => !lists.Contains("\"open\"") && !lists.Contains("\"Driver\":\"meshnet\""))));
    }

    /// <summary>Stops the host's daemon for most of the time until the commands have ended.</summary>
    private static async Task Slow(LabHost host, Task commands)
    {
        const string Pause = "kill -STOP $daemon; sleep 0.4; kill -CONT $daemon; sleep 0.1";
        while (!commands.IsCompleted)
        {
            await Shell(host, $"read daemon </run/lab/meshnet.pid; {Pause}; {Pause}");
        }
    }

    private string Text(ProjectCommand command, CommandSequence sequence)
    {
        const string Address = "$(docker inspect -f '{{.NetworkSettings.Networks.shop_default.IPAddress}}' shop-web-1)";
        const string Remove = "docker network rm other";
        string subnet = sequence.OtherSubnet.Length == 0 ? "" : $"--subnet {sequence.OtherSubnet}";
        string create = $"docker network create -d meshnet --ipam-driver meshnet {subnet} other";
        return command switch
        {
            ProjectCommand.Up => $"{Compose} up -d",
            ProjectCommand.Down => $"{Compose} down",
            ProjectCommand.DownUp => $"{Compose} down; {Compose} up -d",
            ProjectCommand.Recreate => $"old={Address}; {Compose} up -d --force-recreate; test $old = {Address}",
            ProjectCommand.PruneStart => "docker stop shop-web-1; docker network prune -f; docker start shop-web-1",
            ProjectCommand.RemoveCreateRun =>
                $"{create}; {Remove}; {create}; docker run --rm --network other lab true; {Remove}",
            _ => "true",
        };
    }
}
