using MeshNet.Actors.Firewall;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Node.Contracts;
using MeshNet.Node.Firewall;
using MeshNet.Node.Health;
using MeshNet.Node.Lifecycle;

namespace MeshNet.Node.GatewayBridge;

internal static class GatewayFeature
{
    public static readonly Feature Egress = new(
        host => GatewayBridgeActor.Feature(new DockerGateway(host.Engine), new GatewayKernel(host.Gateway), new HostFirewall(host.Gateway, host.Engine)),
        new ProblemFeature("Egress",
        [
            GatewayProblems.Misconfigured, GatewayProblems.ConnectFailed, GatewayProblems.ContainerUnknown, GatewayProblems.ForwardingOff, GatewayProblems.Ipv6ForwardingOff,
        ]),
        new ProblemFeature("Firewall",
        [
            FirewallProblems.DockerRulesMissing, FirewallProblems.EgressBlocked, FirewallProblems.FirewalldBlocks, FirewallProblems.NoMasquerade,
            FirewallProblems.InterfaceNotForwarding, FirewallProblems.NoHairpin, FirewallProblems.EgressRestricted,
            FirewallProblems.IngressBlocked, FirewallProblems.DockerTableDrops,
        ]))
    {
        Question = new("the gateway bridge", parts => parts.Of<GatewayBridgeActor>(), new GetGatewayStatus()),
        Status = (report, answers) => report with { Published = [.. Published(answers)] },
    };

    private static IEnumerable<PublishedRow> Published(ActorAnswers answers) =>
        from lease in answers.Of<GatewayStatus>()?.Leases ?? []
        from port in lease.Ports
        let name = answers.View?.Networks.Values.Select(network => network.Endpoints.GetValueOrDefault(lease.Users.Min)?.Name).FirstOrDefault(name => name?.Length > 0)
        orderby port.HostPort
        select new PublishedRow(
            name ?? EndpointRecord.ShortId(lease.ContainerId), port.ContainerPort, port.Protocol, $"{new IPEndPoint(port.HostAddress ?? IPAddress.Any, port.HostPort)}");
}
