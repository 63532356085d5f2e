using MeshNet.Actors;
using MeshNet.Actors.Docker;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Linux.Host;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Links;
using MeshNet.Linux.Overlay;
using MeshNet.Node.Cli;
using MeshNet.Node.Clients;
using MeshNet.Node.Configuration;
using MeshNet.Node.Contracts;
using MeshNet.Node.Daemon;
using MeshNet.Node.Driver;
using MeshNet.Node.Firewall;
using MeshNet.Node.GatewayBridge;

namespace MeshNet.Node.Doctor;

/// <summary>Collects the facts about this host and runs each check.</summary>
internal sealed class DoctorRun(MeshNetSettings settings, DaemonClient daemon, IEngine engine)
{
    private readonly Ports _ports = new(settings.GossipPort, settings.VxlanPort, settings.Tunnel.Port);

    public async Task<ImmutableArray<Diagnosis>> RunAsync(CancellationToken cancellation)
    {
        using OverlayHost host = OverlayHosts.Open(settings);
        ImmutableArray<Diagnosis>.Builder all = ImmutableArray.CreateBuilder<Diagnosis>();
        all.Add(HostChecks.Kernel(KernelProbe.Run(settings.RunDirectory), RootUser.NamespaceProblem));
        MeshFacts mesh = await MeshFacts.ReadAsync(daemon, cancellation).ConfigureAwait(false);
        if (mesh.IsWhole || !mesh.Nodes.IsEmpty)
        {
            // Only the daemon knows what needs WireGuard.
            all.Add(HostChecks.Encryption(host.Tunnel.FindError(), mesh.NeedsWireGuard, mesh.Nodes, mesh.EncryptedNetworks));
        }

        // Without an open host, other sites look dead whatever their state, and the daemon's problem says so.
        bool hasOpenHost = mesh.Nodes.Any(node => node is { Status: "alive", Inbound: "open" });
        PeerProbe[] paths = await Task.WhenAll(mesh.Nodes
            .Where(node => !node.Self && node.IsMember() && (hasOpenHost || node.Status == "alive" || !node.IsOutboundOnly()))
            .Select(node => PeerTest.RunAsync(host, mesh, node, _ports.Vxlan, cancellation)))
            .ConfigureAwait(false);
        (Diagnosis firewall, InputFilter input) = await FirewallAsync(mesh, [.. paths]).ConfigureAwait(false);
        all.Add(firewall);
        if (mesh.Endpoints.Any(endpoint => endpoint.IsClient && endpoint.Node == mesh.Name))
        {
            all.Add(Clients(host, input));
        }

        all.Add(ClockCheck.Evaluate(HostClock.IsSynchronized(), [.. paths]));
        all.Add(BootCheck.Evaluate(HostProbe.Unit()));
        all.AddRange(NetworkdCheck.Evaluate(HostProbe.Networkd(), host.Netlink.Routes.List().Any(route => route.IsOurs), new NarrowRoutes(host.Netlink).HasRule()));
        int daemonAt = all.Count;
        if (mesh.IsWhole)
        {
            // Skipped if the daemon is down or stuck: containers' networks outlive it and are not stale.
            all.Add(HostChecks.Stale(Stale(host, mesh)));
        }

        if (mesh.IsInMesh)
        {
            all.AddRange(NatCheck.Evaluate(mesh.Nodes, _ports));
            all.Add(HostChecks.Paths([.. paths], _ports, input));
            all.Add(HostChecks.Subnets(await SubnetsAsync(host, mesh, cancellation).ConfigureAwait(false)));
        }

        all.Insert(daemonAt, HostChecks.Status(mesh.State, mesh.Problems, [.. all.SelectMany(diagnosis => diagnosis.Findings)]));
        return all.ToImmutable();
    }

