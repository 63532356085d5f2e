using MeshNet.Actors.Expose;
using MeshNet.Dns;
using MeshNet.Linux.Dns;
using MeshNet.Linux.Expose;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Expose;

namespace MeshNet.Features.Expose;

/// <summary>Programs the host's side of exposed networks. Disposing of it stops the DNS server and leaves the rest working (I3).</summary>
public sealed class ExposeKernel(OverlayHost host, NameServers servers, ushort vxlanPort, int dnsPort) : IExposeKernel, IDisposable
{
    private NameTable _table = NameTable.Empty;
    private HostDnsServer? _server;

    public IPEndPoint DnsServer { get; } = new(IPAddress.Loopback, dnsPort);

    public bool UsesResolved { get; private set; }

    public int? FindLink(string name) => host.Netlink.Links.Find(name)?.Index;

    public void Publish(NameTable table)
    {
        _table = table;
        _server?.Publish(table);
    }

    /// <summary>No link is up without the firewall rules, which keep the host from routing into its network.</summary>
    public KernelResult Reconcile(ExposePlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        KernelResult result = new();
        bool isGuarded = result.TryEdit(KernelObject.Rules, ExposeRules.Table, () => Table(ExposeRules.Table, ExposeRules.Body(plan.Exposures, vxlanPort)).Ensure());
        result.Try(KernelObject.Link, OverlayLinks.HostPrefix, () => EnsureLinks(isGuarded ? plan.Exposures : [], result));
        result.Add(Balance(plan.VirtualIps));
        EnsureServer(result);
        EnsureResolved(plan.Exposures.Items.FirstOrDefault()?.LinkName, result);
        return result;
    }

    public KernelResult Balance(ImmutableArray<VirtualIp> addresses)
    {
        KernelResult result = new();
        NftablesTable table = Table(ExposeRules.VirtualIpTable, ExposeRules.VirtualIpBody(addresses));
        result.TryEdit(KernelObject.Rules, table.Name, () => addresses.IsEmpty ? table.Delete() : table.Ensure());
        if (result.Count > 0 && !addresses.IsEmpty)
        {
            result.Try(KernelObject.Rules, "conntrack", () =>
                VirtualIpRules.DeleteStaleFlows(host.Namespace, addresses));
        }

        return result;
    }

    public KernelResult Remove()
    {
        Dispose();
        (_table, UsesResolved) = (NameTable.Empty, false);
        KernelResult result = Balance([]);
        if (result.Try(KernelObject.Link, OverlayLinks.HostPrefix, () => EnsureLinks([], result)))
        {
            result.TryEdit(KernelObject.Rules, ExposeRules.Table, Table(ExposeRules.Table, "").Delete);
        }

        return result;
    }

    public void Dispose() => Interlocked.Exchange(ref _server, null)?.Dispose();

    private NftablesTable Table(string name, string body) => new(name, [], body, host.Namespace);

    /// <summary>Other links are only set down: the driver deletes them, and may have made one for a view that is newer than this plan.</summary>
    private void EnsureLinks(ImmutableArray<Exposure> exposures, KernelResult result)
    {
        foreach (Link link in host.Netlink.Links.List().Where(link => OverlayNames.IsOurs(link, OverlayLinks.HostPrefix)))
        {
            try
            {
                if (exposures.FirstOrDefault(exposure => exposure.LinkIndex == link.Index) is { } wanted)
                {
                    ExposedLink.Ensure(host, link, wanted.Addresses, wanted.Subnets, result);
                }
                else if (link.IsUp)
                {
                    host.Netlink.Links.Set(link.Index, new LinkChange { Up = false });
                    result.Edited($"set {link.Name} down");
                }
            }
            catch (IOException failure)
            {
                // The driver may have deleted it since the listing.
                if (FindLink(link.Name) == link.Index)
                {
                    result.Failed(KernelObject.Link, link.Name, failure.Message);
                }
            }
        }
    }

    private void EnsureServer(KernelResult result)
    {
        try
        {
            if (_server?.Error is { } error)
            {
                Dispose();
                throw new IOException(error);
            }

            _server ??= servers.StartForHost(DnsServer, _table);
        }
        catch (IOException failure)
        {
            result.Failed(KernelObject.Port, ExposeProblems.DnsFailed.Raise("", failure.Message));
        }
    }

    /// <summary>One link is enough for all networks. Registering with a resolver that has only just started is no repair.</summary>
    private void EnsureResolved(string? link, KernelResult result)
    {
        bool wasRegistered = UsesResolved;
        UsesResolved = false;
        try
        {
            if (link is not null && _server is not null && SystemdResolved.IsRunning())
            {
                result.Edited(SystemdResolved.Ensure(link, DnsServer) && wasRegistered ? $"registered {NameTable.Domain} with systemd-resolved" : null);
                UsesResolved = true;
            }
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            result.Failed(KernelObject.Setting, ExposeProblems.ResolvedFailed.Raise("", failure.Message));
        }
    }
}
