using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using MeshNet.Diagnostics.Trace;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Features.Ingress;

/// <summary>The HTTP routes for ingress ports. A mesh that has none is not queried.</summary>
internal sealed class IngressApi(IMeshControl control) : IFeatureRoutes, IDisposable
{
    private readonly IMeshIngress _own = control.Service<IMeshIngress>();
    private readonly SharedAnswers<MeshIngressRow[]> _ingress = new(TimeSpan.FromSeconds(4));

    public void Map(IEndpointRouteBuilder reading, IEndpointRouteBuilder writing)
    {
        JsonRoutes.Get(writing, "/meshnet/ingress", ModelJson.Default.IngressRowArray, context =>
                _own.IngressAsync(context.RequestAborted))
            .Describe("Lists the ingress ports, and whether they work on this host");
        JsonRoutes.Get(writing, "/meshnet/ingress-connections/{port}", ModelJson.Default.IngressConnections, context =>
                _own.ArrivalsAsync(TraceTarget.ParsePort(JsonRoutes.Value(context, "port")), context.RequestAborted))
            .Describe(
                "Lists the recent connections of an ingress port to this host's containers",
                new RouteParameter("port", "A TCP port", "443"));
        JsonRoutes.Get(reading, "/meshnet/survey/ingress", ModelJson.Default.MeshIngressRowArray, context =>
            _ingress.GetAsync("", () => IngressAsync(context.RequestAborted), context.RequestAborted))
            .Describe("Lists the ingress ports, and on which hosts they work")
            .WithDescription("Cached for 4 s.");
    }

    public void Dispose() => _ingress.Dispose();

    private async Task<MeshIngressRow[]> IngressAsync(CancellationToken cancellation)
    {
        IngressRow[] ports = await _own.IngressAsync(cancellation);
        if (ports.Length == 0)
        {
            return [];
        }

        List<(Member Host, IngressRow[]? Ports)> hosts = [];
        await foreach (HostResult result in control.Hosts
            .AskAllAsync(HostQuestion.Get("/meshnet/ingress"), HostAnswers.Timeout, cancellation))
        {
            hosts.Add((result.Host, HostAnswers.Read(result, ModelJson.Default.IngressRowArray).Answer));
        }

        return [.. ports.Select(port => Merge(port, hosts))];
    }

    private static MeshIngressRow Merge(IngressRow port, List<(Member Host, IngressRow[]? Ports)> hosts)
    {
        ILookup<string, string> byError = hosts.OrderBy(host => host.Host.Name, StringComparer.Ordinal)
            .ToLookup(host => ErrorOf(host.Host, host.Ports), host => host.Host.Name);

        // A port that some hosts close on purpose has failed there only if it works nowhere.
        bool isOpen = byError.Contains("");
        IngressRow[] working =
            [.. hosts.SelectMany(host => host.Ports ?? []).Where(row => row.Port == port.Port && row.Error == "")];
        return new(
            port.Port,
            port.Service,
            port.Containers,
            byError[""].Count(),
            [.. byError.Where(same => IsFailure(same.Key)).Select(same => new IngressFailure(same.Key, [.. same]))])
        {
            Edges = [.. working.SelectMany(row => row.Edges).Distinct().Order(StringComparer.Ordinal)],
            OnlyForEdges = working.Count(row => row is { Open: false, Edges.IsEmpty: false }),
            Unverified = hosts.SelectMany(host => host.Ports ?? [])
                .FirstOrDefault(row => row.Port == port.Port && row.Unverified is not null)?.Unverified,
        };

        bool IsFailure(string error) =>
            error.Length > 0 && !(isOpen && error.StartsWith(IngressRows.Closed, StringComparison.Ordinal));

        string ErrorOf(Member host, IngressRow[]? theirs) => theirs is null
            ? $"cannot be checked, because the host {SilenceOf(host)}"
            : theirs.FirstOrDefault(row => row.Port == port.Port && row.Service == port.Service)?.Error ?? "is not known yet";
    }

    private static string SilenceOf(Member host) => host switch
    {
        { Status: not MemberStatus.Alive } => "is unreachable",
        _ when host.Admin == AdminPosition.None => "cannot be asked while its meshnet.admin.enabled is off",
        _ => "did not respond",
    };
}
