using MeshNet.Linux.Links;

namespace MeshNet.Linux.Egress;

/// <summary>What a filtered link leads to on the host: its bridge or, if it has none, itself.</summary>
/// <param name="Addresses">The host's addresses there.</param>
internal sealed record LinkSurroundings(ImmutableArray<SubnetAddress> Addresses, MacAddress? Mac)
{
    /// <summary>The host has no address there, so it forwards nothing.</summary>
    public bool IsIsolated => !Addresses.Any(IsRoutable);

    /// <summary>The subnets that are on the link, with IPv6's link-local one.</summary>
    public IEnumerable<IPNetwork> Subnets =>
        Addresses.Where(IsRoutable).Select(own => own.Subnet).Append(IPNetwork.Parse("fe80::/10")).Distinct();

    public string Ipv6Subnets =>
        string.Join(", ", Subnets.Where(one => one.BaseAddress.AddressFamily == AddressFamily.InterNetworkV6));

    /// <exception cref="IOException">The kernel refused.</exception>
    public static LinkSurroundings Read(RoutingNetlink host, Link link)
    {
        int index = link.MasterIndex ?? link.Index;
        ImmutableArray<SubnetAddress> addresses =
            [.. host.Addresses.ListOf(index).Select(own => new SubnetAddress(own.Address, own.PrefixLength))];
        return new(addresses, host.Links.Find(index)?.Mac);
    }

    private static bool IsRoutable(SubnetAddress own) => !own.Address.IsIPv6LinkLocal;
}
