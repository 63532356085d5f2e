using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.OverlayRules;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Linux.Inbound;

/// <summary>
/// The table inside each container that accepts only some clients. Docker adds interfaces without asking, so a veth
/// takes only replies until the host's end of it has the rules. A macvlan has no such end, and gets the rules here.
/// </summary>
/// <param name="open">Opens a namespace by its path; returns null if that is gone.</param>
internal sealed class InboundGates(NetworkNamespace host, Func<string, NetworkNamespace?> open)
{
    public const string Table = "inet meshnet_inbound_gate";

    private const string Passable = "passable";

    /// <summary>What each namespace's table was last given, by its path.</summary>
    private readonly Dictionary<string, (Gate Gate, ulong Inode)> _written = [];

    public static string Body(OutsideRules rules) => $$"""
        set {{Passable}} {
            type iface_index
        }
        chain replies {
            ct direction reply accept
            ct state related meta l4proto { icmp, ipv6-icmp } accept
            ip6 hoplimit 255 icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, nd-router-advert } accept
            drop
        }
        chain clients {
            {{string.Join('\n', rules.Rules.Select(rule => $"{OutsiderRules.Match(rule)} accept"))}}
            goto replies
        }
        chain prerouting {
            type filter hook prerouting priority mangle; policy accept;
            iif @{{Passable}} accept
            iifgroup {{OverlayNames.LinkGroup}} iifname != "{{OverlayNames.IngressEnd}}" accept
            meta iifkind "veth" goto replies
            meta iifkind "macvlan" goto clients
            meta iifkind "ipvlan" goto clients
        }

        """;

    /// <param name="hasRules">Whether a link of the host has its rules.</param>
    public void Ensure(InboundPlan plan, Func<ContainerLink, bool> hasRules, bool comparesAll, KernelResult result)
    {
        foreach (GuardedContainer container in plan.Containers.Where(one => one.IsGated && one.Sandbox.Path != ""))
        {
            SandboxLinks sandbox = container.Sandbox;
            bool isGuarded = sandbox.Links.All(hasRules);
            Gate wanted = new(container.Rules, isGuarded ? sandbox.Passable : []);
            bool compares = comparesAll && isGuarded;
            if (compares || _written.GetValueOrDefault(sandbox.Path).Gate != wanted)
            {
                result.Try(KernelObject.Entry, Table, () => Write(sandbox.Path, wanted, compares));
            }
        }

        // A container whose labels were not known has turned out to need no table, unless another path leads to it.
        string[] gone = [.. _written.Keys.Except(plan.Containers.Select(one => one.Sandbox.Path))];
        HashSet<ulong> needed = [.. _written.ExceptBy(gone, one => one.Key).Select(one => one.Value.Inode)];
        string[] needless =
            [.. gone.Where(path => _written[path] is { Gate.Rules: null } one && !needed.Contains(one.Inode))];
        Array.ForEach([.. gone.Except(needless)], path => _written.Remove(path));
        Remove(needless, result);
    }

    public void Remove(KernelResult result) => Remove([.. _written.Keys], result);

    /// <summary>Removes the tables that this or an earlier daemon has written.</summary>
    public void Remove(string[] paths, KernelResult result)
    {
        foreach (string path in paths)
        {
            result.Try(KernelObject.Entry, Table, () =>
            {
                using NetworkNamespace? sandbox = open(path);
                if (sandbox is not null && NftablesTable.Exists(Table, sandbox))
                {
                    NftablesTable.Delete(Table, sandbox);
                }

                _written.Remove(path);
            });
        }
    }

    /// <summary>Only a comparison closes an interface again: two readings of one namespace can differ in age.</summary>
    private void Write(string path, Gate wanted, bool compares)
    {
        using NetworkNamespace? sandbox = open(path);
        if (sandbox is null || sandbox.Inode == host.Inode)
        {
            return;
        }

        Dictionary<string, ImmutableSortedSet<string>> sets = new()
        {
            [Passable] = NftablesTable.Elements(wanted.Passable),
        };
        NftablesTable table = new(Table, [], Body(wanted.Rules ?? OutsideRules.Closed), sandbox);
        table.Ensure(sets, (_, _) => !compares);
        _written[path] = (wanted, sandbox.Inode);
    }

    /// <param name="Rules">Null while the container's labels are not known.</param>
    private sealed record Gate(OutsideRules? Rules, ValueArray<int> Passable);
}
