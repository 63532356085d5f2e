using MeshNet.Contracts;
using MeshNet.Linux.Processes;

namespace MeshNet.Features.Reset;

/// <summary>While systemd holds the plugin's socket, each of Docker's calls would start the daemon again.</summary>
public static class SystemdUnits
{
    internal const string StopCommand = $"systemctl stop {Socket} {Service}";

    private const string Socket = "meshnet.socket";
    private const string Service = "meshnet.service";

    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);

    /// <summary>The units stay enabled, because a host that joins again needs them at its next boot.</summary>
    /// <returns>A description of what was done; null if systemd does not listen at this socket.</returns>
    /// <exception cref="CliException">The units cannot be stopped.</exception>
    public static string? Stop(string pluginSocket)
    {
        if (!Directory.Exists("/run/systemd/system") || !IsListening(pluginSocket))
        {
            return null;
        }

        CommandResult stopped = Systemctl("stop", Socket, Service);
        return stopped.IsSuccess
            ? $"stopped {Socket} and {Service}; 'systemctl start meshnet' starts them again"
            : throw Failure(stopped.Error.Trim());
    }

    private static bool IsListening(string pluginSocket)
    {
        string[] properties = Systemctl("show", Socket, "--property=ActiveState,Listen").Output.Split('\n');
        return properties.Contains("ActiveState=active") && properties.Contains($"Listen={pluginSocket} (Stream)");
    }

    private static CommandResult Systemctl(params string[] arguments)
    {
        try
        {
            return Command.Run("systemctl", arguments, s_timeout);
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            throw Failure(failure.Message);
        }
    }

    private static CliException Failure(string reason) =>
        new($"systemctl failed ({reason}): run '{StopCommand}', and repeat this command");
}
