using MeshNet.Protocol.Policy;

namespace MeshNet.Features.Policy;

/// <summary>A way by which clients from outside the mesh reach a container.</summary>
/// <param name="Name">Such as "published port 8080:80/tcp".</param>
/// <param name="Rules">Null if anybody may come.</param>
internal sealed record OutsideWay(string Name, OutsideRules? Rules)
{
    /// <summary>The container's ports to which it leads; null if it leads to all, or that is not known.</summary>
    public PortRange? Ports { get; init; }

    /// <summary>That of the host's address, if it is open at only one; null if it may be open in both.</summary>
    public AddressFamily? Family { get; init; }

    public static IEnumerable<OutsideWay> Of(NetworkView network, EndpointView endpoint)
    {
        EndpointRecord record = endpoint.Record;
        OutsideRules? rules = OutsideRules.Of(record.Allow);
        PublishedRange[] mappings = [.. PublishedRange.Parse(record.Labels.Find(ContainerLabels.Mappings) ?? "")];
        foreach (PublishedRange mapping in mappings.Where(one => !IsOnLoopback(one)))
        {
            yield return Published(mapping.OnHost, mapping.InContainer, rules) with { Family = FamilyOf(mapping) };
        }

        // A host of 0.7.0 names no mappings, and a record has room for only so many.
        if (mappings.Length is 0 or PublishedRange.PerContainerMax)
        {
            foreach (string ports in record.Labels.Find(ContainerLabels.Published)?.Split(',') ?? [])
            {
                yield return new($"published port {ports}", rules);
            }
        }

        foreach (IngressPort port in record.Ingress)
        {
            string places = port.Hosts is { } hosts ? $"@{hosts}" : "";
            string name = $"ingress port {port.Ports.Numbers}:{port.ContainerPorts}{places}";
            yield return new(name, rules) { Ports = port.ContainerPorts };
        }

        if (network.Record.DriverOptions.IsRouted && endpoint.IsContainer)
        {
            bool isOpen = new NetworkPolicy(network).Of(endpoint) is null;
            OutsideRules forAnybody = new([.. (record.Allow ?? []).Where(rule => rule.From.Length == 0)]);
            yield return new($"its address on network {network.Record.Name}", isOpen ? null : rules ?? forAnybody);
        }
    }

    public static OutsideWay Published(PortRange onHost, PortRange inContainer, OutsideRules? rules) =>
        new($"published port {onHost.Numbers}:{inContainer}", rules) { Ports = inContainer };

    public bool Leads(IPAddress client, PortRange port) =>
        Ports?.Contains(port) != false && (Family ?? client.AddressFamily) == client.AddressFamily;

    public bool Admits(IPAddress client, PortRange port) =>
        Leads(client, port) && (Rules is null || Rules.Find(client, port.Protocol, port.First) is not null);

    /// <summary>A record has 0.0.0.0 also for a port that is open in both families.</summary>
    private static AddressFamily? FamilyOf(PublishedRange mapping) =>
        IPAddress.TryParse(mapping.Address, out IPAddress? address) && !address.Equals(IPAddress.Any)
            ? address.AddressFamily
            : null;

    private static bool IsOnLoopback(PublishedRange mapping) =>
        IPAddress.TryParse(mapping.Address, out IPAddress? address) && IPAddress.IsLoopback(address);
}
