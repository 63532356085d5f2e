using MeshNet.Linux.Names;
using MeshNet.Linux.Neighbours;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;
using MeshNet.Linux.Transit;
using MeshNet.Protocol.Ingress;
using Tmds.Linux;

namespace MeshNet.Linux.Ingress;

/// <summary>
/// Routes each container's alias straight to its veth. The route ends with the veth, so the next container that gets
/// the same address gets none of the connections.
/// </summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
public sealed class AliasRoutes(RoutingNetlink host)
{
    private const int Loopback = 1;

    /// <summary>Lets the host send from the addresses of the proxy and of the prober.</summary>
    private static readonly Route s_sources = TransitRoutes.To(TransitAddresses.V4.Prober, Loopback) with
    {
        Destination = new(TransitAddresses.V4.Prober, 31),
        IsLocal = true,
    };

    /// <summary>Listing routes is slow on a host with many, so it happens only when these have changed.</summary>
    private HashSet<IPAddress>? _kept;

    public void EnsureSources() => host.Routes.AddIfMissing(s_sources);

    public void Ensure(IngressVeth veth)
    {
        try
        {
            IngressLinks.SetNeighbour(host, veth.Index, veth.Address, veth.Mac);
            PlanDiffer.Apply(host, new(), new() { Routes = [TransitRoutes.To(veth.Alias, veth.Index)] });
        }
        catch (NetlinkException) when (host.Links.Find(veth.Index) is not { IsUp: true })
        {
            // The container has ended, or left that network.
        }
    }

    /// <summary>Removes the routes and neighbour entries of all other veths. Ingress links are removed whole.</summary>
    public void KeepOnly(IEnumerable<IngressVeth> veths)
    {
        HashSet<IPAddress> aliases = [.. veths.Select(veth => veth.Alias)];
        if (_kept?.IsSubsetOf(aliases) != true)
        {
            foreach (Route stale in host.Routes.ListWhere(IsAlias).ExceptBy(aliases, AddressOf))
            {
                Remove(stale);
            }
        }

        _kept = aliases;
    }

    public void RemoveAll()
    {
        KeepOnly([]);
        Delete(s_sources);
    }

    private static IPAddress AddressOf(Route route) => route.Destination.BaseAddress;

    private static bool IsAlias(Route route) => route is { IsOurs: true, IsLocal: false, LinkIndex: > Loopback }
        && TransitAddresses.For(AddressOf(route)).Containers.Contains(AddressOf(route));

    private void Remove(Route route)
    {
        int index = route.LinkIndex!.Value;
        if (host.Links.Find(index) is not { } link || OverlayNames.IsOurs(link, OverlayNames.IngressPrefix))
        {
            return;
        }

        // An entry that cannot be deleted has gone with its link.
        _ = host.Neighbours.Apply(index, host.Neighbours.List(index)
            .Where(entry => entry.IsPermanent && entry.Address.AddressFamily == AddressOf(route).AddressFamily)
            .Select(entry => new NeighbourEdit(EditKind.Delete, entry.Address, MacAddress.Zero)));
        Delete(route);
    }

    private void Delete(Route route)
    {
        try
        {
            host.Routes.Delete(route);
        }
        catch (NetlinkException refusal) when (refusal.Errno == LibC.ESRCH)
        {
            // There is no such route.
        }
    }
}
