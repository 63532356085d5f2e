using MeshNet.Actors.Docker.Local;
using MeshNet.Docker.Engine;
using MeshNet.Linux.Egress;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Host;
using MeshNet.Linux.Interop;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.RtNetlink;
using MeshNet.Protocol.Egress;

namespace MeshNet.Features.Docker;

internal sealed class SandboxReader(GatewayHost host, EngineDirectories directories) : ISandboxReader
{
    public SandboxLinks? FindLinks(string sandboxPath, ImmutableArray<EndpointId> endpoints)
    {
        using NetworkNamespace? sandbox = Open(sandboxPath);
        NetworkNamespace? own = sandbox?.Inode == host.Namespace.Inode ? null : sandbox;
        SandboxLinks? links = WithNatLinks(own, NatLink.Of(host, endpoints));
        return own is null ? links : links! with { Path = sandboxPath };
    }

    public string FindEngineRoot() => directories.Root;

    public IEnumerable<int> ListLinks() => EgressLinks.List(host.Netlink);

    public string? FindContainerId(string sandboxPath) =>
        NetworkStoreFile.Read(FindEngineRoot()).FindContainerId(sandboxPath);

    public IDisposable WatchLinks(Action changed)
    {
        NetworkMonitor monitor = NetworkMonitor.Open(host.Namespace);
        ListenAsync(monitor, changed).ObserveLoop("the monitor of containers' links");
        return monitor;
    }

    /// <summary>Such links exist before the namespace does. The one with the default route comes first.</summary>
    private SandboxLinks? WithNatLinks(NetworkNamespace? sandbox, ImmutableArray<NatLink> translated)
    {
        SandboxLinks? links = sandbox is null ? null : EgressLinks.Read(host.Netlink, sandbox);
        if (translated.IsEmpty)
        {
            return links;
        }

        using RoutingNetlink? inside = sandbox is null || translated.Length == 1 ? null : RoutingNetlink.Open(sandbox);
        IPAddress?[] gateways = [.. (inside?.Routes.List() ?? []).Select(route => route.Gateway)];
        IEnumerable<ContainerLink> ports = translated.OrderByDescending(one => gateways.Contains(one.Inside.Gateway))
            .Select(one => new ContainerLink(one.Port.Index, one.Port.Name, IsIngress: false));
        links ??= new([], [], HasForeignGateway: false);
        return links with
        {
            Links = [.. ports.Distinct(), .. links.Links],
            GatewayAddresses = [.. translated.Select(one => one.Outside), .. links.GatewayAddresses],
            Addresses = [.. translated.Select(one => new LinkAddress(one.Port.Index, one.Outside)), .. links.Addresses],
        };
    }

    private static async Task ListenAsync(NetworkMonitor monitor, Action changed)
    {
        try
        {
            await foreach (NetworkEvent _ in monitor.Events.ReadAllAsync())
            {
                changed();
            }
        }
        catch (IOException)
        {
            // The socket failed; the rechecks find any further changes.
            changed();
        }
    }

    public static NetworkNamespace? Open(string path) =>
        TryOpen(path) ?? EngineMounts.OfThisHost.Translate(path).Select(TryOpen).FirstOrDefault(one => one is not null);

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
