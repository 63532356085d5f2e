using MeshNet.Simulation.Adapters;

namespace MeshNet.Simulation.Cluster;

/// <summary>Where a host is, in a world with sites.</summary>
/// <param name="Router">Of its site; null for a host on the internet.</param>
/// <param name="Site">The number of its site. A host on the internet has a second address on that LAN, unless it is 0.</param>
internal sealed record Placement(Router? Router, int Site)
{
    public static readonly Placement Open = new(null, 0);

    /// <summary>On the internet, and on a private LAN that is no site's.</summary>
    public static readonly Placement TwoAddresses = new(null, byte.MaxValue);

    /// <summary>On the internet, with an IPv6 address beside the advertised one.</summary>
    public static readonly Placement DualStack = Open with { HasIpv6 = true };

    public static readonly Placement Ipv6Only = DualStack with { HasIpv4 = false };

    public bool HasIpv4 { get; private init; } = true;

    public bool HasIpv6 { get; private init; }

    /// <summary>Its router forwards all its ports, and it advertises the router's address.</summary>
    public bool IsForwarded { get; private init; }

    public static Placement Cone(int site) => new(Adapters.Router.Cone, site);

    public static Placement Forwarded(int site) => Cone(site) with { IsForwarded = true };

    public static Placement Symmetric(int site) => new(Adapters.Router.Symmetric, site);

    public static Placement Firewall(int site) => new(Adapters.Router.Firewall, site);

    /// <summary>The first host is open, and the second is not.</summary>
    public static ImmutableArray<Placement> Draw(int hosts, SplitMix64 random)
    {
        Router[] routers = [Adapters.Router.Cone, Adapters.Router.Cone, Adapters.Router.Symmetric, Adapters.Router.Firewall];
        Placement[] sites = [.. Enumerable.Range(1, Math.Min(8, 1 + (hosts / 2))).Select(site => new Placement(routers[random.Next(routers.Length)], site))];
        Placement[] open = random.Next(2) == 0 ? [Open] : [Open, TwoAddresses, TwoAddresses];
        return [.. Enumerable.Range(0, hosts).Select(host => host == 0 || (host > 1 && random.Next(3) == 0) ? open : sites).Select(some => some[random.Next(some.Length)])];
    }

    public override string ToString() => Router is { } router ? $"{router}{Site}" : Site == 0 ? nameof(Open) : nameof(TwoAddresses);
}
