using MeshNet.Linux.Containers;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.FirewallProbes;

/// <summary>
/// Tests egress with a real packet. It is sent from a container's namespace to a documentation address, passes the host's routing, filters and NAT, and is
/// counted and dropped just before it would leave.
/// </summary>
public sealed class EgressProbe(GatewayHost host)
{
    public const string Table = "ip meshnet_probe";

    public const int DiscardPort = 9;

    /// <summary>If the table is flushed at the wrong moment, the packet still ends at the first router.</summary>
    public const short TimeToLive = 2;

    private const int Tries = 3;
    private const int ContainersMax = 8;

    /// <summary>The packet may have to wait for ARP.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(50);

    /// <summary>Each bridge has its own destination and counters. Concurrent probes of one bridge may share them, since they have the same outcome.</summary>
    private static readonly (string Bridge, IPAddress To)[] Paths =
        [(EngineGateway.NetworkName, IPAddress.Parse("203.0.113.253")), (GatewayLinks.Bridge, IPAddress.Parse("203.0.113.254"))];

    private readonly NftablesTable _table = new(Table, Counters, Body, host.Namespace);

    public static ImmutableArray<string> Counters => [.. Paths.SelectMany(path => new[] { $"{path.Bridge}_in", $"{path.Bridge}_out", $"{path.Bridge}_nat" })];

    public static IEnumerable<string> Bridges => Paths.Select(path => path.Bridge);

    public static string Body => $$"""
        chain arriving {
        {{Rules(bridge => $"iifname \"{bridge}\" counter name {bridge}_in")}}
        }
        chain leaving {
        {{Rules(bridge => $"ct status snat counter name {bridge}_nat")}}
        {{Rules(bridge => $"counter name {bridge}_out drop")}}
        }
        # Every packet of the host passes these.
        chain prerouting {
            type filter hook prerouting priority {{HookPriority.ProbeFirst}}; policy accept;
            th dport {{DiscardPort}} goto arriving
        }
        chain postrouting {
            type filter hook postrouting priority {{HookPriority.ProbeLast}}; policy accept;
            th dport {{DiscardPort}} goto leaving
        }
        {{IngressProbe.Body}}
        """;

    /// <summary>Whether the host's link of this index has an egress list, which drops every probe.</summary>
    public Predicate<int> HasList { get; init; } = _ => false;

    /// <summary>The interface by which containers reach the outside; empty if the host has no such route.</summary>
    public string Uplink() => RouteView.InterfaceTo(host.Netlink, Paths[0].To);

    /// <param name="senders">The files of namespaces on the bridge. The first whose packet reaches the host decides.</param>
    public EgressOutcome Run(string bridge, IEnumerable<string> senders)
    {
        if (host.Netlink.Links.Find(bridge) is not { } link || Uplink().Length == 0)
        {
            return EgressOutcome.Untested;
        }

        foreach (string sender in senders.Take(ContainersMax))
        {
            IPAddress to = Paths.Single(path => path.Bridge == bridge).To;
            if (Inside(sender, link, to, (container, _) => Send(container, bridge, to)) is var outcome and not EgressOutcome.Untested)
            {
                return outcome;
            }
        }

        return EgressOutcome.Untested;
    }

    /// <summary>The ingress ports that containers on a bridge cannot reach.</summary>
    /// <param name="senders">As for <see cref="Run"/>.</param>
    public ImmutableArray<InboundTraffic> FindBlocked(string bridge, IEnumerable<string> senders, ImmutableArray<InboundTraffic> ports)
    {
        if (ports.IsEmpty || host.Netlink.Links.Find(bridge) is not { } link)
        {
            return [];
        }

        foreach (string sender in senders.Take(ContainersMax))
        {
            _table.Ensure();
            ImmutableArray<InboundTraffic>? blocked = Inside(
                sender, link, Paths[0].To, (container, gateway) => IngressProbe.Run(_table, container, gateway, [.. ports.Select(port => port with { Link = bridge })]));
            if (blocked is not null)
            {
                return blocked.Value;
            }
        }

        return [];
    }

    public void Remove() => _table.Delete();

    private static string Rules(Func<string, string> action) =>
        string.Join('\n', Paths.Select(path => $"    ip daddr {path.To} udp dport {DiscardPort} {action(path.Bridge)}"));

    /// <summary>Runs a step with a container's namespace and its gateway on the bridge.</summary>
    /// <returns>The default if the container has ended, has a list, or routes elsewhere, as into its VPN.</returns>
    private T? Inside<T>(string sender, Link bridge, IPAddress to, Func<NetworkNamespace, IPAddress, T> step)
    {
        try
        {
            using ContainerSide container = ContainerSide.Open(sender);
            if (container.Netlink.Routes.Lookup(to) is not { Gateway: { } gateway, LinkIndex: int link }
                || (container.Netlink.Links.Find(link)?.PeerIndex is { } port && HasList(port)))
            {
                return default;
            }

            bool isOnBridge = host.Netlink.Addresses.ListOf(bridge.Index).Any(own => own.Address.Equals(gateway));
            return isOnBridge ? step(container.Namespace, gateway) : default;
        }
        catch (Exception gone) when (gone is (IOException or SocketException) and not NftablesException)
        {
            return default;
        }
    }

    private EgressOutcome Send(NetworkNamespace container, string bridge, IPAddress to)
    {
        using Socket socket = container.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        socket.Ttl = TimeToLive;
        socket.Connect(to, DiscardPort);
        _table.Ensure();
        TableContents? before = _table.Read();
        TableContents? after = before;
        for (int attempt = 0; attempt < Tries && after is not null; attempt++)
        {
            // A send fails if the container's own firewall drops the packet, or the last one was rejected. The counters tell which.
            socket.Send(ReadOnlySpan<byte>.Empty, SocketFlags.None, out _);
            after = _table.Read();
            if (HasCounted("out"))
            {
                return HasCounted("nat") ? EgressOutcome.Passed : EgressOutcome.NotMasqueraded;
            }

            socket.Poll(Timeout, SelectMode.SelectRead);
        }

        return HasCounted("in") ? EgressOutcome.Dropped : EgressOutcome.Untested;

        bool HasCounted(string stage) => after?.PacketsOf($"{bridge}_{stage}") > before?.PacketsOf($"{bridge}_{stage}");
    }
}

/// <summary>What became of a probe packet from a container to the outside.</summary>
public enum EgressOutcome
{
    /// <summary>No container could send one, or the host has no route to the outside.</summary>
    Untested,
    Passed,
    NotMasqueraded,
    Dropped,

    /// <summary>Dropped by a rule in DOCKER-USER, which is the operator's.</summary>
    Restricted,
}
