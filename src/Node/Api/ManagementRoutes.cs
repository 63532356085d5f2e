using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MeshNet.Node.Contracts;
using MeshNet.Node.Policy;
using MeshNet.Node.Trace;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Node.Api;

/// <summary>MeshNet's own routes, under /meshnet. Over TCP, write routes need a <see cref="WritePermission"/>. openapi.json describes each.</summary>
public static class ManagementRoutes
{
    public static void MapReading(IEndpointRouteBuilder routes, IMeshControl control)
    {
        Get(routes, "/meshnet/status", ModelJson.Default.StatusReport, context => control.StatusAsync(context.RequestAborted));
        Get(routes, "/meshnet/nodes", ModelJson.Default.NodeRowArray, context => NodesAsync(control, context.RequestAborted));
        Get(routes, "/meshnet/epoch", ModelJson.Default.EpochRow, async context =>
            Rows.Epoch(await control.AskAsync<EpochReport>(GetEpoch.Instance, context.RequestAborted).ConfigureAwait(false)));
        Get(routes, "/meshnet/key", ModelJson.Default.KeyStatus, async context =>
            Rows.Key(await control.AskAsync<KeyReport>(GetKeyReport.Instance, context.RequestAborted).ConfigureAwait(false)));
        Get(routes, "/meshnet/networks", ModelJson.Default.NetworkRowArray, async context =>
            Rows.Networks(await control.ViewAsync(context.RequestAborted).ConfigureAwait(false)));
        Get(routes, "/meshnet/networks/{name}", ModelJson.Default.NetworkInspectionArray, async context =>
            Rows.Inspect(await control.ViewAsync(context.RequestAborted).ConfigureAwait(false), Name(context)));
        Get(routes, "/meshnet/endpoints", ModelJson.Default.EndpointRowArray, async context =>
            Rows.Endpoints(await control.ViewAsync(context.RequestAborted).ConfigureAwait(false)));
        Get(routes, "/meshnet/vitals", ModelJson.Default.VitalsRow, _ => Task.FromResult(control.Vitals()));
        Get(
            routes,
            "/meshnet/address-space",
            ModelJson.Default.BlockRowArray,
            async context =>
            {
                GetAddressSpace request = new(context.Request.Query["network"].ToString());
                return Rows.Blocks(await control.AskAsync<AddressSpaceReport>(request, context.RequestAborted).ConfigureAwait(false));
            },
            query: "network");
        RequestDelegate description = DescribeAsync;
        routes.MapGet("/meshnet/openapi.json", description);
    }

