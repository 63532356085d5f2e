using MeshNet.Contracts;
using MeshNet.Diagnostics.Doctor;
using MeshNet.Protocol.Edges;

namespace MeshNet.Features.Edges;

/// <summary>The doctor's check of edges, which has the daemon test every TCP port from outside.</summary>
internal static class EdgeCheck
{
    /// <summary>The daemon's problems, which the doctor prints too, name the edges that are not connected.</summary>
    public static async Task<Diagnosis?> RunAsync(ExaminedHost host)
    {
        if (host.Mesh.Edges.IsEmpty)
        {
            return null;
        }

        try
        {
            return Evaluate(await host.Daemon
                .GetAsync(EdgeRoutes.TestPath, ModelJson.Default.EdgeRowArray, CancellationToken.None));
        }
        catch (CliException failure)
        {
            return new("edges", $"their ports could not be tested: {failure.Message}", []) { IsIncomplete = true };
        }
    }

    private static Diagnosis? Evaluate(EdgeRow[] edges)
    {
        EdgeRow[] connected = [.. edges.Where(edge => edge.State == EdgeRow.Connected)];
        Problem[] problems =
        [
            .. edges.SelectMany(edge => edge.ClosedPorts, (edge, port) => EdgeProblems.Closed(edge.Name, port)),
            .. edges.SelectMany(edge => edge.TakenPorts, (edge, port) => EdgeProblems.Taken(edge.Name, port)),
        ];
        bool isIncomplete = connected.Length < edges.Length || connected.Any(edge => !Untested(edge).IsEmpty);
        Diagnosis diagnosis = Diagnosis.Of("edges", string.Join("; ", connected.Select(Describe)), problems);
        return connected.Length + problems.Length == 0 ? null : diagnosis with { IsIncomplete = isIncomplete };
    }

    private static ImmutableArray<string> Untested(EdgeRow edge) =>
        [.. edge.Ports.Except([.. edge.WorkingPorts, .. edge.ClosedPorts, .. edge.TakenPorts])];

    private static string Describe(EdgeRow edge)
    {
        string working =
            edge.WorkingPorts.IsEmpty ? "" : $", reached from outside at {Printable.List(edge.WorkingPorts)}";
        string untested = Untested(edge).IsEmpty ? "" : $", not tested at {Printable.List(Untested(edge))}";
        return $"{edge.Name} is {edge.Summary()}{working}{untested}";
    }
}
