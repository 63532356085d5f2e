using MeshNet.Actors.GatewayBridge;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Processes;

namespace MeshNet.Node.Doctor;

/// <summary>Reads this host's firewall and systemd configuration.</summary>
internal static class HostProbe
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public static FirewallFacts Firewall(OverlayHost host)
    {
        IptablesCommand iptables = new();
        (string? ports, string zone) = Firewalld();
        return new(
            [.. Rules(iptables, "FORWARD"), .. Rules(iptables, "DOCKER-USER")],
            Rules(iptables, "INPUT"),
            File.ReadAllText("/proc/sys/net/ipv4/ip_forward").Trim() != "0",
            host.Netlink.Links.Find(GatewayLinks.Bridge) is not null,
            ports)
        {
            OwnBridgeZone = zone,
        };
    }

    /// <summary>The daemon's unit as systemd knows it; null without systemd.</summary>
    public static string? Unit() => Directory.Exists("/run/systemd/system")
        ? Command.Run(
            "systemctl",
            ["show", "meshnet.service", "--property=LoadState,UnitFileState,Before,PrivateMounts,ProtectSystem"],
            Timeout).Output
        : null;

    private static ImmutableArray<string> Rules(IptablesCommand iptables, string chain) =>
        [.. iptables.Run("-S", chain).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)];

    /// <returns>The ports open in firewalld (null if it is not running), and the zone of our own bridge.</returns>
    private static (string? Ports, string OwnBridgeZone) Firewalld()
    {
        if (!File.Exists("/usr/bin/firewall-cmd") || !Command.Run("firewall-cmd", ["--state"], Timeout).IsSuccess)
        {
            return (null, "");
        }

        // Without --zone, on a Docker host, firewall-cmd prints a warning to stdout before the ports.
        string zone = Ask("--get-default-zone");
        return (Ask($"--zone={zone}", "--list-ports"), Ask($"--get-zone-of-interface={GatewayLinks.Bridge}"));
    }

    /// <returns>Empty if the command fails.</returns>
    private static string Ask(params string[] question) =>
        Command.Run("firewall-cmd", question, Timeout) is { IsSuccess: true } answer ? answer.Output.Trim() : "";
}
