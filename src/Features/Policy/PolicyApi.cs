using System.Text.Json.Serialization.Metadata;
using MeshNet.Actors.Policy;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using MeshNet.Diagnostics.Trace;
using MeshNet.Protocol.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Features.Policy;

/// <summary>The HTTP routes for policies. A mesh that has none is not queried.</summary>
internal sealed class PolicyApi(IMeshControl control) : IFeatureRoutes, IDisposable
{
    /// <summary>Limit on the refusals in a response.</summary>
    /// <limit of="Management" beyond="the smallest counts are left out">Policy refusals on the web page</limit>
    private const int RefusalsMax = 100;

    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(4);

    private readonly SharedAnswers<RefusalReport> _refusals = new(TimeToLive);
    private readonly SharedAnswers<ConnectionReport> _connections = new(TimeToLive);

    private IEnumerable<IFeaturePolicy> Parts => control.Features.Select(one => one.Policy).OfType<IFeaturePolicy>();

    public void Map(IEndpointRouteBuilder reading, IEndpointRouteBuilder writing)
    {
        JsonRoutes.Get(writing, "/meshnet/policy", ModelJson.Default.PolicyRowArray, ListAsync)
            .Describe("Lists this host's containers that have a policy, and the packets denied");
        JsonRoutes.Get(writing, "/meshnet/policy/{from}/{to}", ModelJson.Default.PolicyAnswer, ExplainAsync, "port")
            .Describe(
                "Says whether a container, or an outside address, may connect to a container, and why",
                RouteParameter.From,
                RouteParameter.To,
                new("port", "A port of the second container", "53/udp") { IsRequired = true });
        JsonRoutes.Get(reading, "/meshnet/survey/refusals", ModelJson.Default.RefusalReport, context =>
            _refusals.GetAsync("", () => RefusalsAsync(context.RequestAborted), context.RequestAborted))
            .Describe("Lists what policies denied on all hosts within the last hour")
            .WithDescription($"Cached for 4 s. At most {RefusalsMax} rows, those with the most packets.")
            .AsPrivate();
        JsonRoutes.Get(writing, "/meshnet/connections", ModelJson.Default.ContainerAccessArray, context =>
                control.Service<IMeshPolicy>().ConnectionsAsync(context.RequestAborted))
            .Describe("Lists the rules and the recorded connections of this host's containers");
        JsonRoutes.Get(reading, "/meshnet/survey/connections", ModelJson.Default.ConnectionReport, context =>
            _connections.GetAsync("", () => ConnectionsAsync(context.RequestAborted), context.RequestAborted))
            .Describe("Lists the rules and the recorded connections of the containers of all hosts")
            .WithDescription("Cached for 4 s.")
            .AsPrivate();
    }

    public void Dispose()
    {
        _refusals.Dispose();
        _connections.Dispose();
    }

    private static IEnumerable<NodeId> HostsWithHistory(MeshView view) =>
        view.Attributes.Keys.Where(host => view.AttributeOf(host, ConnectionsActor.HasHistory).Length > 0);

    private Task<PolicyRow[]> ListAsync(HttpContext context) =>
        control.Service<IMeshPolicy>().PolicyAsync(context.RequestAborted);

    /// <returns>By host name. The rows of a host that does not respond are null.</returns>
    private async Task<(string Host, T[]? Rows)[]> AskAsync<T>(
        IEnumerable<NodeId> hosts, string route, JsonTypeInfo<T[]> type, CancellationToken cancellation)
    {
        MembershipView members = await control.MembersAsync(cancellation);
        IEnumerable<Task<HostResult>> questions =
            from host in hosts
            where members.Members.GetValueOrDefault(host) is { Status: not MemberStatus.Left }
            select control.Hosts.AskAsync($"{host}", HostQuestion.Get(route), HostAnswers.Timeout, cancellation);
        return
        [
            .. (await Task.WhenAll(questions))
                .Select(result => (result.Host.Name, HostAnswers.Read(result, type).Answer))
                .OrderBy(host => host.Name, StringComparer.Ordinal),
        ];
    }

    private async Task<ConnectionReport> ConnectionsAsync(CancellationToken cancellation)
    {
        MeshView view = await control.ViewAsync(cancellation);
        (string Host, ContainerAccess[]? Rows)[] hosts =
            await AskAsync(HostsIn(view), "/meshnet/connections", ModelJson.Default.ContainerAccessArray, cancellation);
        IEnumerable<VirtualIpRow> virtualIps =
            from network in view.Networks.Values
            where !network.IsIpamOnly
            from named in network.NamedAddresses
            select new VirtualIpRow(network.Record.Name, named.Name, Ipv4.ToText(named.Address));
        return new(
            [.. hosts.SelectMany(host => host.Rows ?? [])],
            [.. virtualIps],
            [.. hosts.Where(host => host.Rows is null).Select(host => host.Host)]);
    }

    private IEnumerable<NodeId> HostsIn(MeshView view) => view.Networks.Values.SelectMany(WithPolicy)
        .Select(endpoint => endpoint.Owner)
        .Union(Parts.SelectMany(part => part.HostsIn(view)))
        .Union(HostsWithHistory(view));

    private async Task<PolicyAnswer> ExplainAsync(HttpContext context)
    {
        string from = JsonRoutes.Value(context, "from");
        string to = JsonRoutes.Value(context, "to");
        string port = context.Request.Query["port"].ToString();
        CancellationToken cancellation = context.RequestAborted;
        MeshView view = await control.ViewAsync(cancellation);
        if (TraceSearch.FindOutsider(view, from) is { } client)
        {
            return OutsideQuestion.Answer(view, client, to, port);
        }

        foreach (IFeaturePolicy part in Parts)
        {
            if (await part.ExplainAsync(control, from, to, port, cancellation) is { } answer)
            {
                return answer;
            }
        }

        return PolicyQuestion.Answer(view, from, to, port);
    }

    private async Task<RefusalReport> RefusalsAsync(CancellationToken cancellation)
    {
        MeshView view = await control.ViewAsync(cancellation);
        NodeId[] owners = [.. view.Networks.Values.SelectMany(WithPolicy).Select(endpoint => endpoint.Owner)];
        (string Host, PolicyRow[]? Rows)[] hosts =
            await AskAsync(HostsIn(view), "/meshnet/policy", ModelJson.Default.PolicyRowArray, cancellation);
        RefusalRow[] refusals =
        [
            .. from host in hosts
               from row in host.Rows ?? []
               from refused in row.Refused
               orderby refused.Packets descending
               let to = refused.To ?? row.Container
               select new RefusalRow(
                   host.Host, row.Network, refused.From, to, refused.What, refused.Packets, row.DryRun)
               {
                   Name = refused.Name,
               },
        ];
        ImmutableArray<string> silent = [.. hosts.Where(host => host.Rows is null).Select(host => host.Host)];
        int unreported = owners.Count(owner => silent.Contains(view.Nodes.GetValueOrDefault(owner)?.Name ?? ""));
        int policies = unreported + hosts.Sum(host => host.Rows?.Length ?? 0);
        return new(policies, [.. refusals.Take(RefusalsMax)], Math.Max(0, refusals.Length - RefusalsMax), silent);
    }

    private static IEnumerable<EndpointView> WithPolicy(NetworkView network)
    {
        NetworkPolicy policy = new(network);
        return network.Endpoints.Values.Where(endpoint => policy.Of(endpoint) is not null);
    }
}
