using System.CommandLine;
using MeshNet.Cli;
using MeshNet.Contracts;
using MeshNet.Docker.Plugin;
using MeshNet.Hosting.Service;

namespace MeshNet.Node.Commands;

/// <summary><c>meshnet node fallback</c>: what meshnet-fallback.service runs.</summary>
public static class FallbackCommand
{
    public static Command Create()
    {
        Command command = new("fallback", "Refuse Docker's calls while the daemon cannot start, so that Docker does not wait; systemd runs this");
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using Signals signals = new();
            TextWriter log = parsed.InvocationConfiguration.Error;
            int descriptor = InheritedSockets.First()
                ?? throw new CliException("no socket was passed in: this command is for meshnet-fallback.service, which inherits it from meshnet.socket");
            await using PluginServer server = await FallbackPlugin.StartAsync(
                new() { InheritedDescriptor = descriptor },
                (method, defect) => log.WriteLine($"the call {method} failed because of a bug: {defect}"),
                cancellation);
            await log.WriteLineAsync($"refusing Docker's calls: {FallbackPlugin.Refusal}", cancellation);
            await signals.UntilStopAsync(cancellation);
        }));
        return command;
    }
}
