using System.Buffers.Binary;
using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Plans;
using MeshNet.Protocol.Dns;

namespace MeshNet.Linux.Dns;

/// <summary>
/// DNAT rules that balance a sandbox's new connections to a virtual IP (VIP) across its containers
/// (docs/internals/design/dns.md), also those that it forwards. Established connections keep their backend, even while
/// the daemon is down.
/// </summary>
/// <param name="path">The sandbox's name in messages.</param>
public sealed class VirtualIpRules(NetworkNamespace sandbox, string path)
{
    /// <summary>The nftables table's name, the same in every sandbox.</summary>
    public const string Table = "meshnet-services";

    private const byte Tcp = 6;
    private const byte Udp = 17;

    private const string Balance = "balance";
    private const string TcpTimeouts = "netfilter/nf_conntrack_tcp_timeout_";

    /// <summary>The rules drop a datagram to this address, and the sender's error proves that they are in place.</summary>
    private static readonly IPEndPoint s_canary = new(ReservedRange.VirtualIpProbe, 9);

    private readonly WrittenTable _table = new($"ip {Table}", sandbox);

    /// <summary>The rules that were installed last; null if that failed. Empty at first, so that a sandbox without VIPs costs no nftables call.</summary>
    private volatile string? _installed = "";

    /// <summary>The sandbox is known to have no rules.</summary>
    public bool AreEmpty => _installed is "";

    /// <summary>Whether something in the container has removed the rules.</summary>
    public bool AreMissing() => _installed is { Length: > 0 } && SendCanary() == SocketError.Success;

    /// <summary>Also finds the loss of a single rule, which the canary passes by.</summary>
    public bool AreAltered() => _installed is { Length: > 0 } && _table.IsAltered();

    /// <summary>Looks for an earlier server's rules, which the next <see cref="Apply"/> then replaces.</summary>
    public bool FindInherited()
    {
        if (!AreEmpty || SendCanary() != SocketError.AccessDenied)
        {
            return false;
        }

        _installed = null;
        return true;
    }

    /// <summary>Removes the rules, also those of an earlier server.</summary>
    public void Remove()
    {
        if (!AreEmpty || FindInherited())
        {
            NftablesTable.Delete($"ip {Table}", sandbox);
        }
    }

    /// <summary>Installs the rules, unless they are in place.</summary>
    /// <returns>Has an edit only if they were removed by somebody else, and work again.</returns>
    public KernelResult Apply(ImmutableArray<VirtualIp> addresses)
    {
        KernelResult result = new();
        string wanted = addresses.IsEmpty ? "" : Rules(addresses);
        bool wereRemoved = AreMissing() || AreAltered();
        if (wanted == _installed && !wereRemoved)
        {
            return result;
        }

        _installed = null;
        if (!result.Try(KernelObject.Rules, Table, () => Install(wanted, addresses)))
        {
            return result;
        }

        _installed = wanted;
        return AreMissing() ? result.Failed(KernelObject.Rules, Table, "their rules have no effect: a firewall inside the container removes or bypasses them")
            : result.Edited(wereRemoved ? $"restored their rules in the sandbox {path}" : null);
    }

    /// <summary>The VIPs that the kernel has in a sandbox, whatever the daemon meant to install.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static ImmutableArray<VirtualIp> Read(NetworkNamespace sandbox) =>
    [
        .. from rule in NftablesRule.List($"ip {Table}", sandbox)
           where rule.Chain == Balance && !rule.MapValues.IsEmpty
           from address in Addresses(rule.Matches.SelectMany(match => match.Values)).Take(1)
           select new VirtualIp(address, [.. Addresses(rule.MapValues)]),
    ];

    private static IEnumerable<uint> Addresses(IEnumerable<byte[]> values) =>
        values.Where(value => value.Length == sizeof(uint)).Select(value => BinaryPrimitives.ReadUInt32BigEndian(value));

