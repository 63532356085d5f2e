using MeshNet.Node.Bridges;
using MeshNet.Node.Clients;
using MeshNet.Node.Dns;
using MeshNet.Node.Docker;
using MeshNet.Node.Driver;
using MeshNet.Node.Expose;
using MeshNet.Node.GatewayBridge;
using MeshNet.Node.HostSubnets;
using MeshNet.Node.Ingress;
using MeshNet.Node.Paths;
using MeshNet.Node.Transit;

namespace MeshNet.Node.Lifecycle;

internal static class Features
{
    /// <summary>In the order in which their actors start: a feature may use those before it.</summary>
    public static ImmutableArray<Feature> All { get; } =
    [
        DriverFeature.Overlays, GatewayFeature.Egress, DnsFeature.Names, HostSubnetsFeature.Routes, DockerFeature.Events, TransitFeature.Links, IngressFeature.Ports,
        BridgesFeature.Routes, PathsFeature.Paths, ExposeFeature.Networks, ClientsFeature.Access, DriverFeature.Spoofing,
    ];
}
