using System.CommandLine;
using System.Runtime.InteropServices;
using Docker.DotNet;
using MeshNet.Actors.Docker;
using MeshNet.Cli;
using MeshNet.Cli.Drains;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Docker.Engine;

namespace MeshNet.Features.Drains;

/// <summary><c>meshnet service update</c>.</summary>
public static class UpdateCommand
{
    public const string Name = "update";

    /// <summary>A stop takes as long as the service's <c>stop_grace_period</c> allows.</summary>
    private static readonly TimeSpan s_stopTimeout = TimeSpan.FromHours(1);

    public static Command Create(CliContext context)
    {
        Argument<string> service = new("service") { Description = "Its name in the Compose file, or PROJECT/NAME" };
        Argument<string[]> compose = new("compose")
        {
            Description = "After --, your Compose command with its options; default: docker compose",
            Arity = ArgumentArity.ZeroOrMore,
        };
        Option<string> ready = DrainCommands.ReadyTimeout();
        Option<string> drain = new("--drain-timeout")
        {
            Description = "How long to wait for the old containers' open connections before they are stopped",
            DefaultValueFactory = _ => "30s",
        };
        Command command = new(Name, "Replace this host's containers of a Compose service without losing a request")
        {
            service, compose, ready, drain,
        };
        command.SetAction(CliContext.Run(async (parsed, interrupt) =>
        {
            string title = parsed.GetValue(service)!.Trim();
            UpdateRequest request = new(
                title,
                ComposeCommand.Parse(parsed.GetValue(compose) ?? [], title.Split('/')[^1]),
                DurationOption.Parse(ready.Name, parsed.GetValue(ready)!),
                DurationOption.Parse(drain.Name, parsed.GetValue(drain)!),
                Path.GetDirectoryName(Path.GetFullPath(parsed.GetValue(context.Socket)!))!);
            using DaemonClient daemon = context.Connect(parsed);
            TimeSpan reading = request.DockerTimeout < s_stopTimeout ? request.DockerTimeout : s_stopTimeout;
            EngineLimits limits = new() { Read = reading, Inspect = reading, Change = s_stopTimeout };
            using DockerClient docker = EngineClient.Open(await FindDockerAsync(daemon, interrupt), limits);
            EngineAdapter engine = new(docker, TimeProvider.System);

            // A lost terminal undoes the update, as Ctrl-C does.
            using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
            using HangUpProofWriter output = new(parsed.InvocationConfiguration.Output);
            using PosixSignalRegistration hangUp =
                PosixSignalRegistration.Create(PosixSignal.SIGHUP, _ => stop.Cancel());
            try
            {
                await new ServiceUpdate(request, daemon, engine, output.Filtered).RunAsync(stop.Token);
            }
            catch (EngineException failure)
            {
                throw new CliException($"{failure.Message}: see 'docker ps -a' for the service's containers");
            }
        }));
        return command;
    }

    private static async Task<string> FindDockerAsync(DaemonClient daemon, CancellationToken cancellation)
    {
        SettingRow[] all = await daemon.GetAsync("/meshnet/config", ModelJson.Default.SettingRowArray, cancellation);
        return all.Single(setting => setting.Key == "meshnet.docker-socket").Value;
    }
}
