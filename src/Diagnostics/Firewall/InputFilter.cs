using MeshNet.Contracts;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Processes;

namespace MeshNet.Diagnostics.Firewall;

/// <summary>What filters this host's incoming packets. It only selects the remedy for packets that were lost.</summary>
public sealed record InputFilter(TraceRules Rules)
{
    private const string FirewallCommand = "firewall-cmd";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public static InputFilter Open { get; } = new(new TraceRules("", ""));

    /// <summary>The policy of iptables' INPUT chain is DROP.</summary>
    public bool Drops { get; init; }

    /// <summary>The output of <c>firewall-cmd --get-active-zones</c>: each zone's name, then indented lines with its interfaces and sources.</summary>
    public string Zones { get; init; } = "";

    /// <summary>The interface on which the other hosts' packets arrive.</summary>
    public string Uplink { get; init; } = "";

    /// <summary>Why a port may be closed; null if nothing refuses packets by default.</summary>
    public string? Cause => Rules.Program.Length > 0 ? $"{Rules.Program} is active" : Drops ? "INPUT drops by default" : null;

    /// <param name="backends">The iptables backends in use.</param>
    public static InputFilter Read(NetworkNamespace host, IReadOnlyCollection<IptablesCommand> backends, string uplink)
    {
        string? zones = File.Exists($"/usr/bin/{FirewallCommand}") && Command.Run(FirewallCommand, ["--get-active-zones"], Timeout) is { IsSuccess: true } active
            ? active.Output
            : null;

        // A disabled ufw leaves its chains behind, but empty.
        string program = zones is not null ? FirewallRemedy.Firewalld
            : backends.Any(iptables => iptables.Rules(ForwardRules.Filter, "ufw-before-input") is { Length: > 0 }) ? FirewallRemedy.Ufw
            : "";
        return new(FirewallRemedy.Read(host) with { Program = program })
        {
            Drops = backends.Any(iptables => iptables.Run("-S", "INPUT").Output.StartsWith("-P INPUT DROP", StringComparison.Ordinal)),
            Zones = zones ?? "",
            Uplink = uplink,
        };
    }

    /// <summary>The rules that packets meet. In firewalld, a zone that has their source comes before the one that has their interface.</summary>
    public TraceRules For(IPAddress? source, string? link = null) => Rules with
    {
        Zone = ZoneWith("sources:", range => source is not null && (IPNetwork.TryParse(range, out IPNetwork subnet) ? subnet.Contains(source) : range == $"{source}"))
            ?? ZoneWith("interfaces:", name => name == (link ?? Uplink))
            ?? "",
    };

    /// <param name="source">One of the senders, if any is known.</param>
    public string Allow(IPAddress? source, params InboundTraffic[] traffic) => FirewallRemedy.Allow(For(source, traffic[0].Link), traffic);

    private string? ZoneWith(string list, Func<string, bool> isWanted)
    {
        string? zone = null;
        foreach (string line in Zones.Split('\n'))
        {
            string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            zone = line.StartsWith(' ') ? zone : words.FirstOrDefault();
            if (words.FirstOrDefault() == list && words.Skip(1).Any(isWanted))
            {
                return zone;
            }
        }

        return null;
    }
}
