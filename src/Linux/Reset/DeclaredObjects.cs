using System.IO.Enumeration;
using MeshNet.Linux.Bpf;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Plans;

namespace MeshNet.Linux.Reset;

/// <summary>Finds the declared objects in a namespace that is not MeshNet's own, and removes them.</summary>
public sealed class DeclaredObjects
{
    private const string OtherVersion = "what another version of MeshNet has left";

    /// <summary>Links go first and tables last, so that no link is ever unfiltered. Sysctls stay.</summary>
    private static readonly DeclaredKind[] s_order =
    [
        DeclaredKind.Link, DeclaredKind.Routing, DeclaredKind.Ebpf, DeclaredKind.IptablesRule,
        DeclaredKind.IptablesChain, DeclaredKind.Ip6tablesChain, DeclaredKind.NftablesTable,
    ];

    private readonly RoutingNetlink _netlink;
    private readonly GatewayHost? _host;
    private readonly KernelResult _result = new();

    private DeclaredObjects(RoutingNetlink netlink, GatewayHost? host)
    {
        _netlink = netlink;
        _host = host;
    }

    /// <summary>The names that all versions keep to, so that a reset is complete after a downgrade too.</summary>
    public static ImmutableArray<KernelDeclaration> OfOtherVersions =>
    [
        new(KernelPlace.Host, DeclaredKind.Link, $"{OverlayNames.LinkPrefix}*", OtherVersion),
        new(KernelPlace.Host, DeclaredKind.NftablesTable, "* meshnet", OtherVersion),
        new(KernelPlace.Host, DeclaredKind.NftablesTable, "* meshnet_*", OtherVersion),
        new(KernelPlace.Host, DeclaredKind.NftablesTable, "* meshnet-*", OtherVersion),
    ];

    private GatewayHost Host => _host ?? throw new InvalidOperationException("only the host has iptables objects");

    /// <summary>A failure is reported in the result, and the remaining objects are still removed.</summary>
    public static KernelResult RemoveFromHost(GatewayHost host, IEnumerable<KernelDeclaration> objects) =>
        new DeclaredObjects(host.Netlink, host).Remove(KernelPlace.Host, objects);

    /// <inheritdoc cref="RemoveFromHost"/>
    public static KernelResult RemoveFromContainer(RoutingNetlink inside, IEnumerable<KernelDeclaration> objects) =>
        new DeclaredObjects(inside, host: null).Remove(KernelPlace.Container, objects);

    private static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    private KernelResult Remove(KernelPlace place, IEnumerable<KernelDeclaration> objects)
    {
        ILookup<DeclaredKind, KernelDeclaration> byKind =
            objects.Where(declared => declared.Place == place).ToLookup(declared => declared.Kind);
        foreach (KernelDeclaration declared in s_order.SelectMany(kind => byKind[kind]))
        {
            _result.Try(KernelObject.Entry, declared.Name, () => Remove(declared));
        }

        return _result;
    }

    private void Remove(KernelDeclaration declared)
    {
        if (declared.OnlyWithTable is { } table && !NftablesTable.Exists(table, _netlink.Namespace))
        {
            return;
        }

        switch (declared.Kind)
        {
            case DeclaredKind.Link:
                RemoveLinks(declared.Name);
                break;
            case DeclaredKind.Routing:
                declared.RemoveRouting?.Invoke(_netlink, _result);
                break;
            case DeclaredKind.Ebpf:
                _netlink.Namespace.Run(() => DetachPrograms(declared.Name));
                break;
            case DeclaredKind.IptablesRule:
                _result.Edited(IptablesBackends.RemoveRule(Host, declared.Name));
                break;
            case DeclaredKind.IptablesChain:
                _result.Edited(new ForwardRules(Host, declared.Name).Delete());
                break;
            case DeclaredKind.Ip6tablesChain when IptablesBackends.HasFilter(Host, AddressFamily.InterNetworkV6):
                _result.Edited(new ForwardRules(Host, declared.Name, AddressFamily.InterNetworkV6).Delete());
                break;
            case DeclaredKind.NftablesTable:
                RemoveTables(declared.Name);
                break;
        }
    }

    private void RemoveLinks(string pattern)
    {
        Link[] ours =
        [
            .. _netlink.Links.List().Where(link => link.Group == OverlayNames.LinkGroup && Matches(pattern, link.Name)),
        ];
        if (ours.Length > 0)
        {
            _netlink.Links.DeleteAll(ours.Select(link => link.Index));
            _result.Edits.AddRange(ours.Select(link => $"removed link {link.Name}"));
        }
    }

    private void DetachPrograms(string pattern)
    {
        foreach (Link link in _netlink.Links.List())
        {
            ILinkHook[] hooks = TcxHook.IsUsable(link.Index) ? [TcxHook.Ingress, TcxHook.Egress] : [_netlink.Clsact];
            bool wasAttached = false;
            foreach (ILinkHook hook in hooks)
            {
                wasAttached |= hook.Clear(link.Index, IsOurs);
            }

            _result.Edited(wasAttached ? $"removed the eBPF program {pattern} from {link.Name}" : null);
        }

        // Only its name shows who owns a program, so the part that varies must be an id or a number.
        bool IsOurs(BpfProgram program) =>
            Matches(pattern, program.Name) && program.Name[pattern.TrimEnd('*').Length..].All(char.IsAsciiHexDigit);
    }

    private void RemoveTables(string pattern)
    {
        foreach (string table in NftablesTable.Names(_netlink.Namespace).Where(name => Matches(pattern, name)))
        {
            if (_result.Try(KernelObject.Rules, table, () => NftablesTable.Delete(table, _netlink.Namespace)))
            {
                _result.Edited($"removed table {table}");
            }
        }
    }
}
