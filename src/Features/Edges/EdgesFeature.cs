using MeshNet.Actors.Edges;
using MeshNet.Actors.MeshNode;
using MeshNet.Cli.Edges;
using MeshNet.Daemon.Control;
using MeshNet.Linux.Edges;
using MeshNet.Protocol.Edges;

namespace MeshNet.Features.Edges;

public static class EdgesFeature
{
    public static readonly Feature Tunnels = new(Open, new ProblemFeature("Edges", [.. EdgeProblems.All]))
    {
        Question = new(MeshEdges.Actor, parts => parts.Of<EdgesActor>(), new GetEdgesStatus()),
        Status = (report, told) => told.Of<EdgesStatus>() is { } status && told.View is { } view
            ? report with { Edges = [.. MeshEdges.RowsOf(status, view)] }
            : report,
        Service = mesh => new MeshEdges(mesh),
        Routes = control => new EdgeRoutes(control.Service<IMeshEdges>()),
        Commands = (root, context) => root.Add(EdgeCommands.Create(context)),
        Doctor = EdgeCheck.RunAsync,
        Trace = new EdgeTrace(),
        Metrics = Observe,
        Kernel = EdgeObjects.Declare,
    };

    private static FeatureActor Open(HostResources host)
    {
        EdgeKernel kernel = host.Opened.Add(new EdgeKernel(host.Overlays, host.Store));
        int clientPort = host.Settings.Tunnel.ClientPort;
        bool probesPorts = host.Settings.Ingress.ProbesEdges;
        return FeatureActor.Of("edges", (_, parts) => new EdgesActor(kernel, parts.Mesh, clientPort, probesPorts));
    }

    private static void Observe(FigureReader read)
    {
        read.Gauge(
            "meshnet.edge.connected",
            "1 if the edge answers this host, has the rules of its newest file, and forwards.",
            now => Each(now, one => new() { { one.State == EdgeState.Connected ? 1 : 0, "edge", one.Edge.Name } }));
        read.Counter(
            "meshnet.edge",
            "Bytes received from and sent to each edge since this host last reconnected.",
            now => Each(now, one => new()
            {
                { one.Peer?.Received, "edge", one.Edge.Name, "direction", "received" },
                { one.Peer?.Sent, "edge", one.Edge.Name, "direction", "sent" },
            }),
            "By");
    }

    private static Values Each(Figures now, Func<EdgeStatus, Values> read) =>
        Values.Of(now.Told?.Of<EdgesStatus>()?.Edges, read);
}
