using MeshNet.Actors.Egress;
using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;
using MeshNet.Features.Edges;
using MeshNet.Features.Ingress;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Egress;

/// <summary>Traces a connection from a container to an address outside of the mesh's networks.</summary>
internal sealed class EgressTrace : IFeatureTrace
{
    private static readonly IngressTrace s_ingress = new();

    public string Name => "egress";

    public string Usage => "an outside ADDRESS:PORT or NAME:PORT";

    public bool TryFindAddress(MeshView view, string destination, PortRange port, out IPAddress? address)
    {
        address = EgressApi.FindOutside(view, destination);
        return address is not null;
    }

    public TraceEnds? FindEnds(MeshView view, string from, TraceTarget target)
    {
        IPAddress? address = EgressApi.FindOutside(view, target.Name);
        bool isName = target.Port is not null && EgressApi.FindName(view, target.Name) is not null;
        if (from == TraceTarget.ThisHost || (address is null && !isName))
        {
            return null;
        }

        EndpointView endpoint = TraceSearch.FindOne(view, from);
        PortRange port = target.Port ?? throw ControlException.BadRequest(
            $"{address} is outside of the mesh's networks, so name a port too, as in {new IPEndPoint(address!, 443)}");
        if (address is not null && IsIngress(view, address, port))
        {
            // Where a list may forbid the connection, it is checked before the ingress port's own steps.
            bool mayHaveList = endpoint.IsContainer && view.AttributeOf(endpoint.Owner, EgressActor.HasLists) != "";
            return mayHaveList && s_ingress.FindEnds(view, from, target) is { } entry
                ? entry with { Feature = Name, To = entry.To with { Name = $"{address}" } }
                : null;
        }

        TraceEnd start = TracePair.Show(view, endpoint);
        string destination = address?.ToString() ?? target.Name;
        TraceEnd end = start with { Endpoint = destination, Name = destination };
        return new(EgressApi.NetworksOf(view, endpoint)[0].Name, start, end) { Port = $"{port}", Feature = Name };
    }

    public async Task<TraceReport> FollowAsync(TraceEnds ends, ITraceHosts hosts)
    {
        TraceEnd from = ends.From;
        if (AddressText.Address(ends.To.Name) is null && !hosts.IsPrivileged)
        {
            throw ControlException.BadRequest("only 'meshnet trace' looks up a domain name in a container");
        }

        string route = EgressApi.RouteOf(from.Endpoint, ends.To.Name, ends.Port!);
        (PolicyAnswer? answer, string error) =
            await hosts.AskAsync(from, route, ModelJson.Default.PolicyAnswer);
        Problem? fault = answer switch
        {
            null when error.Contains(EgressApi.Unresolved, StringComparison.Ordinal) =>
                throw new CliException(error),
            null => TraceCheck.NoReportFrom(from, error),
            { Bypass: { } bypass } => EgressProblems.NotEnforced.Raise(from.Name, (from.Name, bypass)),
            { Allowed: true } or { DryRun: true } => null,
            _ => EgressProblems.Denied.Raise(from.Name, (from.Name, $"{answer.To} on {answer.Port}", answer.Reason)),
        };
        TraceStep list = TraceStep.Of(from.Node, $"egress list of {from.Name}", answer?.Reason ?? "", fault);
        if (fault is not null)
        {
            return TraceRun.Report(ends, [list], [], null);
        }

        if (answer!.NeedsLookup)
        {
            string why = $"nothing was sent: no lookup by {from.Name} has opened {answer.Address} yet";
            return TraceRun.Report(ends, [list], [], why);
        }

        ends = ends with { To = ends.To with { Endpoint = answer.Address ?? ends.To.Endpoint } };
        bool isMeshHost = AddressText.Address(ends.To.Endpoint) is null;
        if (isMeshHost)
        {
            return await s_ingress.FollowAsync(ends, hosts);
        }

        // Otherwise any reader of the web page could scan the ports of a LAN.
        if (!hosts.IsPrivileged)
        {
            return TraceRun.Report(ends, [list], [], "only 'meshnet trace' connects to an outside address");
        }

        return await ConnectAsync(ends, hosts, list, answer);
    }

    private static async Task<TraceReport> ConnectAsync(
        TraceEnds ends, ITraceHosts hosts, TraceStep list, PolicyAnswer answer)
    {
        TraceEnd from = ends.From;
        (TraceConnection? attempt, string silence) =
            await ConnectionCheck.AskAsync(hosts, from, from, ends.To, ends.Port);
        if (attempt is { Error: { } failure, Unrouted: false } && answer.Exit is { } exit)
        {
            Problem? broken = await EdgeTrace.FindFaultAsync(hosts, from, exit);
            broken ??= answer.ExitUnreachable ? EgressProblems.ExitDead.Raise(exit, exit) : null;
            if (broken is not null)
            {
                return TraceRun.Report(ends, [list, TraceStep.Of(from.Node, $"path to {exit}", "", broken)], [], null);
            }

            attempt = attempt with { Error = $"{failure} (through {exit}, which may be the cause)" };
        }

        ConnectionCheck check = ConnectionCheck.Of(from, ends.To, ends.Port!, attempt, silence);
        string? passed = attempt is { Unrouted: true } ? null : answer.Exit;
        TraceStep connection =
            await EgressObstacles.ExplainAsync(hosts, ends, check.Step, passed);
        return TraceRun.Report(ends, [list, connection], [], check.Unverified);
    }

    private static bool IsIngress(MeshView view, IPAddress address, PortRange port)
    {
        IngressServices services = new();
        services.Follow(view);
        return view.Nodes.Values.Any(host => host.Vtep.Equals(address))
            && services.All.Any(service => service.Ports.Contains(port));
    }
}
