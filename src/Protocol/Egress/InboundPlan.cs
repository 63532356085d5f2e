using MeshNet.Protocol.Policy;

namespace MeshNet.Protocol.Egress;

/// <summary>The desired kernel state for this host's containers whose <c>meshnet.allow</c> has an address.</summary>
/// <param name="HoldsNewLinks">Such a container is starting, and its link is not known yet.</param>
public sealed record InboundPlan(ValueArray<GuardedContainer> Containers, bool HoldsNewLinks)
{
    public static readonly InboundPlan None = new([], HoldsNewLinks: false);

    public IEnumerable<GuardedLink> Links => Containers.SelectMany(one => one.Links).DistinctBy(one => one.Link.Index);
}

/// <param name="Rules">Null while its labels are not known.</param>
/// <param name="Published">The ports that Docker itself publishes for it; null while they are not known.</param>
public sealed record GuardedContainer(
    ValueArray<EndpointId> Endpoints, SandboxLinks Sandbox, OutsideRules? Rules, ValueArray<PublishedPort>? Published)
{
    /// <summary>Each of its interfaces carries only replies until the host's end of it has the rules.</summary>
    public bool IsGated { get; init; }

    public IEnumerable<GuardedLink> Links =>
        from link in Sandbox.Links.Items
        let addresses = Sandbox.Addresses.Where(one => one.Link == link.Index).Select(one => one.Address)
        select new GuardedLink(link, [.. addresses], Rules, Published);
}

/// <summary>A link of a <see cref="GuardedContainer"/>.</summary>
/// <param name="Addresses">Those by which the host reaches the container on this link.</param>
public sealed record GuardedLink(
    ContainerLink Link, ValueArray<IPAddress> Addresses, OutsideRules? Rules, ValueArray<PublishedPort>? Published);

/// <param name="Link">The index of a <see cref="ContainerLink"/>.</param>
public sealed record LinkAddress(int Link, IPAddress Address);
