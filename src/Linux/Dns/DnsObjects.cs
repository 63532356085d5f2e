using MeshNet.Linux.Plans;
using MeshNet.Protocol.Dns;
using static MeshNet.Linux.Plans.KernelDeclaration;

namespace MeshNet.Linux.Dns;

/// <summary>The kernel objects of DNS and virtual IPs.</summary>
public static class DnsObjects
{
    private static string DnsRules => SandboxRules.Rules(
        Example, Example, [], ResolverFile.Fallbacks([Example.Address]), TimeSpan.FromSeconds(3), engineNames: []);

    private static string Balancing =>
        VirtualIpRules.Rules([new(Ipv4.ToUnit(Example.Address), [Ipv4.ToUnit(Example.Address)]) { MayRetry = true }]);

    public static ImmutableArray<KernelDeclaration> Declare() =>
    [
        Table(KernelPlace.Container, new("DNS", $"ip {SandboxRules.Table}", DnsRules)),
        Table(KernelPlace.Container, new("virtual IPs", $"ip {VirtualIpRules.Table}", Balancing, IsOptional: true)),
        new(KernelPlace.Container, DeclaredKind.Sysctl, "nf_conntrack_tcp_timeout_close_wait", "virtual IPs"),
    ];
}
