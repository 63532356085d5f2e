using System.CommandLine;
using Docker.DotNet;
using MeshNet.Cli;
using MeshNet.Contracts;
using MeshNet.Docker.Engine;
using MeshNet.Features.Reset;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Service;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Overlay;
using MeshNet.Node.Wiring;

namespace MeshNet.Node.Commands;

/// <summary><c>meshnet reset</c>: removes everything that MeshNet made on this host, and nothing else.</summary>
public static class ResetCommand
{
    public static bool IsAsked(ParseResult parsed) => parsed.CommandResult.Command.Name == "reset";

    public static Command Create()
    {
        Option<bool> force = new("--force") { Description = "Reset even a member of a mesh, and even while containers use its networks" };
        Option<bool> leave = new("--leave") { Description = "As --force, but first disconnect the containers and leave the mesh if that is possible" };
        Command command = new("reset", "Remove everything that MeshNet made on this host, including its state and identity, and nothing else") { force, leave };
        SettingsOptions settings = SettingsOptions.AddTo(command);
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using HangUpProofWriter output = new(parsed.InvocationConfiguration.Output);
            await RunAsync(
                settings.Load(parsed),
                parsed.GetValue(force) || parsed.GetValue(leave),
                parsed.GetValue(leave) ? settings.Arguments(parsed) : null,
                output.Filtered,
                cancellation);
        }));
        return command;
    }

    /// <param name="daemonArguments">The options of a daemon that leaves the mesh first; null not to leave.</param>
    private static async Task RunAsync(MeshNetSettings settings, bool force, string[]? daemonArguments, TextWriter output, CancellationToken cancellation)
    {
        RootUser.Require("reset removes kernel objects", "reset");
        using DockerClient docker = EngineClient.Open(settings.DockerSocket);
        EngineAdapter engine = new(docker, TimeProvider.System);
        EngineNetworks networks = new(engine);
        if (!force && await ResetPermission.RefusalReasonAsync(settings, networks, cancellation) is { } objection)
        {
            throw new CliException(objection);
        }

        if (daemonArguments is not null && await ResetPermission.MemberOfAsync(settings, cancellation) is not null)
        {
            await new MeshDeparture(settings, daemonArguments, networks, output).RunAsync(cancellation);
        }
        else
        {
            cancellation.ThrowIfCancellationRequested();
        }

        await RemoveAllAsync(settings, engine, networks, output);
    }

    /// <summary>Cannot be interrupted, because half a reset leaves a host that nobody may be able to reach.</summary>
    private static async Task RemoveAllAsync(
        MeshNetSettings settings, EngineAdapter engine, EngineNetworks networks, TextWriter output)
    {
        CancellationToken cancellation = CancellationToken.None;
        if (SystemdUnits.Stop(settings.PluginSocket) is { } stopped)
        {
            output.WriteLine(stopped);
        }

        if (await DaemonProcess.EndAsync(settings.StateDirectory, cancellation) is { } ended)
        {
            output.WriteLine(ended);
        }

        ResetReport containers =
            await ContainerTables.RemoveAsync(engine, FeatureList.Kernel, cancellation);
        ImmutableArray<string> failures = Print(output, containers);
        failures = failures.AddRange(Print(output, await RemoveNetworksAsync(settings, engine, networks, cancellation)));
        using OverlayHost overlays = OverlayHosts.Open(settings);
        using GatewayHost gateway = GatewayHost.OpenCurrent(settings.RunDirectory);
        ResetReport host = new HostReset(overlays, gateway, FeatureList.Kernel)
            .Run(settings.RunDirectory, settings.PluginSocket, settings.StateDirectory);
        failures = failures.AddRange(Print(output, host));
        if (!failures.IsEmpty)
        {
            throw new CliException($"some things could not be removed ({string.Join("; ", failures)}): fix that, then run 'meshnet reset' again");
        }

        output.WriteLine(networks.HasLeftovers
            ? "done: MeshNet's state is gone, but Docker may still have networks that need it, as said above"
            : "done: MeshNet's networks, kernel objects and state are gone from this host");
    }

    private static async Task<ResetReport> RemoveNetworksAsync(
        MeshNetSettings settings, EngineAdapter engine, EngineNetworks networks, CancellationToken cancellation)
    {
        await using AbsentPlugin plugin = await AbsentPlugin.StartAsync(settings, engine, cancellation);
        return await networks.RemoveAsync(cancellation);
    }

    private static ImmutableArray<string> Print(TextWriter output, ResetReport report)
    {
        foreach (string line in report.Removed)
        {
            output.WriteLine(line);
        }

        return report.Failures;
    }
}
