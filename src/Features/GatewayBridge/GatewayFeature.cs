using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.MeshNode;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Diagnostics.Doctor;
using MeshNet.Diagnostics.Firewall;
using MeshNet.Docker.Engine;
using MeshNet.Linux.FirewallProbes;
using MeshNet.Linux.GatewayBridge;

namespace MeshNet.Features.GatewayBridge;

public static class GatewayFeature
{
    public static readonly Feature Egress = new(
        host => GatewayBridgeActor.Feature(
            new DockerGateway(host.Engine),
            new GatewayKernel(host.Gateway, host.Ports),
            new HostFirewall(host.Gateway, host.Engine)),
        new ProblemFeature("Egress",
        [
            GatewayProblems.Misconfigured, GatewayProblems.ConnectFailed, GatewayProblems.ContainerUnknown, GatewayProblems.ForwardingOff,
            GatewayProblems.PortMissesServer, GatewayProblems.Ipv6Confined,
            GatewayProblems.RandomPortUnlisted, GatewayProblems.TraefikPortUnlisted,
        ]),
        new ProblemFeature("Firewall",
        [
            FirewallProblems.DockerRulesMissing, FirewallProblems.EgressBlocked, FirewallProblems.NoMasquerade,
            FirewallProblems.NoHairpin, FirewallProblems.EgressRestricted,
            FirewallProblems.IngressBlocked, FirewallProblems.DockerTableDrops,
        ]))
    {
        Question = new("the gateway bridge", parts => parts.Of<GatewayBridgeActor>(), new GetGatewayStatus()),
        Doctor = ExamineAsync,
        Status = (report, answers) => report with { Published = [.. Published(answers)] },
        Kernel = GatewayObjects.Declare,
    };

    public static readonly Feature Mtu = new(host => FeatureActor.Of(
        "egress-mtu",
        (_, _) => new EgressMtuActor(new EgressMtu(host.Gateway.Namespace).KeepAsync)));

    public static readonly Feature Routes = new(host => FeatureActor.Of(
        "container-routes", (_, _) => new ContainerRoutesActor(new ContainerRouter(host.Gateway))));

    public static readonly Feature Notices = new(host => FeatureActor.Of(
        "interface-notices", (_, _) => new InterfaceNoticesActor(new InterfaceReader(host.Gateway))));

    private static IEnumerable<PublishedRow> Published(ActorAnswers answers) =>
        from lease in answers.Of<GatewayStatus>()?.Leases ?? []
        from port in lease.Ports
        let name = answers.View?.Networks.Values
            .Select(network => network.Endpoints.GetValueOrDefault(lease.Users.Items.FirstOrDefault())?.Name)
            .FirstOrDefault(name => name?.Length > 0)
        orderby port.HostPort
        select new PublishedRow(
            name ?? EndpointRecord.ShortId(lease.ContainerId), port.ContainerPort, port.Protocol, $"{new IPEndPoint(port.HostAddress ?? IPAddress.Any, port.HostPort)}");

    private static async Task<Diagnosis?> ExamineAsync(ExaminedHost host)
    {
        // The doctor works without a daemon, so it asks the engine for processes, and waits while containers start.
        HostFirewall firewall = new(host.Gateway, host.Engine) { EngineTimeout = TimeSpan.FromSeconds(15) };
        await firewall.RefreshAsync(async (id, limit) =>
            (await host.Engine.InspectContainerAsync(id, limit))?.ProcessId);
        try
        {
            FirewallState state = firewall.Read(host.Mesh.OpenIngress);
            if (!host.Mesh.IsInMesh)
            {
                // No daemon will use the probe's table.
                new EgressProbe(host.Gateway).Remove();
            }

            return FirewallCheck.Evaluate(state, host.ReadInput(), host.Paths, host.Ports, host.Mesh.IsOutboundOnly);
        }
        catch (Exception refusal) when (refusal is IOException or TimeoutException)
        {
            return Diagnosis.Of("firewall", "", DoctorProblems.FirewallUntested.Raise("", refusal.Message));
        }
    }
}