    public static void MapWriting(IEndpointRouteBuilder routes, IMeshControl control)
    {
        Get(routes, "/meshnet/paths", ModelJson.Default.PathRowArray, async context =>
            Rows.Paths(await control.PathsAsync(context.RequestAborted).ConfigureAwait(false)));
        Get(routes, "/meshnet/doctor", ModelJson.Default.DiagnosisArray, context => control.ExamineAsync(context.RequestAborted));
        Get(routes, "/meshnet/config", ModelJson.Default.SettingRowArray, _ => Task.FromResult(control.Settings()));
        Get(routes, "/meshnet/trace/{from}/{to}", ModelJson.Default.TraceEnds, async context =>
        {
            MeshView view = await control.ViewAsync(context.RequestAborted).ConfigureAwait(false);
            return TraceSearch.Find(view, Value(context, "from"), Value(context, "to")).Show(view);
        });
        Get(routes, "/meshnet/trace/{from}/{to}/half", ModelJson.Default.TraceHalf, context =>
            control.TraceAsync(Value(context, "from"), Value(context, "to"), context.RequestAborted));
        Get(routes, "/meshnet/bridges", ModelJson.Default.BridgeRowArray, context => control.BridgesAsync(context.RequestAborted));
        Get(routes, "/meshnet/ingress", ModelJson.Default.IngressRowArray, context => control.IngressAsync(context.RequestAborted));
        Get(routes, "/meshnet/policy", ModelJson.Default.PolicyRowArray, context => control.PolicyAsync(context.RequestAborted));
        Get(
            routes,
            "/meshnet/policy/{from}/{to}",
            ModelJson.Default.PolicyAnswer,
            async context => PolicyQuestion.Answer(
                await control.ViewAsync(context.RequestAborted).ConfigureAwait(false),
                Value(context, "from"),
                Value(context, "to"),
                context.Request.Query["port"].ToString()),
            query: "port");
        Get(routes, "/meshnet/token", ModelJson.Default.Answer, async context =>
            new Answer(await control.JoinLineAsync(context.RequestAborted).ConfigureAwait(false)));
        Post(routes, "/meshnet/init", RequestJson.Default.InitRequest, (request, cancellation) => control.InitAsync(request.Advertise, cancellation));
        Post(routes, "/meshnet/join", RequestJson.Default.JoinCommand, control.JoinAsync);
        Post(routes, "/meshnet/nodes/remove", RequestJson.Default.RemoveNodes, control.RemoveNodesAsync);
        Post(routes, "/meshnet/log-level", RequestJson.Default.LogLevelRequest, (request, _) => Task.FromResult(control.SetLogLevel(request.Level)));
        Post(routes, "/meshnet/bridges", RequestJson.Default.BridgeRequest, (request, cancellation) => control.ExportBridgeAsync(request.Name, cancellation));
        Post(routes, "/meshnet/networks", RequestJson.Default.NetworkRequest, (request, cancellation) => CreateAsync(control, request, cancellation));
        RequestDelegate remove = async context =>
            await WriteAsync(context, await RemoveAsync(control, context).ConfigureAwait(false), ModelJson.Default.Answer).ConfigureAwait(false);
        RequestDelegate withdraw = async context =>
        {
            await control.AskAsync<Acknowledged>(new WithdrawBridge(Name(context)), context.RequestAborted).ConfigureAwait(false);
            await WriteAsync(context, new Answer($"withdrew {Name(context)}"), ModelJson.Default.Answer).ConfigureAwait(false);
        };
        routes.MapPost("/meshnet/admin/restart", Change(control.RestartAdminAsync));
        routes.MapPost("/meshnet/leave", Change(control.LeaveAsync));
        routes.MapPost("/meshnet/key/rotate", Change(cancellation => RotateAsync(control, cancellation)));
        routes.MapPost("/meshnet/tunnel/rotate", Change(control.RotateTunnelKeyAsync));
        routes.MapDelete("/meshnet/networks/{name}", remove);
        routes.MapDelete("/meshnet/bridges/{name}", withdraw);

        static RequestDelegate Change(Func<CancellationToken, Task<string>> change) => async context =>
            await WriteAsync(context, await ChangeAsync(context, change).ConfigureAwait(false), ModelJson.Default.Answer).ConfigureAwait(false);
    }

    /// <summary>The file is embedded, so it always matches this version.</summary>
    private static async Task DescribeAsync(HttpContext context)
    {
        using Stream document = typeof(ManagementRoutes).Assembly.GetManifestResourceStream("openapi.json")!;
        context.Response.ContentType = "application/json";
        await document.CopyToAsync(context.Response.Body, context.RequestAborted).ConfigureAwait(false);
    }

    private static async Task<NodeRow[]> NodesAsync(IMeshControl control, CancellationToken cancellation)
    {
        Task<MembershipView> members = control.MembersAsync(cancellation);
        Task<MeshView> view = control.ViewAsync(cancellation);
        Task<EpochReport> epoch = control.AskAsync<EpochReport>(GetEpoch.Instance, cancellation);
        await Task.WhenAll(members, view, epoch).ConfigureAwait(false);
        return Rows.Nodes(await members.ConfigureAwait(false), await view.ConfigureAwait(false), await epoch.ConfigureAwait(false));
    }

    private static async Task<Answer> RemoveAsync(IMeshControl control, HttpContext context)
    {
        await control.AskAsync<Acknowledged>(new CloseNetwork(Name(context)), context.RequestAborted).ConfigureAwait(false);
        return new Answer(Name(context));
    }

