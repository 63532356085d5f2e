using MeshNet.Actors.Ingress;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Ingress;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ingress;

/// <summary>Holds this host's ingress ports with the proxy's listeners, and finds those that others have.</summary>
/// <param name="addresses">The addresses at which the ports open; none for all.</param>
internal sealed class ReservedPorts(GatewayHost host, ImmutableArray<IPAddress> addresses) : IDisposable
{
    private const string InUse = "is in use by another program: see 'ss -lntup'";

    private readonly LeaseDirectory _leases = new(host.Directory);
    private readonly Dictionary<PortRange, Dictionary<ushort, List<ProxyListener>>> _held = [];

    public ImmutableArray<int> OwnUdpPorts { get; set; } = [];

    /// <summary>Binds the ports that are free, and releases those that no service uses any more.</summary>
    /// <returns>All routes, because other hosts forward to this one whether or not a port is open here.</returns>
    public ImmutableArray<IngressRoute> Follow(ImmutableArray<IngressRoute> routes, KernelResult result)
    {
        KeepOnly(routes.Where(route => route.Exclusion is null).Select(route => route.Ports));
        Lazy<GatewayLease[]> leases = new(() => [.. _leases.Read().Leases]);
        return [.. routes.Select(route => route.Exclusion is null ? Hold(route, leases, result) : route)];
    }

    public void Dispose() => KeepOnly([]);

    private void KeepOnly(IEnumerable<PortRange> wanted)
    {
        foreach (PortRange gone in _held.Keys.Except(wanted).ToArray())
        {
            foreach (ProxyListener listener in _held[gone].Values.SelectMany(ofPort => ofPort))
            {
                listener.Dispose();
            }

            _held.Remove(gone);
        }
    }

    private IngressRoute Hold(IngressRoute route, Lazy<GatewayLease[]> leases, KernelResult result)
    {
        _held.TryAdd(route.Ports, []);
        Dictionary<ushort, List<ProxyListener>> held = _held[route.Ports];
        bool isLarge = RangeRules.IsLarge(route);
        SortedSet<ushort> taken = isLarge ? [.. FindUsed(route.Ports, leases.Value).Except(held.Keys)] : [];
        if (route is { Protocol: "udp", Further: > 0 })
        {
            taken.UnionWith(OwnUdpPorts.Select(port => (ushort)port).Where(port => route.Ports.Contains("udp", port)));
        }

        string error = InUse;
        foreach (ushort port in route.Ports.Each().Except([.. taken, .. held.Keys]).Take(RangeRules.ReservedMax))
        {
            bool isNeeded = !isLarge || held.Count == 0;
            if (isNeeded && Bind(route, port, leases.Value) is { } refusal)
            {
                error = refusal;
                taken.Add(port);
            }
        }

        string place = route.Ports.ToString();
        if (held.Count == 0)
        {
            result.Failed(KernelObject.Port, place, error);
            return route with { Exclusion = "it is in use" };
        }

        if (taken.Count > 0)
        {
            string ports = Printable.List([.. taken.Select(port => $"{port}")]);
            result.Faults.Add(new(KernelObject.Port, place, $"is open except for {ports}, which this host already uses")
            {
                Problem = IngressProblems.RangeIncomplete.Raise(place, (place, ports)),
            });
        }

        foreach (ProxyListener listener in held.Values.SelectMany(ofPort => ofPort))
        {
            listener.Route = route;
        }

        return route with { Taken = [.. taken], ProxyPort = held.Keys.Min() };
    }

    private IEnumerable<ushort> FindUsed(PortRange range, GatewayLease[] leases)
    {
        IEnumerable<ushort> published = leases.SelectMany(lease => lease.Ports)
            .Where(port => port.Protocol == range.Protocol)
            .Select(port => port.HostPort);
        return ListeningSockets.Of(host.Namespace, range.Protocol)
            .Where(one => addresses.IsEmpty || ListeningSockets.IsWildcard(one) || addresses.Contains(one.Address))
            .Select(socket => (ushort)socket.Port)
            .Concat(published)
            .Where(port => range.Contains(range.Protocol, port));
    }

    /// <returns>Null if the port is now bound; otherwise the rest of a sentence that starts with the port.</returns>
    private string? Bind(IngressRoute route, ushort port, GatewayLease[] leases)
    {
        GatewayLease? rival = leases.FirstOrDefault(
            lease => lease.Ports.Any(published => published.Protocol == route.Protocol && published.HostPort == port));
        if (rival is not null)
        {
            string container = EndpointRecord.ShortId(rival.ContainerId);
            return $"is published by container {container}: publish that one on another port";
        }

        List<ProxyListener> listeners = [];
        try
        {
            foreach (IPAddress? address in addresses.DefaultIfEmpty())
            {
                listeners.Add(ProxyListener.Open(host.Namespace, route, port, address));
            }

            _held[route.Ports].Add(port, listeners);
            listeners = [];
            return null;
        }
        catch (SocketException missing) when (missing.SocketErrorCode == SocketError.AddressNotAvailable)
        {
            return $"cannot open at {addresses[listeners.Count]}, "
                + "which is in meshnet.ingress.addresses but not an address of this host";
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return InUse;
        }
        catch (Exception refused) when (refused is SocketException or IOException)
        {
            return $"is not available: {refused.Message}";
        }
        finally
        {
            listeners.ForEach(listener => listener.Dispose());
        }
    }
}
