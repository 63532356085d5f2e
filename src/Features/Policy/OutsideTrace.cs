using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;

namespace MeshNet.Features.Policy;

/// <summary>Traces a connection from an address outside the mesh to a container, as far as its rules tell.</summary>
internal sealed class OutsideTrace : IFeatureTrace
{
    public string Name => "policy";

    public string Usage => "an outside client's address";

    public bool StartsOutside => true;

    public bool TryFindAddress(MeshView view, string destination, PortRange port, out IPAddress? address)
    {
        address = null;
        return false;
    }

    public TraceEnds FindEnds(MeshView view, string from, TraceTarget target)
    {
        (NetworkView network, EndpointView endpoint) = TraceSearch.FindContainer(view, target.Name)[0];
        PortRange port = target.Port ?? throw ControlException.BadRequest(
            $"{from} is outside of the mesh's networks, so name the container's port too, as in web:443");
        TraceEnd client = new(from, from, TracePair.NameOf(view, view.Self), IsHere: true, $"{view.Self}");
        TraceEnd server = TracePair.Show(view, endpoint) with { Name = target.Name };
        return new(network.Record.Name, client, server) { Port = $"{port}", Feature = Name };
    }

    public async Task<TraceReport> FollowAsync(TraceEnds ends, ITraceHosts hosts)
    {
        if (!hosts.IsPrivileged)
        {
            throw ControlException.BadRequest("only 'meshnet trace' takes an outside address as the client");
        }

        (string client, string server) = (ends.From.Name, ends.To.Name);
        string pair = $"{Uri.EscapeDataString(client)}/{Uri.EscapeDataString(server)}";
        string route = $"policy/{pair}?port={Uri.EscapeDataString(ends.Port!)}";
        (PolicyAnswer? answer, string error) = await hosts.AskAsync(ends.From, route, ModelJson.Default.PolicyAnswer);
        Problem? fault = answer switch
        {
            null => TraceCheck.NoReportFrom(ends.From, error),
            { Allowed: true } or { DryRun: true } => null,
            _ => TraceProblems.PortDenied.Raise(server, (server, ends.Port!, client)),
        };
        TraceStep step = TraceStep.Of(ends.To.Node, $"policy of {server}", answer?.Reason ?? "", fault);
        return TraceRun.Report(ends, [step], [], $"nothing was sent: only {client} itself can test the connection");
    }
}
