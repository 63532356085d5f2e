using MeshNet.Diagnostics.Firewall;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.FirewallProbes;
using MeshNet.Linux.Processes;
using MeshNet.Linux.RtNetlink;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>Reads this host's firewall and systemd configuration.</summary>
internal static class HostProbe
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <param name="peer">Another host; null if none is known.</param>
    public static InputFilter Input(GatewayHost host, IPAddress? peer) => InputFilter.Read(
        host.Namespace, [.. IptablesBackends.InUse(host)], peer is null ? new EgressProbe(host).Uplink() : RouteView.InterfaceTo(host.Netlink, peer));

    /// <summary>The configuration files of systemd-networkd in the order in which it reads them; null unless it manages a link.</summary>
    public static string? Networkd() =>
        Directory.Exists("/run/systemd/system") && Command.Run("systemctl", ["is-active", "--quiet", "systemd-networkd"], Timeout).IsSuccess
        && Command.Run("networkctl", ["list", "--no-legend", "--no-pager"], Timeout).Output.Contains(" configur", StringComparison.Ordinal)
            ? Command.Run("systemd-analyze", ["cat-config", "--no-pager", "systemd/networkd.conf"], Timeout).Output
            : null;

    /// <summary>The daemon's unit as systemd knows it; null without systemd.</summary>
    public static string? Unit() => Directory.Exists("/run/systemd/system")
        ? Command.Run(
            "systemctl",
            ["show", "meshnet.service", "--property=LoadState,UnitFileState,Before,PrivateMounts,ProtectSystem"],
            Timeout).Output
        : null;
}
