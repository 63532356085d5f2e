using MeshNet.Linux.Processes;
using MeshNet.Node.Firewall;
using MeshNet.Node.GatewayBridge;

namespace MeshNet.Node.Doctor;

/// <summary>Reads this host's firewall and systemd configuration.</summary>
internal static class HostProbe
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public static InputFilter Input(GatewayHost host) =>
        File.Exists("/usr/bin/firewall-cmd") && Command.Run("firewall-cmd", ["--state"], Timeout).IsSuccess ? InputFilter.Firewalld
        : IptablesBackends.InUse(host).Any(iptables => iptables.Run("-S", "INPUT").Output.StartsWith("-P INPUT DROP", StringComparison.Ordinal)) ? InputFilter.Iptables
        : InputFilter.Open;

    /// <summary>The daemon's unit as systemd knows it; null without systemd.</summary>
    public static string? Unit() => Directory.Exists("/run/systemd/system")
        ? Command.Run(
            "systemctl",
            ["show", "meshnet.service", "--property=LoadState,UnitFileState,Before,PrivateMounts,ProtectSystem"],
            Timeout).Output
        : null;
}
