using MeshNet.Linux.Firewall;
using MeshNet.Linux.Links;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>
/// Our rules for docker_gwbridge. They isolate its containers whatever its enable_icc says, and if Docker has lost its
/// rules, since eth1 would otherwise bypass networks and policies. They also let hairpin NAT pass, which Docker's
/// isolation drops when it runs without its userland proxy.
/// </summary>
public sealed class EngineGatewayRules(GatewayHost host)
{
    public const string Name = $"meshnet_{Bridge}";

    private const string Bridge = EngineGateway.NetworkName;
    private const string BridgeTable = $"bridge {Name}";
    private const string Veth = "veth";
    private const string Hairpin = $"-i {Bridge} -o {Bridge} -m conntrack --ctstate DNAT -j ACCEPT";

    private int? _isolatedIndex;

    /// <param name="family">"ip" or "ip6".</param>
    public static string Body(string family, string subnet) => $$"""
        {{HairpinRules.Chains(Bridge, family, subnet)}}
        chain from_containers {
            ct state established,related accept
            ct status dnat accept
            drop
        }
        chain to_containers {
            iifname "{{Bridge}}" goto from_containers
            iifname "{{GatewayLinks.Bridge}}" goto from_containers
            # Traffic to an exported bridge, which may arrive on an uplink that is a bridge too.
            meta mark & {{FirewallMark.Accepted}} != 0 accept
            iifname "docker0" goto from_containers
            iifname "br-*" goto from_containers
        }
        chain forward {
            type filter hook forward priority filter; policy accept;
            oifname "{{Bridge}}" goto to_containers
        }

        """;

    public KernelResult Ensure(EngineGateway gateway)
    {
        KernelResult result = Isolate(gateway);
        result.TryEdit(KernelObject.Rules, Name, () => EnsureHairpin(AddressFamily.InterNetwork));
        if (gateway.Ipv6 is not null)
        {
            result.TryEdit(KernelObject.Rules, Name, () => EnsureHairpin(AddressFamily.InterNetworkV6));
        }

        result.Try(KernelObject.Rules, Bridge, () =>
        {
            // Docker writes this rule when the network is created or dockerd starts, and never checks it again.
            foreach (IptablesCommand iptables in UsedByDocker(AddressFamily.InterNetwork).Where(_ => gateway.Masquerades))
            {
                bool wasMissing = iptables.EnsureRule("nat", "POSTROUTING", "-s", $"{gateway.Subnet}", "!", "-o", Bridge, "-j", "MASQUERADE");
                result.Edited(wasMissing ? $"masquerade of {gateway.Subnet} in POSTROUTING" : null);
            }
        });
        return result;
    }

    /// <summary>Takes the subnets from the bridge's link, if that has been created since the last call.</summary>
    public KernelResult IsolateNewBridge()
    {
        KernelResult result = new();
        result.Try(KernelObject.Rules, BridgeTable, () =>
        {
            int? index = host.Netlink.Links.Find(Bridge)?.Index;
            if (index != _isolatedIndex && ReadSubnets(index) is { Subnet: not null } gateway)
            {
                result.Faults.AddRange(Isolate(gateway).Faults);
                _isolatedIndex = result.Succeeded ? index : null;
            }
        });
        return result;
    }

    private EngineGateway ReadSubnets(int? index)
    {
        ILookup<bool, IPNetwork> byIsIpv4 = host.Netlink.Addresses.List()
            .Where(one => one.LinkIndex == index && !one.Address.IsIPv6LinkLocal)
            .Select(one => new SubnetAddress(one.Address, one.PrefixLength).Subnet)
            .ToLookup(subnet => subnet.BaseAddress.AddressFamily == AddressFamily.InterNetwork);
        Block? ipv4 = byIsIpv4[true].Select(subnet => (Block?)Block.Of(subnet)).FirstOrDefault();
        IPNetwork? other = byIsIpv4[false].Cast<IPNetwork?>().FirstOrDefault();
        bool hasIpv6 = Ipv6Subnet.TryParse($"{other}", out Ipv6Subnet ipv6);
        return new(ipv4, Masquerades: false, IsOurs: false, Containers: 0) { Ipv6 = hasIpv6 ? ipv6 : null };
    }

    private KernelResult Isolate(EngineGateway gateway)
    {
        KernelResult result = new();
        result.TryEdit(KernelObject.Rules, BridgeTable, () => IsolatePorts(gateway));
        EnsureFamily("ip", $"{gateway.Subnet}", result);
        if (gateway.Ipv6 is { } ipv6)
        {
            EnsureFamily("ip6", $"{ipv6}", result);
        }
        else
        {
            RemoveIpv6(result);
        }

        return result;
    }

    /// <summary>A port is isolated by its name from the next resync on, and by the addresses in its packets from the start.</summary>
    private string? IsolatePorts(EngineGateway gateway)
    {
        string[] addresses = [$"ip daddr {gateway.Subnet}", $"ip saddr {gateway.Subnet}"];
        if (gateway.Ipv6 is { } ipv6)
        {
            addresses = [.. addresses, $"ip6 daddr {ipv6}", $"ip6 saddr {ipv6}"];
        }

        NftablesTable table = Table("bridge", HairpinRules.Isolation(addresses.Select(to => $"iifname \"{Veth}*\" oifname \"{Veth}*\" {to}")));
        string? edit = table.Ensure();

        // Ports come and go with containers, which is not drift.
        LinkOperations links = host.Netlink.Links;
        IReadOnlyList<Link> ports = links.Find(Bridge) is { } bridge ? links.ListPorts(bridge.Index) : [];
        table.Ensure(HairpinRules.Ports(ports.Select(link => link.Name)
            .Where(name => name.StartsWith(Veth, StringComparison.Ordinal) && name.All(char.IsAsciiLetterOrDigit))));
        return edit;
    }

    private void EnsureFamily(string word, string subnet, KernelResult result) =>
        result.TryEdit(KernelObject.Rules, $"{word} {Name}", () => Table(word, Body(word, subnet)).Ensure());

    private string? EnsureHairpin(AddressFamily family) =>
        UsedByDocker(family).Any() ? new ForwardRules(host, Name, family).Ensure([Hairpin]) : null;

    /// <summary>Only if their table exists: a host without IPv6 may not have ip6tables.</summary>
    private void RemoveIpv6(KernelResult result) => result.Try(KernelObject.Rules, $"ip6 {Name}", () =>
    {
        if (Table("ip6", "").Read() is not null)
        {
            result.Edited(new ForwardRules(host, Name, AddressFamily.InterNetworkV6).Delete()).Edited(Table("ip6", "").Delete());
        }
    });

    /// <summary>Without the DOCKER chain, either Docker does not use iptables or all its rules are gone, which only its restart repairs.</summary>
    private IEnumerable<IptablesCommand> UsedByDocker(AddressFamily family) =>
        IptablesBackends.InUse(host, family).Where(iptables => iptables.Rules(ForwardRules.Filter, "DOCKER") is not null);

    private NftablesTable Table(string family, string body) => new($"{family} {Name}", [], body, host.Namespace);
}
