using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Egress;

namespace MeshNet.Actors.Egress;

/// <summary>Derives the <see cref="InboundPlan"/> from this host's containers and their published ports.</summary>
internal static class InboundPlanner
{
    /// <param name="inheritsHold">A previous daemon's hold may be for one of them.</param>
    public static InboundPlan Plan(LocalContainers local, bool inheritsHold)
    {
        IEnumerable<GuardedContainer> guarded =
            from one in local.All
            where one is { MayGuardPorts: true, Links: not null }
            select new GuardedContainer([.. one.Endpoints], one.Links!, one.Labels?.Outside, PublishedBy(one))
            {
                IsGated = one.NeedsGate,
            };
        bool holds = local.All.Any(one => one.MayGuardPorts && (one.IsJoining || inheritsHold));
        return new([.. guarded], holds);
    }

    private static PublishedPort? Parse(EnginePort port) =>
        PortRange.Parse(port.ContainerPort) is { } inside && ushort.TryParse(port.HostPort, out ushort number)
            ? new(inside.Protocol, AddressText.Address(port.HostAddress), number, inside.First)
            : null;

    private static ValueArray<PublishedPort>? PublishedBy(LocalContainer container) =>
        container.ListedPorts is { } ports ? [.. ports.Select(Parse).OfType<PublishedPort>()] : null;
}