    private async Task<(Diagnosis Firewall, InputFilter Input)> FirewallAsync(MeshFacts mesh, ImmutableArray<PeerProbe> paths)
    {
        using GatewayHost host = GatewayHost.OpenCurrent(settings.RunDirectory);

        // The doctor has no earlier answer of the engine to fall back on, so it waits longer than the daemon.
        HostFirewall firewall = new(host, engine) { EngineTimeout = TimeSpan.FromSeconds(15) };
        await firewall.RefreshAsync().ConfigureAwait(false);
        try
        {
            FirewallState state = firewall.Read(mesh.OpenIngress);
            if (!mesh.IsInMesh)
            {
                // No daemon will use the probe's table.
                new EgressProbe(host).Remove();
            }

            InputFilter input = HostProbe.Input(host, paths.FirstOrDefault()?.Address.Address);
            return (FirewallCheck.Evaluate(state, input, paths, _ports, mesh.IsOutboundOnly), input);
        }
        catch (Exception refusal) when (refusal is IOException or TimeoutException)
        {
            return (Diagnosis.Of("firewall", "", DoctorProblems.FirewallUntested.Raise("", refusal.Message)), InputFilter.Open);
        }
    }

    private Diagnosis Clients(OverlayHost host, InputFilter input)
    {
        try
        {
            return ClientChecks.Port(host.Clients.ReadPeers(), settings.Tunnel.ClientPort, input);
        }
        catch (IOException refusal)
        {
            return Diagnosis.Of("clients", "", ReconcilerProblems.KernelError.Raise("", (part: "WireGuard clients", error: refusal.Message)));
        }
    }

    private static StaleFacts Stale(OverlayHost host, MeshFacts mesh)
    {
        ImmutableArray<EndpointRow> own = [.. mesh.Endpoints.Where(endpoint => endpoint.Node == mesh.Name)];
        ImmutableArray<string> used = [.. mesh.Networks.Where(network => own.Any(endpoint => endpoint.Network == network.Name)).Select(network => network.Id)];
        IEnumerable<EndpointId> ids = own.Select(endpoint => EndpointId.Parse(endpoint.Id));
        return new(
            mesh.IsInMesh,
            [.. host.ListNetworks()],
            [.. host.Netlink.Links.List().Where(link => OverlayNames.IsOurs(link, OverlayNames.LinkPrefix)).Select(link => link.Name)],
            used,
            [
                GatewayLinks.Bridge,
                OverlayNames.PlainTransit,
                OverlayNames.TunnelTransit,
                .. own.Select(endpoint => IngressLinks.NameOf(endpoint.Container)),
                .. used.SelectMany(id => OverlayNames.HostLinksOf(id)),
                .. ids.SelectMany(id => new[] { OverlayLinks.NameOf(id), OverlayLinks.HostEndOf(id), GatewayLinks.NameOf(id) }),
            ]);
    }

    private async Task<SubnetFacts> SubnetsAsync(OverlayHost host, MeshFacts mesh, CancellationToken cancellation)
    {
        Dictionary<int, Link> links = host.Netlink.Links.List().ToDictionary(link => link.Index);
        IEnumerable<(string What, Block Subnet)> routes = host.Netlink.Routes.List()
            .Where(route => !route.IsDefault && !OverlayNames.IsOurs(route, links) && route.Destination.BaseAddress.AddressFamily == AddressFamily.InterNetwork)
            .Select(route => ("a route of this host", Block.Of(route.Destination)));
        return new(
            [
                .. from network in mesh.Networks
                   from subnet in network.FurtherSubnets.Prepend(network.Subnet)
                   where subnet.Length > 0
                   select (network.Name, Parse(subnet)),
            ],
            [.. routes, .. await EngineSubnetsAsync(cancellation).ConfigureAwait(false)]);
    }

    /// <summary>The subnets of other drivers' networks.</summary>
    private async Task<IEnumerable<(string What, Block Subnet)>> EngineSubnetsAsync(CancellationToken cancellation)
    {
        try
        {
            return from network in await engine.ListNetworksAsync(cancellation).ConfigureAwait(false)
                   where network.Driver != EngineNames.Driver
                   from pool in network.Subnets
                   let subnet = Block.TryParse(pool, out Block parsed) ? parsed : (Block?)null
                   where subnet is not null
                   select ($"Docker's network {network.Name}", subnet.Value);
        }
        catch (EngineException)
        {
            // The daemon's status already reports an engine that is down or hangs. The routes of its networks are still checked.
            return [];
        }
    }

    private static Block Parse(string subnet) => Block.TryParse(subnet, out Block block) ? block : throw new CliException($"the daemon reported a bad subnet, {subnet}");
}
