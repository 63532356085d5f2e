using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Egress;

namespace MeshNet.Actors.Egress;

/// <summary>Derives the <see cref="InboundPlan"/> from this host's containers and their published ports.</summary>
internal sealed class InboundPlanner
{
    private InspectedContainers _inspected = InspectedContainers.None;

    /// <returns>Whether the plan may have changed.</returns>
    public bool Follow(InspectedContainers inspected, LocalContainers? local)
    {
        InspectedContainers former = _inspected;
        _inspected = inspected;
        return local?.All.Any(one => one.MayGuardPorts && !ReferenceEquals(Find(former, one), Find(inspected, one)))
            ?? false;
    }

    /// <param name="inheritsHold">A previous daemon's hold may be for one of them.</param>
    public InboundPlan Plan(LocalContainers local, bool inheritsHold)
    {
        IEnumerable<GuardedContainer> guarded =
            from one in local.All
            where one is { MayGuardPorts: true, Links: not null }
            select new GuardedContainer([.. one.Endpoints], one.Links!, one.Labels?.Outside, PublishedBy(one))
            {
                IsGated = !one.HasExited && (one.IsSettling || one is { Labels: not null, IsStarting: false }),
            };
        bool holds = local.All.Any(one => one.MayGuardPorts && (one.IsStarting || inheritsHold));
        return new([.. guarded], holds);
    }

    private static EngineContainerDetails? Find(InspectedContainers inspected, LocalContainer container) =>
        inspected.Running.GetValueOrDefault(container.Id);

    private static PublishedPort? Parse(EnginePort port) =>
        PortRange.Parse(port.ContainerPort) is { } inside && ushort.TryParse(port.HostPort, out ushort number)
            ? new(inside.Protocol, AddressText.Address(port.HostAddress), number, inside.First)
            : null;

    /// <summary>Docker may choose other ports at each start, so a former inspection does not count.</summary>
    private ValueArray<PublishedPort>? PublishedBy(LocalContainer container)
    {
        if (Find(_inspected, container) is not { } details || container.IsStarting || container.IsSettling)
        {
            return null;
        }

        return [.. details.ListedPorts.Select(Parse).OfType<PublishedPort>()];
    }
}
