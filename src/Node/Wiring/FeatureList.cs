using MeshNet.Diagnostics.Doctor;
using MeshNet.Features;
using MeshNet.Features.Alerts;
using MeshNet.Features.Bridges;
using MeshNet.Features.Clients;
using MeshNet.Features.Dns;
using MeshNet.Features.Docker;
using MeshNet.Features.Drains;
using MeshNet.Features.Driver;
using MeshNet.Features.Edges;
using MeshNet.Features.Egress;
using MeshNet.Features.Expose;
using MeshNet.Features.GatewayBridge;
using MeshNet.Features.HostSubnets;
using MeshNet.Features.Import;
using MeshNet.Features.Ingress;
using MeshNet.Features.Paths;
using MeshNet.Features.Policy;
using MeshNet.Features.Services;
using MeshNet.Features.Traffic;
using MeshNet.Features.Transit;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Reset;

namespace MeshNet.Node.Wiring;

public static class FeatureList
{
    /// <summary>The features in the order in which their actors start: one may use those before it.</summary>
    public static ImmutableArray<Feature> All { get; } =
    [
        DriverFeature.Overlays,
        GatewayFeature.Egress,
        GatewayFeature.Mtu,
        GatewayFeature.Routes,
        GatewayFeature.Notices,
        DockerFeature.Containers,
        DnsFeature.Names,
        ServicesFeature.Choices,
        ServicesFeature.Crashes,
        DrainsFeature.Rotation,
        HostSubnetsFeature.Routes,
        HostSubnetsFeature.Reserved,
        EdgesFeature.Tunnels,
        EgressFeature.Lists,
        AlertsFeature.Posts,
        DockerFeature.Events,
        TransitFeature.Links,
        PolicyFeature.Reports,
        IngressFeature.Ports,
        BridgesFeature.Routes,
        PathsFeature.Paths,
        ExposeFeature.Networks,
        ClientsFeature.Access,
        DriverFeature.Spoofing,
        TrafficFeature.Rates,
        ImportFeature.Conversions,
    ];

    public static ImmutableArray<KernelDeclaration> Kernel =>
        [.. All.SelectMany(feature => feature.Kernel()), .. DeclaredObjects.OfOtherVersions];

    internal static DoctorParts Doctor =>
        new([.. All.Select(feature => feature.Doctor).OfType<DoctorCheck>()], [.. ProblemRegistry.Types], Kernel);
}
