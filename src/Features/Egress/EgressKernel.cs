using MeshNet.Actors.Egress;
using MeshNet.Dns;
using MeshNet.Docker.Engine;
using MeshNet.Linux.Egress;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Interop;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Egress;

namespace MeshNet.Features.Egress;

internal sealed class EgressKernel(GatewayHost host) : IEgressKernel
{
    /// <summary>Docker reads the second file if the first names only systemd-resolved's stub.</summary>
    private static readonly string[] s_resolverFiles = ["/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"];

    private readonly EgressHost _rules = new(host);

    public (ImmutableArray<int> Filtered, bool HoldsNewLinks) ReadState() => _rules.ReadState();

    public ImmutableArray<EgressRefusal> ReadRefusals(IEnumerable<ContainerLink> links) => _rules.ReadRefusals(links);

    public KernelResult Reconcile(EgressPlan plan) => _rules.Ensure(plan);

    public KernelResult Remove() => _rules.Remove();

    public EgressSite ReadSite()
    {
        IEnumerable<IPAddress> resolvers = s_resolverFiles
            .SelectMany(file => new HostNameServers(new() { HostResolverFile = file }).Current())
            .Select(server => server.Address)
            .Concat((DockerdConfiguration.Find()?.List("dns") ?? []).Select(AddressText.Address).OfType<IPAddress>())
            .Where(server => !IPAddress.IsLoopback(server) && !server.IsIPv6LinkLocal && !server.IsIPv4MappedToIPv6);
        return new(EgressLinks.LocalRanges(host.Netlink), [.. resolvers.Distinct()]);
    }

    public SandboxLinks? FindLinks(string sandboxPath)
    {
        using NetworkNamespace? sandbox = TryOpen(sandboxPath)
            ?? EngineMounts.OfThisHost.Translate(sandboxPath).Select(TryOpen).FirstOrDefault(one => one is not null);
        return sandbox is null || sandbox.Inode == host.Namespace.Inode
            ? null
            : EgressLinks.Read(host.Netlink, sandbox);
    }

    private static NetworkNamespace? TryOpen(string path)
    {
        try
        {
            return File.Exists(path) ? NetworkNamespace.Open(path) : null;
        }
        catch (SystemCallException)
        {
            // Docker has not mounted the namespace yet, or the process has ended. If that lasts, a problem says so.
            return null;
        }
    }
}
