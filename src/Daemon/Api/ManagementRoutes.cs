using System.Text.Json;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using MeshNet.Diagnostics.Probes;
using MeshNet.Diagnostics.Trace;
using MeshNet.Docker.Engine;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Networks;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using static MeshNet.Daemon.Http.JsonRoutes;

namespace MeshNet.Daemon.Api;

/// <summary>MeshNet's own routes, under /meshnet. Over TCP, write routes need a <see cref="WritePermission"/>.</summary>
public static class ManagementRoutes
{
    private static readonly RouteParameter s_network = new("name", "A network's name or id", "demo");

    public static void MapReading(IEndpointRouteBuilder routes, IMeshControl control)
    {
        Get(routes, "/meshnet/status", ModelJson.Default.StatusReport, context => StatusAsync(control, context))
            .Describe("Shows the state of this host and what is wrong");
        Get(routes, "/meshnet/nodes", ModelJson.Default.NodeRowArray, context => NodesAsync(control, context.RequestAborted))
            .Describe("Lists the hosts");
        Get(routes, "/meshnet/epoch", ModelJson.Default.EpochRow, async context =>
            Rows.Epoch(await control.AskAsync<EpochReport>(GetEpoch.Instance, context.RequestAborted)))
            .Describe("Shows the epoch's voters and the progress of host removals");
        Get(routes, "/meshnet/key", ModelJson.Default.KeyStatus, async context =>
            Rows.Key(await control.AskAsync<KeyReport>(GetKeyReport.Instance, context.RequestAborted)))
            .Describe("Shows which key each host uses");
        Get(routes, "/meshnet/networks", ModelJson.Default.NetworkRowArray, async context =>
            Rows.Networks(await control.ViewAsync(context.RequestAborted)))
            .Describe("Lists the networks");
        Get(routes, "/meshnet/networks/{name}", ModelJson.Default.NetworkInspectionArray, async context =>
            Rows.Inspect(await control.ViewAsync(context.RequestAborted), Name(context)))
            .Describe("Shows a network as Docker does, with the containers of all hosts", s_network);
        Get(routes, "/meshnet/endpoints", ModelJson.Default.EndpointRowArray, async context =>
            Rows.Endpoints(await control.ViewAsync(context.RequestAborted)))
            .Describe("Lists the containers of all hosts");
        Get(routes, "/meshnet/vitals", ModelJson.Default.VitalsRow, _ => Task.FromResult(control.Vitals()))
            .Describe("Shows the daemon's uptime, memory and clock");
        Get(
            routes,
            "/meshnet/address-space",
            ModelJson.Default.BlockRowArray,
            async context =>
            {
                GetAddressSpace request = new(context.Request.Query["network"].ToString());
                return Rows.Blocks(await control.AskAsync<AddressSpaceReport>(request, context.RequestAborted));
            },
            query: "network")
            .Describe("Shows which host owns which block of addresses",
                new RouteParameter("network", "A network's name; without it, the pool that automatic subnets come from", "demo"));
        RequestDelegate description = DescribeAsync;
        routes.MapGet("/meshnet/openapi.json", description).Returns<JsonElement>().Describe("The OpenAPI description");
    }

