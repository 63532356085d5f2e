using MeshNet.Actors.Edges;
using MeshNet.Actors.Ingress;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Features.Ingress;

public interface IMeshIngress
{
    /// <summary>Lists the ingress ports, which every host forwards to services.</summary>
    Task<IngressRow[]> IngressAsync(CancellationToken cancellation);

    /// <inheritdoc cref="IngressConnections"/>
    Task<IngressConnections> ArrivalsAsync(PortRange port, CancellationToken cancellation);
}

internal sealed class MeshIngress(IMeshAccess mesh) : IMeshIngress
{
    /// <limit of="Hosts" beyond="trace may not verify which container answered">
    /// Recent connections of an ingress port that a host lists for a trace
    /// </limit>
    private const int ArrivalsMax = 4096;

    public async Task<IngressRow[]> IngressAsync(CancellationToken cancellation)
    {
        MeshView view = await mesh.AskAsync<MeshView>(GetMeshView.Instance, cancellation);
        IngressStatus status = await StatusAsync(cancellation);
        if (view.Edges.IsEmpty)
        {
            return IngressRows.WithCrashes(IngressRows.Of(status, view, mesh.Problems), view);
        }

        EdgesStatus edges = await mesh
            .AskAsync<EdgesActor, EdgesStatus>("the edges' actor", new GetEdgesStatus(), cancellation);
        IEnumerable<IngressRow> rows = status.Ports.Select(port => EdgePortRows.Of(port, edges, view, mesh.Problems));
        return IngressRows.WithCrashes(rows, view);
    }

    public async Task<IngressConnections> ArrivalsAsync(PortRange port, CancellationToken cancellation)
    {
        IngressStatus status = await StatusAsync(cancellation);
        (IPAddress Address, int Port)[] servers =
        [
            .. from route in status.Ports.Select(one => one.Route)
               where route.Ports.Contains(port)
               from target in route.AllTargets.Concat(route.AllIpv6Targets)
               where target.IsHere
               select (target.Address, target.Port + port.First - route.Port),
        ];
        using NetworkNamespace host = NetworkNamespace.OpenCurrent();
        using ConntrackOperations flows = ConntrackOperations.Open(host);
        long[] ids =
        [
            .. from flow in flows.List(IsOfPort, AddressFamily.Unspecified)
               where servers.Any(server => server.Address.Equals(flow.Responder))
               select BitConverter.ToUInt32(flow.Id.AsSpan()),
        ];
        return new([.. ids.Order().Take(ArrivalsMax)], IsComplete: ids.Length <= ArrivalsMax);

        // The proxy connects to the container's own port.
        bool IsOfPort(byte protocol, ushort number) =>
            protocol == (byte)ProtocolType.Tcp && (number == port.First || servers.Any(one => one.Port == number));
    }

    private Task<IngressStatus> StatusAsync(CancellationToken cancellation) =>
        mesh.AskAsync<IngressActor, IngressStatus>("the ingress actor", new GetIngressStatus(), cancellation);
}
