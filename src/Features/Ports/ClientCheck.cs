using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Features.Ports;

/// <summary>
/// Checks a client against its targets' allow rules, before the proxy hides its address. The container's host refuses
/// a proxied connection that does not show this check.
/// </summary>
public sealed class ClientCheck
{
    /// <summary>The rules of this host's containers that have some, by their addresses.</summary>
    private volatile Dictionary<IPAddress, OutsideRules> _local = [];

    public void Follow(InboundPlan plan)
    {
        IEnumerable<KeyValuePair<IPAddress, OutsideRules>> all =
            from link in plan.Links
            orderby link.Link.Index descending
            from address in link.Addresses.Items
            select KeyValuePair.Create(address, link.Rules ?? OutsideRules.Closed);

        // Of two links with one address, the older has ended.
        _local = all.DistinctBy(one => one.Key).ToDictionary();
    }

    /// <summary>Sets <see cref="IngressTarget.AdmitsClient"/>. The host's own programs are no outsiders.</summary>
    /// <param name="called">The address of this host to which the client has connected.</param>
    internal IngressTarget Mark(IngressTarget target, IngressRoute route, IPAddress client, IPAddress called)
    {
        GuardedPort[] guards = [.. GuardsOf(target, route)];
        bool isHost = IPAddress.IsLoopback(Plain(client)) || Plain(client).Equals(Plain(called));
        bool isListed = guards.All(
            one => new OutsideRules(one.Rules).Find(client, route.Protocol, one.ContainerPort) is not null);
        return target with { AdmitsClient = guards.Length > 0 && (isHost || isListed) };
    }

    private static IPAddress Plain(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    /// <summary>Another host chooses among its containers itself, so all of them must admit the client.</summary>
    private IEnumerable<GuardedPort> GuardsOf(IngressTarget target, IngressRoute route)
    {
        if (target.IsHere)
        {
            return _local.GetValueOrDefault(target.Address) is { } rules ? [new(rules.Rules, target.Port)] : [];
        }

        int offset = target.Port - route.Port;
        return route.Guarded.Select(one => one with { ContainerPort = (ushort)(one.ContainerPort + offset) });
    }
}