    public static void MapWriting(IEndpointRouteBuilder routes, IMeshControl control)
    {
        Get(routes, "/meshnet/paths", ModelJson.Default.PathRowArray, async context =>
        {
            CancellationToken aborted = context.RequestAborted;
            PathRow[] probed = Rows.Paths(await control.PathsAsync(aborted), await control.ViewAsync(aborted));
            return Rows.WithBlocked(probed, await control.KnownPathsAsync(aborted));
        })
            .Describe("Probes the paths between this host and all others, which takes up to two seconds");
        Get(routes, "/meshnet/pings", ModelJson.Default.PingRowArray, context => control.PingsAsync(context.RequestAborted))
            .Describe("Pings the hosts that this one has a plain path to, and finds the largest packet that passes");
        Get(routes, "/meshnet/doctor", ModelJson.Default.DiagnosisArray, context => control.ExamineAsync(context.RequestAborted))
            .Describe("Runs the checks of meshnet doctor, which takes some seconds");
        Get(routes, "/meshnet/config", ModelJson.Default.SettingRowArray, _ => Task.FromResult(control.Settings()))
            .Describe("Lists the effective settings, without secrets");
        Get(routes, "/meshnet/trace/{from}/{to}", ModelJson.Default.TraceEnds, context =>
            TraceEndsQuery.FindAsync(control, Value(context, "from"), Value(context, "to"), context.RequestAborted))
            .Describe("Resolves the two containers of a trace", RouteParameter.From, RouteParameter.To);
        Get(routes, "/meshnet/trace/{from}/{to}/half", ModelJson.Default.TraceHalf, context =>
            control.TraceAsync(Value(context, "from"), Value(context, "to"), context.RequestAborted))
            .Describe("Shows this host's half of a trace from a local container", RouteParameter.From, RouteParameter.To)
            .WithDescription("Takes some seconds if the containers cannot reach each other.");
        Get(
            routes,
            "/meshnet/trace/{from}/{to}/connection",
            ModelJson.Default.TraceConnection,
            context => ConnectAsync(control, context),
            query: "port")
            .Describe(
                "Tests the ends of a connection that are on this host",
                RouteParameter.From,
                RouteParameter.To,
                new("port", "The destination port; without it, one that the policy allows", "5432"));
        Get(routes, "/meshnet/dial/{host}", ModelJson.Default.TraceConnection, async context =>
        {
            MembershipView members = await control.MembersAsync(context.RequestAborted);
            return await ConnectionProbe.DialAsync(members, Value(context, "host"));
        })
            .Describe(
                "Connects to an open host's advertised address; tries nothing for any other host",
                new RouteParameter("host", "The host's whole id", "0dcb78f97a4f0712b2757562b35f6b40"));
        MapChanges(routes, control);
        TokenRoutes.Map(routes, control);
    }

    private static async Task<TraceConnection> ConnectAsync(IMeshControl control, HttpContext context)
    {
        MeshView view = await control.ViewAsync(context.RequestAborted);

        // A running container is found at once.
        CgroupProcesses processes = new(new() { Limit = TimeSpan.FromMilliseconds(300) }, TimeProvider.System);
        ConnectionProbe probe = new(
            view, DaemonFeature.TracesOf(control.Features), id => processes.FindAsync(id, context.RequestAborted));
        string port = context.Request.Query["port"].ToString();
        return await probe.RunAsync(Value(context, "from"), Value(context, "to"), port);
    }

    private static void MapChanges(IEndpointRouteBuilder routes, IMeshControl control)
    {
        Post(routes, "/meshnet/init", RequestJson.Default.InitRequest, """{"Advertise": "192.0.2.10"}""", control.InitAsync)
            .Describe("Creates a mesh and returns the command that adds another host");
        Post(routes, "/meshnet/join", RequestJson.Default.JoinCommand, """{"Token": "MNET1-…", "Address": "192.0.2.20"}""", control.JoinAsync)
            .Describe("Joins this host to a mesh");

        // The client may be connected through the host that it locks out.
        Post(
            routes,
            "/meshnet/nodes/remove",
            RequestJson.Default.RemoveNodes,
            """{"Nodes": ["docker-node3"], "AssertOff": false}""",
            (request, _) => control.RemoveNodesAsync(request, CancellationToken.None))
            .Describe("Removes hosts that are gone for good");
        Post(routes, "/meshnet/log-level", RequestJson.Default.LogLevelRequest, """{"Level": "debug"}""", (request, _) => Task.FromResult(control.SetLogLevel(request.Level)))
            .Describe("Changes the log level");
        Post(routes, "/meshnet/networks", RequestJson.Default.NetworkRequest, """{"Name": "demo", "EnableIPv6": true}""",
            (request, cancellation) => CreateAsync(control, request, cancellation))
            .Describe("Creates a network and returns its id");
        RequestDelegate remove = async context =>
        {
            RemovedNetwork removed = await RemoveAsync(control, context);
            await WriteAsync(context, removed, ModelJson.Default.RemovedNetwork);
        };
        Post(routes, "/meshnet/admin/restart", control.RestartAdminAsync).Describe("Restarts this host's admin system and nothing else");
        Post(routes, "/meshnet/detach", control.DetachLabelledAsync)
            .Describe("Detaches this host's labelled containers until the daemon restarts, so that the host can leave");

        // A leave or a rejoin cannot be undone, so it goes on if its client's terminal is lost.
        Post(routes, "/meshnet/leave", _ => control.LeaveAsync(CancellationToken.None))
            .Describe("Takes this host out of its mesh");
        Post(routes, "/meshnet/rejoin", _ => control.RejoinAsync(RejoinKind.Confirmed, CancellationToken.None))
            .Describe("Lets a restored host take over from its former id, which is asserted off");
        Post(routes, "/meshnet/rejoin/clone", _ => control.RejoinAsync(RejoinKind.Clone, CancellationToken.None))
            .Describe("Makes a clone a host of its own");
        Post(routes, "/meshnet/key/rotate", cancellation => RotateAsync(control, cancellation)).Describe("Rotates the mesh key");
        Post(routes, "/meshnet/encrypt", control.EncryptPathsAsync).Describe("Tests the tunnels of the paths that are still in clear after an upgrade");
        Post(routes, "/meshnet/tunnel/rotate", control.RotateTunnelKeyAsync).Describe("Rotates this host's WireGuard key pair");
        routes.MapDelete("/meshnet/networks/{name}", remove).Returns<RemovedNetwork>()
            .Describe("Deletes a network", s_network with { Description = "A network's name" });
    }

