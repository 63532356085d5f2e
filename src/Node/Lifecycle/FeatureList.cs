using MeshNet.Node.Bridges;
using MeshNet.Node.Clients;
using MeshNet.Node.Dns;
using MeshNet.Node.Docker;
using MeshNet.Node.Doctor;
using MeshNet.Node.Driver;
using MeshNet.Node.Expose;
using MeshNet.Node.GatewayBridge;
using MeshNet.Node.Health;
using MeshNet.Node.HostSubnets;
using MeshNet.Node.Ingress;
using MeshNet.Node.Paths;
using MeshNet.Node.Policy;
using MeshNet.Node.Transit;

namespace MeshNet.Node.Lifecycle;

public static class FeatureList
{
    /// <summary>The features in the order in which their actors start: one may use those before it.</summary>
    public static ImmutableArray<Feature> All { get; } =
    [
        DriverFeature.Overlays,
        GatewayFeature.Egress,
        DnsFeature.Names,
        HostSubnetsFeature.Routes,
        DockerFeature.Events,
        TransitFeature.Links,
        PolicyFeature.Reports,
        IngressFeature.Ports,
        BridgesFeature.Routes,
        PathsFeature.Paths,
        ExposeFeature.Networks,
        ClientsFeature.Access,
        DriverFeature.Spoofing,
    ];

    internal static DoctorParts Doctor =>
        new([.. All.Select(feature => feature.Doctor).OfType<DoctorCheck>()], [.. ProblemRegistry.Types]);
}
