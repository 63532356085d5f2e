using MeshNet.Actors.Docker;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Service;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Host;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Overlay;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>Collects the facts about this host and runs each check.</summary>
public sealed class DoctorRun(MeshNetSettings settings, DaemonClient daemon, IEngine engine, DoctorParts parts)
{
    public async Task<ImmutableArray<Diagnosis>> RunAsync(CancellationToken cancellation)
    {
        using OverlayHost host = OverlayHosts.Open(settings);
        ImmutableArray<Diagnosis>.Builder all = ImmutableArray.CreateBuilder<Diagnosis>();
        all.Add(HostChecks.Kernel(KernelProbe.Run(settings.RunDirectory, parts.Kernel), Platform.Problem));
        MeshFacts mesh = await MeshFacts.ReadAsync(daemon, cancellation);
        if (mesh.IsWhole || !mesh.Nodes.IsEmpty)
        {
            // Only the daemon knows what needs WireGuard.
            NodeRow[] present = [.. mesh.Nodes.Where(node => !IsFormerIdentity(node, mesh))];
            string? error = host.Tunnel.FindError();
            all.Add(HostChecks.Encryption(error, mesh.NeedsWireGuard, present, mesh.EncryptedNetworks));
        }

        // Without an open host, other sites look dead whatever their state, and the daemon's problem says so.
        bool hasOpenHost = mesh.Nodes.Any(node => node is { Status: "alive", Inbound: "open" });
        PeerProbe[] paths = await Task.WhenAll(mesh.Nodes
            .Where(node => !node.Self && node.IsMember() && (hasOpenHost || node.Status == "alive" || !node.IsOutboundOnly()))
            .Where(node => !mesh.IsRejected && !node.BeingRemoved && !IsFormerIdentity(node, mesh))
            .Where(node => !mesh.ShutDownHosts.Contains(node.Name))
            .Select(node => PeerTest.RunAsync(host, mesh, node, settings.VxlanPort, cancellation)));
        using GatewayHost gateway = GatewayHost.OpenCurrent(settings.RunDirectory);
        ExaminedHost examined = new(settings, daemon, engine, host, gateway, mesh, [.. paths]);
        foreach (DoctorCheck check in parts.Checks)
        {
            if (await check(examined) is { } diagnosis)
            {
                all.Add(diagnosis);
            }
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

        if (mesh.IsInMesh && !mesh.IsRejected)
        {
            all.AddRange(
                await ExternalCheck.RunAsync(mesh.External, mesh.Nodes, daemon, cancellation));
            all.AddRange(NatCheck.Evaluate(mesh.Nodes, examined.Ports));
            all.Add(HostChecks.Paths([.. paths], examined.Ports, examined.Input, mesh.ShutDownHosts));
        }

        if (mesh.IsInMesh)
        {
            all.Add(HostChecks.Subnets(await SubnetsAsync(host, mesh, cancellation)));
        }

        ImmutableArray<Finding> findings = [.. all.SelectMany(diagnosis => diagnosis.Findings)];
        all.Insert(daemonAt, HostChecks.Status(parts.Problems, mesh.State, mesh.Problems, findings));
        return all.ToImmutable();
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
                .. mesh.Edges.Select(edge => edge.Interface).OfType<string>(),
                .. own.Select(endpoint => IngressLinks.NameOf(endpoint.Container)),
                .. used.SelectMany(id => OverlayNames.HostLinksOf(id)),
                .. ids.SelectMany(id => new[] { OverlayLinks.NameOf(id), OverlayLinks.HostEndOf(id), GatewayLinks.NameOf(id) }),
            ]);
    }

    private async Task<SubnetFacts> SubnetsAsync(OverlayHost host, MeshFacts mesh, CancellationToken cancellation)
    {
        Dictionary<int, Link> links = host.Netlink.Links.List().ToDictionary(link => link.Index);
        IEnumerable<(string What, Block Subnet)> routes = host.Netlink.Routes.List()
            .Where(route => route.TakesIpv4Subnet && !OverlayNames.IsOurs(route, links))
            .Select(route => ("a route of this host", Block.Of(route.Destination)));
        return new(
            [
                .. from network in mesh.Networks
                   from subnet in network.FurtherSubnets.Prepend(network.Subnet)
                   where subnet.Length > 0
                   select (network.Name, Parse(subnet)),
            ],
            [.. routes, .. await EngineSubnetsAsync(cancellation)]);
    }

    /// <summary>The subnets of other drivers' networks.</summary>
    private async Task<IEnumerable<(string What, Block Subnet)>> EngineSubnetsAsync(CancellationToken cancellation)
    {
        try
        {
            return from network in await engine.ListNetworksAsync(cancellation)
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

    /// <summary>A probe would reach the live member, and blame a firewall. The daemon's problem explains it.</summary>
    private static bool IsFormerIdentity(NodeRow node, MeshFacts mesh) =>
        node.Status is "suspect" or "dead"
        && mesh.Nodes.Any(live => live.Status == "alive" && (live.Name, live.Address) == (node.Name, node.Address));
}