    /// <summary>The file is embedded, so it always matches this version.</summary>
    private static async Task DescribeAsync(HttpContext context)
    {
        using Stream document = typeof(ManagementRoutes).Assembly.GetManifestResourceStream("openapi.json")!;
        context.Response.ContentType = "application/json";
        await document.CopyToAsync(context.Response.Body, context.RequestAborted);
    }

    private static async Task<StatusReport> StatusAsync(IMeshControl control, HttpContext context)
    {
        StatusReport status = await control.StatusAsync(context.RequestAborted);
        return PrivateRecords.AreWithheld(context) ? status.WithoutPrivateNotices() : status;
    }

    private static async Task<NodeRow[]> NodesAsync(IMeshControl control, CancellationToken cancellation)
    {
        Task<MembershipView> members = control.MembersAsync(cancellation);
        Task<MeshView> view = control.ViewAsync(cancellation);
        Task<EpochReport> epoch = control.AskAsync<EpochReport>(GetEpoch.Instance, cancellation);
        Task<PathAnswers> paths = control.KnownPathsAsync(cancellation);
        Task<KeyReport> key = control.AskAsync<KeyReport>(GetKeyReport.Instance, cancellation);
        await Task.WhenAll(members, view, epoch, paths, key);
        NodeRow[] rows = Rows.Nodes(
            await members, await view, await epoch, control.LastSeen, await paths);
        Dictionary<string, CredentialRow> credentials =
            (await key).Admission?.Hosts.ToDictionary(host => host.Key.ToString(), host => CredentialRow.Of(host.Value)) ?? [];
        return [.. rows.Select(row => row with { AdmittedWith = credentials.GetValueOrDefault(row.Id) })];
    }

    private static async Task<RemovedNetwork> RemoveAsync(IMeshControl control, HttpContext context)
    {
        MeshView view = await control.AskAsync<MeshView>(GetMeshView.Instance, context.RequestAborted);
        NetworkId? network = view.Networks.Values.OpenByName(Name(context))?.Id;
        ILookup<bool, string> byHasOthers = ClientView.All(view)
            .Where(client => client.Endpoints.Any(own => own.Network.Id == network))
            .ToLookup(client => client.Endpoints.Count(own => !own.Network.Closing) > 1, client => client.Name);
        await control.AskAsync<Acknowledged>(new CloseNetwork(Name(context)), context.RequestAborted);
        await control.AskAsync<Acknowledged>(new AwaitPeers(network), context.RequestAborted);
        return new(Name(context))
        {
            DetachedClients = [.. byHasOthers[true]],
            RemovedClients = [.. byHasOthers[false]],
        };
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

        CreateNetwork create = new(request.Name, AddressText.Subnet(request.Subnet), request.Internal, labels, options)
        {
            Ipv6 = request.EnableIPv6 ? AddressText.Subnet(request.IPv6Subnet) : null,
            LeavesOutIpv4 = !request.EnableIPv4,
            Range = AddressText.Subnet(request.IPRange),
            Further = [.. request.FurtherSubnets.Select(AddressText.Subnet)],
            Auxiliary = auxiliary,
        };
        return (await control.AskAsync<NetworkBound>(create, cancellation)).Network.ToString();
    }

    private static async Task<string> RotateAsync(IMeshControl control, CancellationToken cancellation)
    {
        KeyStatus status = Rows.Key(await control.AskAsync<KeyReport>(RotateKey.Instance, cancellation));
        return $"new key {status.Key} for {string.Join(", ", status.Hosts.Select(host => host.Reachable ? host.Name : $"{host.Name} (when it comes back)"))}: "
            + "'meshnet key status' shows each host's progress, and 'meshnet token' prints the new token when it is in use";
    }

    private static string Name(HttpContext context) => Value(context, "name");
}
