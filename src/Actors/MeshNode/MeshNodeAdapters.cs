using MeshNet.Actors.Bridges;
using MeshNet.Actors.Dns;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Driver;
using MeshNet.Actors.Expose;
using MeshNet.Actors.Firewall;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.HostSubnets;
using MeshNet.Actors.Ingress;
using MeshNet.Actors.Paths;
using MeshNet.Actors.Transport;

namespace MeshNet.Actors.MeshNode;

/// <summary>The I/O adapters of a host's actors: real ones in the daemon, models in the simulator.</summary>
public sealed record MeshNodeAdapters(
    IDurableStore Store,
    IPacketNetwork Network,
    IOverlayKernel Overlay,
    ISandboxLocator Sandboxes,
    IEngineGateway EngineGateway,
    IGatewayKernel Gateway,
    INameServers NameServers,
    ISandboxMemory SandboxMemory,
    IEngine Engine,
    IContainerProcesses Processes,
    IHostRoutes Routes,
    IIngressKernel Ingress,
    IBridgeKernel Bridges,
    ITunnelKernel Tunnel,
    IPathProbes Probes,
    IHostFirewall? Firewall = null,
    IExposeKernel? Expose = null,
    IProcessTable? ProcessTable = null);
