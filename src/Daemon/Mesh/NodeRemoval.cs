using MeshNet.Contracts;
using MeshNet.Protocol.Lifecycle.Procedures;

namespace MeshNet.Daemon.Mesh;

/// <summary>Runs a <see cref="RemovalProcedure"/> for a command, or at the end of a join.</summary>
internal sealed class NodeRemoval(DaemonTimes times, MeshPresence presence)
{
    public async Task<string> RemoveAsync(RemoveNodes command, CancellationToken cancellation)
    {
        if (command.Nodes.IsDefaultOrEmpty || command.Nodes.Any(string.IsNullOrWhiteSpace))
        {
            throw ControlException.BadRequest("no host was given: choose one from 'meshnet node ls'");
        }

        RemovalProcedure removal = new(command, times);
        await presence.RunAsync(removal, cancellation);
        return removal.Result;
    }

    /// <summary>Removes this machine's former identity and asserts it off. The join stands even if this fails.</summary>
    public async Task<string> ReplaceAsync(ImmutableArray<string> former, CancellationToken cancellation)
    {
        try
        {
            RemoveNodes removal = new(former, AssertOff: true) { IsReplacement = true };
            return await RemoveAsync(removal, cancellation);
        }
        catch (ControlException error)
        {
            return $"but its former identity could not be removed: {error.Message}";
        }
        catch (OperationCanceledException)
        {
            return "but the command was interrupted before this host's former identity was removed: run "
                + ShellCommand.Of($"'meshnet node rm {former} --assert-off'");
        }
    }
}
