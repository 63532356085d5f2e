using MeshNet.Node.Contracts;
using MeshNet.Protocol.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Node.Api;

/// <summary>The part of the <see cref="MeshWideQuery"/> about ingress ports and policy. A mesh that uses neither is not queried.</summary>
internal sealed class ServiceQuery(IMeshControl control) : IDisposable
{
    /// <summary>Limit on the refusals in a response.</summary>
    /// <limit of="Management" beyond="the smallest counts are left out">Policy refusals on the web page</limit>
    private const int RefusalsMax = 100;

    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(4);

    private readonly SharedAnswers<MeshIngressRow[]> _ingress = new(TimeToLive);
    private readonly SharedAnswers<RefusalReport> _refusals = new(TimeToLive);

    public void Map(IEndpointRouteBuilder routes)
    {
        ManagementRoutes.Get(routes, "/meshnet/survey/ingress", ModelJson.Default.MeshIngressRowArray, context =>
            _ingress.GetAsync("", () => IngressAsync(context.RequestAborted), context.RequestAborted))
            .Describe("Lists the ingress ports, and on which hosts they work")
            .WithDescription("Cached for 4 s.");
        ManagementRoutes.Get(routes, "/meshnet/survey/refusals", ModelJson.Default.RefusalReport, context =>
            _refusals.GetAsync("", () => RefusalsAsync(context.RequestAborted), context.RequestAborted))
            .Describe("Lists what policies denied on all hosts within the last hour")
            .WithDescription($"Cached for 4 s. At most {RefusalsMax} rows, those with the most packets.");
    }

    public void Dispose()
    {
        _ingress.Dispose();
        _refusals.Dispose();
    }

    private async Task<MeshIngressRow[]> IngressAsync(CancellationToken cancellation)
    {
        IngressRow[] ports = await control.IngressAsync(cancellation).ConfigureAwait(false);
        if (ports.Length == 0)
        {
            return [];
        }

        List<(string Host, IngressRow[]? Ports)> hosts = [];
        await foreach (HostResult result in control.Hosts.AskAllAsync(HostQuestion.Get("/meshnet/ingress"), MeshWideQuery.Timeout, cancellation).ConfigureAwait(false))
        {
            hosts.Add((result.Host.Name, MeshWideQuery.Read(result, ModelJson.Default.IngressRowArray).Answer));
        }

        return [.. ports.Select(port => Merge(port, hosts))];
    }

    private static MeshIngressRow Merge(IngressRow port, List<(string Host, IngressRow[]? Ports)> hosts)
    {
        ILookup<string, string> byError = hosts.OrderBy(host => host.Host, StringComparer.Ordinal).ToLookup(host => ErrorOf(host.Ports), host => host.Host);
        return new(
            port.Port,
            port.Service,
            port.Containers,
            byError[""].Count(),
            [.. byError.Where(same => same.Key.Length > 0).Select(same => new IngressFailure(same.Key, [.. same]))])
        {
            Unverified = hosts.SelectMany(host => host.Ports ?? [])
                .FirstOrDefault(row => row.Port == port.Port && row.Unverified is not null)?.Unverified,
        };

        string ErrorOf(IngressRow[]? theirs) => theirs is null
            ? "cannot be checked, because the host is unreachable"
            : theirs.FirstOrDefault(row => row.Port == port.Port && row.Service == port.Service)?.Error ?? "is not known yet";
    }

    private async Task<RefusalReport> RefusalsAsync(CancellationToken cancellation)
    {
        MeshView view = await control.ViewAsync(cancellation).ConfigureAwait(false);
        MembershipView members = await control.MembersAsync(cancellation).ConfigureAwait(false);
        NodeId[] owners = [.. view.Networks.Values.SelectMany(WithPolicy).Select(endpoint => endpoint.Owner)];
        HostResult[] results = await Task.WhenAll(owners.Distinct().Where(owner => members.Members.GetValueOrDefault(owner) is { Status: not MemberStatus.Left })
            .Select(owner => control.Hosts.AskAsync(owner.ToString(), HostQuestion.Get("/meshnet/policy"), MeshWideQuery.Timeout, cancellation))).ConfigureAwait(false);
        (string Host, PolicyRow[]? Rows)[] hosts =
            [.. results.Select(result => (result.Host.Name, MeshWideQuery.Read(result, ModelJson.Default.PolicyRowArray).Answer)).OrderBy(
                host => host.Name, StringComparer.Ordinal)];
        RefusalRow[] refusals =
        [
            .. from host in hosts
               from row in host.Rows ?? []
               from refused in row.Refused
               orderby refused.Packets descending
               select new RefusalRow(host.Host, row.Network, refused.From, row.Container, refused.What, refused.Packets, row.DryRun),
        ];
        ImmutableArray<string> silent = [.. hosts.Where(host => host.Rows is null).Select(host => host.Host)];
        return new(owners.Length, [.. refusals.Take(RefusalsMax)], Math.Max(0, refusals.Length - RefusalsMax), silent);
    }

    private static IEnumerable<EndpointView> WithPolicy(NetworkView network)
    {
        NetworkPolicy policy = new(network);
        return network.Endpoints.Values.Where(endpoint => policy.Of(endpoint) is not null);
    }
}