    /// <returns>AccessDenied if a rule dropped the datagram. Any other error says nothing about the rules.</returns>
    private SocketError SendCanary()
    {
        try
        {
            using Socket socket = sandbox.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
            socket.SendTo([0], s_canary);
            return SocketError.Success;
        }
        catch (Exception failure) when (failure is SocketException or IOException)
        {
            return (failure as SocketException)?.SocketErrorCode ?? SocketError.SocketError;
        }
    }

    private void Install(string rules, ImmutableArray<VirtualIp> addresses)
    {
        if (addresses.IsEmpty)
        {
            NftablesTable.Delete($"ip {Table}", sandbox);
            return;
        }

        // The table's timeout policy copies the namespace's other timeouts when it is written.
        KeepHalfClosedConnections();
        _table.Replace(rules);
        DeleteStaleFlows(sandbox, addresses);
    }

    /// <summary>
    /// Conntrack forgets a half-closed connection after 60 idle seconds, and a later answer is then no longer translated. A timeout policy in our table would be
    /// detached from its connections whenever the table is replaced, so the namespace's own timeout is raised.
    /// </summary>
    private void KeepHalfClosedConnections()
    {
        const string KernelDefault = "60";
        if (Sysctl.Read(sandbox, $"{TcpTimeouts}close_wait") is not (null or KernelDefault))
        {
            // It has been raised already, or the container has chosen its own value.
            return;
        }

        string established = Sysctl.Read(sandbox, $"{TcpTimeouts}established")
            ?? throw new IOException("the kernel has no conntrack timeouts for TCP");
        using RoutingNetlink netlink = RoutingNetlink.Open(sandbox);
        PlanDiffer.Apply(netlink, new(), new() { Sysctls = [($"{TcpTimeouts}close_wait", established)] });
    }

    /// <summary>
    /// Deletes conntrack entries of removed backends. A continuous UDP sender is one flow, and so are the repetitions
    /// of an unanswered SYN: both would stick to a stopped container.
    /// </summary>
    public static void DeleteStaleFlows(NetworkNamespace inside, ImmutableArray<VirtualIp> addresses)
    {
        Dictionary<IPAddress, HashSet<IPAddress>> containers = addresses.ToDictionary(
            address => Ipv4.ToAddress(address.Address), address => address.Containers.Select(Ipv4.ToAddress).ToHashSet());
        using ConntrackOperations connections = ConntrackOperations.Open(inside);
        connections.Delete(
            from entry in connections.List((protocol, _) => protocol is Udp or Tcp)
            where entry.Protocol == Udp || !entry.IsAnswered
            where containers.GetValueOrDefault(entry.Destination)?.Contains(entry.Responder) == false
            select entry);
    }

    public static string Rules(ImmutableArray<VirtualIp> addresses) =>
        $$"""
        table ip {{Table}} {
        {{Retries(addresses)}}
            chain {{Balance}} {
                ip daddr {{s_canary.Address}} udp dport {{s_canary.Port}} drop
        {{string.Join('\n', addresses.Select(Rule))}}
            }
            chain connections {
                type nat hook output priority {{HookPriority.VirtualIp}}; policy accept;
                jump {{Balance}}
            }
            chain forwarded {
                type nat hook prerouting priority {{HookPriority.VirtualIp}}; policy accept;
                jump {{Balance}}
            }
        }

        """;

    /// <inheritdoc cref="ConnectionRetry.Body"/>
    public static string Retries(ImmutableArray<VirtualIp> addresses)
    {
        VirtualIp[] shared = [.. addresses.Where(one => one.MayRetry)];
        string listed = string.Join(", ", shared.Select(one => Ipv4.ToText(one.Address)));
        string servers = string.Join(", ", shared.SelectMany(one => one.Containers).Distinct().Select(Ipv4.ToText));
        return shared.Length == 0
            ? ""
            : ConnectionRetry.Body($"ct original ip daddr {{ {listed} }}", $"ip saddr {{ {servers} }}");
    }

    public static string Rule(VirtualIp address)
    {
        string containers = string.Join(", ", address.Containers.Select((container, index) => $"{index} : {Ipv4.ToText(container)}"));
        return $"        ip daddr {Ipv4.ToText(address.Address)} dnat to numgen random mod {address.Containers.Length} map {{ {containers} }}";
    }
}
