using MeshNet.Actors.GatewayBridge;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Processes;

namespace MeshNet.Node.Doctor;

/// <summary>Looks at this host's own settings: firewall, clock, units.</summary>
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

    /// <returns>The ports that a running firewalld lets in, null without one; and the zone of our own bridge.</returns>
    private static (string? Ports, string OwnBridgeZone) Firewalld()
    {
        if (!File.Exists("/usr/bin/firewall-cmd") || !Command.Run("firewall-cmd", ["--state"], Timeout).IsSuccess)
        {
            return (null, "");
        }

        // Asked without a zone on a host with Docker, it puts a warning before the ports, on the standard output too.
        string zone = Ask("--get-default-zone");
        return (Ask($"--zone={zone}", "--list-ports"), Ask($"--get-zone-of-interface={GatewayLinks.Bridge}"));
    }

    /// <returns>Nothing where it refuses.</returns>
    private static string Ask(params string[] question) =>
        Command.Run("firewall-cmd", question, Timeout) is { IsSuccess: true } answer ? answer.Output.Trim() : "";
}