    private static async Task<string> CreateAsync(IMeshControl control, NetworkRequest request, CancellationToken cancellation)
    {
        ImmutableSortedDictionary<string, string> labels = request.Labels ?? ImmutableSortedDictionary<string, string>.Empty;
        ImmutableSortedDictionary<string, string> options = request.Options ?? ImmutableSortedDictionary<string, string>.Empty;
        ImmutableSortedDictionary<string, string> auxiliary = request.AuxiliaryAddresses ?? ImmutableSortedDictionary<string, string>.Empty;
        if (labels.Concat(options).Concat(auxiliary).FirstOrDefault(pair => pair.Value is null) is { Key: { } empty })
        {
            throw ControlException.BadRequest($"the value of '{empty}' is null: send a string");
        }

        if (request is { EnableIPv6: false, IPv6Subnet.Length: > 0 })
        {
            throw ControlException.BadRequest($"the subnet {request.IPv6Subnet} does nothing without --ipv6: add it, or leave out the subnet");
        }

        if (request.Subnet.Length == 0 && request.FurtherSubnets is [var further, ..])
        {
            throw ControlException.BadRequest($"the additional subnet {further} needs a first subnet: set Subnet as well");
        }

        if (!request.EnableIPv4 && request.Subnet.Length + request.IPRange.Length + auxiliary.Count > 0)
        {
            string idle = request.Subnet.Length > 0 ? $"subnet {request.Subnet}"
                : request.IPRange.Length > 0 ? $"range {request.IPRange}"
                : $"auxiliary address {auxiliary.First().Value}";
            throw ControlException.BadRequest($"the {idle} does nothing with --ipv4=false: leave one of them out");
        }

        if (request is { EnableIPv4: false, EnableIPv6: false })
        {
            throw ControlException.BadRequest("the network would carry neither IPv4 nor IPv6: leave out --ipv4=false, or add --ipv6");
        }

        CreateNetwork create = new(request.Name, request.Subnet, request.Internal, labels, options)
        {
            Ipv6 = request.EnableIPv6 ? request.IPv6Subnet : null,
            LeavesOutIpv4 = !request.EnableIPv4,
            Range = request.IPRange,
            Further = request.FurtherSubnets,
            Auxiliary = auxiliary,
        };
        return (await control.AskAsync<NetworkBound>(create, cancellation).ConfigureAwait(false)).Network.ToString();
    }

    private static async Task<string> RotateAsync(IMeshControl control, CancellationToken cancellation)
    {
        KeyStatus status = Rows.Key(await control.AskAsync<KeyReport>(RotateKey.Instance, cancellation).ConfigureAwait(false));
        return $"new key {status.Key} for {string.Join(", ", status.Hosts.Select(host => host.Reachable ? host.Name : $"{host.Name} (when it comes back)"))}: "
            + "'meshnet key status' shows each host's progress, and 'meshnet token' prints the new token when it is in use";
    }

    /// <summary>Handles a command that takes no body.</summary>
    private static async Task<Answer> ChangeAsync(HttpContext context, Func<CancellationToken, Task<string>> change)
    {
        if (context.Request.ContentLength > 0)
        {
            throw ControlException.BadRequest($"{context.Request.Path} takes no body");
        }

        return new Answer(await change(context.RequestAborted).ConfigureAwait(false));
    }

    private static string Name(HttpContext context) => Value(context, "name");

    internal static string Value(HttpContext context, string key) => (string?)context.GetRouteValue(key) ?? "";

    /// <param name="query">The only query parameter allowed.</param>
    internal static void Get<T>(IEndpointRouteBuilder routes, string path, JsonTypeInfo<T> type, Func<HttpContext, Task<T>> work, string query = "")
    {
        RequestDelegate handler = async context =>
        {
            if (context.Request.Query.Keys.FirstOrDefault(key => key != query) is { } unknown)
            {
                throw ControlException.BadRequest($"{context.Request.Path} takes no parameter '{unknown}'");
            }

            await WriteAsync(context, await work(context).ConfigureAwait(false), type).ConfigureAwait(false);
        };
        routes.MapGet(path, handler);
    }

    private static void Post<T>(IEndpointRouteBuilder routes, string path, JsonTypeInfo<T> type, Func<T, CancellationToken, Task<string>> work)
        where T : class
    {
        RequestDelegate handler = async context =>
        {
            T body = await ReadAsync(context, type).ConfigureAwait(false);
            Answer answer = new(await work(body, context.RequestAborted).ConfigureAwait(false));
            await WriteAsync(context, answer, ModelJson.Default.Answer).ConfigureAwait(false);
        };
        routes.MapPost(path, handler);
    }

    private static Task WriteAsync<T>(HttpContext context, T value, JsonTypeInfo<T> type) =>
        context.Response.WriteAsJsonAsync(value, type, cancellationToken: context.RequestAborted);

    private static async Task<T> ReadAsync<T>(HttpContext context, JsonTypeInfo<T> type)
        where T : class
    {
        HttpRequest request = context.Request;
        if (!request.HasJsonContentType())
        {
            throw new ControlException(
                StatusCodes.Status415UnsupportedMediaType, $"{request.Path} takes a body of application/json, not '{request.ContentType}'");
        }

        try
        {
            return await JsonSerializer.DeserializeAsync(request.Body, type, context.RequestAborted).ConfigureAwait(false)
                ?? throw ControlException.BadRequest("the body is null: send a JSON object");
        }
        catch (JsonException error)
        {
            string what = error.Message.Replace($"{typeof(T).Namespace}.", "", StringComparison.Ordinal);
            throw ControlException.BadRequest($"the body is not the JSON that {request.Path} takes: {what}");
        }
    }
}
