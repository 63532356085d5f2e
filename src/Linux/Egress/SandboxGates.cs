using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Egress;

/// <summary>
/// The table inside each container with a list. Docker adds interfaces without asking, so each carries only replies
/// until the host's end of it has the list. One without such an end, like a macvlan, stays that way.
/// </summary>
/// <param name="open">Opens a namespace by its path; returns null if that is gone.</param>
internal sealed class SandboxGates(NetworkNamespace host, Func<string, NetworkNamespace?> open)
{
    public const string Table = "inet meshnet_egress_gate";

    /// <summary>The kinds of Docker's interfaces. A container's own tunnel sends through one of those.</summary>
    public static readonly ImmutableArray<string> Kinds = ["veth", "macvlan", "ipvlan"];

    private const string Passable = "passable";

    /// <summary>What each namespace's table was last given, by its path; null if it has none.</summary>
    private readonly Dictionary<string, ValueArray<int>?> _written = [];

    public static string Body => $$"""
        set {{Passable}} {
            type iface_index
        }
        chain replies {
            ct direction reply accept
            icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, nd-router-solicit, mld2-listener-report } accept
            drop
        }
        chain postrouting {
            type filter hook postrouting priority filter; policy accept;
            oifgroup {{OverlayNames.LinkGroup}} accept
            oif @{{Passable}} accept
            {{string.Concat(Kinds.Select(kind => $"meta oifkind \"{kind}\" goto replies\n"))}}
        }

        """;

    /// <param name="hasRules">Whether a link of the host has its list.</param>
    public void Ensure(EgressPlan plan, Func<ContainerLink, bool> hasRules, bool comparesAll, KernelResult result)
    {
        foreach (SandboxLinks sandbox in plan.Gated)
        {
            bool isFiltered = sandbox.Links.All(hasRules);
            if (!_written.ContainsKey(sandbox.Path) && sandbox.Links.Any(link => link.HasNeighbours))
            {
                result.Try(KernelObject.Entry, "UDP flows", () => EndUnfilteredFlows(sandbox.Path));
            }

            Write(sandbox.Path, isFiltered ? sandbox.Passable : [], comparesAll && isFiltered, result);
        }

        foreach (string path in plan.Ungated)
        {
            Write(path, passable: null, compares: false, result);
        }

        string[] unmentioned = [.. _written.Keys.Except(plan.Ungated).Except(plan.Gated.Select(one => one.Path))];
        Array.ForEach(unmentioned, path => _written.Remove(path));
    }

    public void Remove(KernelResult result)
    {
        Array.ForEach([.. _written.Keys], path => Write(path, passable: null, compares: false, result));
        _written.Clear();
    }

    /// <summary>
    /// A container without the table has run without its list, as after a start while the daemon was down. In a UDP
    /// flow that it began then, its replies from a published port would be refused as its own traffic.
    /// </summary>
    private void EndUnfilteredFlows(string path)
    {
        using NetworkNamespace? sandbox = open(path);
        if (sandbox is null || NftablesTable.Exists(Table, sandbox))
        {
            return;
        }

        using RoutingNetlink inside = RoutingNetlink.Open(sandbox);
        using ConntrackOperations conntrack = ConntrackOperations.Open(host);
        HashSet<IPAddress> own = [.. inside.Addresses.List().Select(one => one.Address)];
        own.RemoveWhere(IPAddress.IsLoopback);
        IEnumerable<ConntrackEntry> flows =
            conntrack.List((protocol, _) => protocol == (byte)ProtocolType.Udp, AddressFamily.Unspecified);
        conntrack.Delete(flows.Where(flow => own.Contains(flow.Source)));
    }

    /// <summary>Only a comparison closes an interface again: two readings of one namespace can differ in age.</summary>
    private void Write(string path, ValueArray<int>? passable, bool compares, KernelResult result)
    {
        if (!compares && _written.TryGetValue(path, out ValueArray<int>? former) && former == passable)
        {
            return;
        }

        result.Try(KernelObject.Entry, Table, () =>
        {
            using NetworkNamespace? sandbox = open(path);
            if (sandbox is null || sandbox.Inode == host.Inode)
            {
                return;
            }

            NftablesTable table = new(Table, [], Body, sandbox);
            Dictionary<string, ImmutableSortedSet<string>> sets = new()
            {
                [Passable] = NftablesTable.Elements(passable ?? []),
            };
            _ = passable is null ? table.Delete() : table.Ensure(sets, (_, _) => !compares);
            _written[path] = passable;
        });
    }
}
