using MeshNet.Actors.Egress;
using MeshNet.Dns;
using MeshNet.Docker.Engine;
using MeshNet.Features.Docker;
using MeshNet.Features.Ports;
using MeshNet.Linux.Egress;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;

namespace MeshNet.Features.Egress;

internal sealed class EgressKernel(GatewayHost host, ClientCheck proxy) : IEgressKernel
{
    private readonly EgressHost _rules = new(host, TimeProvider.System, SandboxReader.Open);
    private readonly SavedRulesets _saved = new(SavedRulesets.Usual);

    public ImmutableArray<string> FindSavedRulesets() => _saved.FindWithLinks();

    public (ImmutableArray<int> Filtered, bool HoldsNewLinks) ReadState() => _rules.ReadState();

    public ImmutableArray<EgressCount> TakeCounts(ImmutableArray<int> links, ImmutableArray<IPAddress> watched) =>
        _rules.TakeCounts(links, watched);

    public void Learn(int link, DnsLookup lookup) => _rules.Learn(link, lookup);

    public bool IsAlias(int link, string name) => _rules.IsAlias(link, name);

    public IReadOnlyCollection<LearnedAddress> LearnedBy(int link) => _rules.LearnedBy(link);

    public KernelResult Reconcile(EgressPlan plan, bool comparesAll)
    {
        proxy.Follow(plan.Inbound);
        return _rules.Ensure(plan, comparesAll);
    }

    public KernelResult Remove()
    {
        proxy.Follow(InboundPlan.None);
        return _rules.Remove();
    }

    public EgressSite ReadSite()
    {
        IEnumerable<IPAddress> resolvers = HostNameServers.ForContainers(new())
            .Concat((DockerdConfiguration.Find()?.List("dns") ?? []).Select(AddressText.Address).OfType<IPAddress>())
            .Where(server => !IPAddress.IsLoopback(server) && !server.IsIPv6LinkLocal && !server.IsIPv4MappedToIPv6);
        return new(EgressLinks.LocalRanges(host.Netlink), [.. resolvers.Distinct()]);
    }
}
