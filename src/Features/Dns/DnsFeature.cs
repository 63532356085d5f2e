using MeshNet.Actors.Dns;
using MeshNet.Linux.Dns;

namespace MeshNet.Features.Dns;

public static class DnsFeature
{
    public static readonly Feature Names = new(
        host => DnsActor.Feature(host.NameServers, host.Settings.Driver.IsPolicyDryRun),
        new ProblemFeature(
            "DNS and virtual IPs",
            [
                DnsProblems.Missing, DnsProblems.Bypassed, DnsProblems.VirtualIpsFailed, DnsProblems.VirtualIpMissing,
            ]))
    {
        Question = new("the DNS service", parts => parts.Of<DnsActor>(), new GetDnsStatus()),
        Kernel = DnsObjects.Declare,
    };
}
