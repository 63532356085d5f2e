using MeshNet.Protocol.Ipam;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Docker.Mirror;

/// <summary>Matches engine networks to mesh networks, and specifies the engine's mirror of a mesh network.</summary>
internal static class MirroredNetworks
{
    /// <summary>
    /// Validates what Docker does not pass to a driver at creation, and so can only be rejected afterwards: the name and labels.
    /// </summary>
    public static string? Unfit(EngineNetwork engine) =>
        NetworkName.Check(engine.Name)
        ?? TextLimits.Check("label", engine.Labels);

    /// <summary>The parts of a network's definition that are accepted without effect.</summary>
    public static ImmutableArray<string> Ignored(EngineNetwork engine) => engine.IpamDriver != EngineNames.Driver ? [] :
    [
        .. DriverOptionRules.Ignored(engine.Options, engine.Internal)
            .Where(_ => engine.Driver == EngineNames.Driver)
            .Select(name => $"-o {name} (driver_opts)"),
        .. engine.IpamOptions.Keys.Where(name => name != RequestPool.NetworkOption).Take(1)
            .Select(name => $"--ipam-opt {Printable.Shorten(name)} (ipam.options)"),
        .. engine.Subnets.Where(subnet => IsIpv6(subnet) && !engine.EnablesIpv6).Take(1)
            .Select(subnet => $"{subnet} without --ipv6 (enable_ipv6)"),
    ];

    /// <summary>Another open mesh network with the same name, if any.</summary>
    public static NetworkView? Rival(MeshView view, EngineNetwork engine) =>
        view.Networks.Values.OpenByName(engine.Name) is { } network && (!view.Bindings.TryGetValue(engine.Id, out NetworkId own) || own != network.Id)
            ? network
            : null;

    /// <summary>Whether an open mesh network has an unbound engine network's name, or overlaps its subnets.</summary>
    public static bool HasLost(MeshView view, EngineNetwork engine) => Rival(view, engine) is not null
        || view.Networks.Values.WhereOpen().SelectMany(network => network.Record.Prefixes).Any(
            taken => PrefixesOf(engine).Any(own => own.Contains(taken.BaseAddress) || taken.Contains(own.BaseAddress)));

    /// <summary>The subnets that the engine shows and uses, without placeholders such as 0.0.0.0/26.</summary>
    public static IEnumerable<IPNetwork> PrefixesOf(EngineNetwork engine)
    {
        foreach (string text in engine.Subnets.Where(subnet => engine.EnablesIpv6 || !IsIpv6(subnet)))
        {
            if (IPNetwork.TryParse(text, out IPNetwork subnet) && subnet.BaseAddress.GetAddressBytes()[0] != 0)
            {
                yield return subnet;
            }
        }
    }

    /// <summary>Whether an unbound engine network is a copy of this mesh network. The engine stores no mesh id, but name and subnet together are unique in the mesh.</summary>
    public static bool IsCopy(EngineNetwork engine, NetworkView network) =>
        network.Record.Name == engine.Name
        && HasSubnetsOf(engine, network.Record)
        && network.Record.Internal == engine.Internal
        && DriverOption.Normalize(network.Record.Options).SequenceEqual(DriverOption.Normalize(engine.Options.Remove(RequestPool.NetworkOption)));

    /// <summary>Earlier versions marked mirrors with their network's id.</summary>
    public static NetworkId? MarkOf(EngineNetwork engine) =>
        engine.IpamOptions.TryGetValue(RequestPool.NetworkOption, out string? text)
            && UInt128.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out UInt128 id)
            ? new NetworkId(id)
            : null;

    /// <summary>Exactly the options that the network was created with, because tools compare them with their own configuration.</summary>
    public static EngineNetworkSpec Spec(NetworkView network)
    {
        NetworkRecord record = network.Record;
        bool showsGateway = !record.Traits.HasFlag(NetworkTraits.GatewayLeftOut);
        return new(
            record.Name,
            record.Internal,
            record.HasIpv4 ? record.Subnet.ToString() : "",
            record.HasIpv4 && showsGateway ? Ipv4.ToText(record.Gateway) : "",
            record.Options,
            record.Labels)
        {
            Attachable = record.Traits.HasFlag(NetworkTraits.Attachable),
            Auxiliary = record.AuxiliaryIn(record.Subnet),
            Further =
            [
                .. record.Further.Select(part => new EnginePool(
                    part.Subnet.ToString(), showsGateway ? Ipv4.ToText(part.Gateway) : "", part.Range?.ToString() ?? "", record.AuxiliaryIn(part.Subnet))),
            ],
            Range = record.Range?.ToString() ?? "",
            LeavesOutIpv4 = !record.HasIpv4,
            EnablesIpv6 = record.Ipv6 is not null,
            Ipv6Subnet = record.Ipv6?.ToString() ?? "",
            Ipv6Gateway = showsGateway ? record.Ipv6Of(record.Gateway)?.ToString() ?? "" : "",
        };
    }

    /// <summary>If only IPv4 subnets were given, Docker lists no IPv6 one. <c>docker network create</c> passes subnets in any order.</summary>
    private static bool HasSubnetsOf(EngineNetwork engine, NetworkRecord record) =>
        engine.EnablesIpv6 == (record.Ipv6 is not null)
        && engine.Subnets.Where(subnet => !IsIpv6(subnet)).Select(subnet => Chosen(subnet, engine, record)).ToHashSet().SetEquals(record.Ipv4Texts)
        && engine.Subnets.Where(subnet => engine.EnablesIpv6 && IsIpv6(subnet))
            .All(subnet => Ipv6Subnet.TryParse(subnet, out Ipv6Subnet parsed) && (parsed.Start == UInt128.Zero || parsed == record.Ipv6));

    /// <summary>Before version 29, Docker lists <c>0.0.0.0/26</c> as it was given, not the subnet that was chosen for it.</summary>
    private static string Chosen(string subnet, EngineNetwork engine, NetworkRecord record) => Subnets.SizeAlone(subnet) is { } prefix
        ? record.Ipv4Subnets.All.Where(own => own.PrefixLength == prefix).Select(own => own.ToString()).Except(engine.Subnets).FirstOrDefault(subnet)
        : subnet;

    private static bool IsIpv6(string subnet) => subnet.Contains(':', StringComparison.Ordinal);
}
