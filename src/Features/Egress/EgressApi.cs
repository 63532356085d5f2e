using MeshNet.Actors.Egress;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using MeshNet.Diagnostics.Trace;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Features.Egress;

/// <summary>Only a container's own host knows its label, so other hosts ask it through this route.</summary>
internal sealed class EgressApi(IMeshControl control) : IFeatureRoutes
{
    /// <summary>Tells a mistyped name from a host that does not answer.</summary>
    public const string Unresolved = "is no container, and has no address in";

    public static string RouteOf(string endpoint, string address, string port) =>
        $"egress/{endpoint}/{Uri.EscapeDataString(address)}?port={Uri.EscapeDataString(port)}";

    /// <returns>Null unless the text is an address outside of the mesh's networks.</returns>
    public static IPAddress? FindOutside(MeshView view, string text) => TraceSearch.FindOutsider(view, text);

    /// <returns>Null unless the text is a domain name that is not the mesh's, nor in one of its networks.</returns>
    public static string? FindName(MeshView view, string text)
    {
        string name = NameComparer.Fold(text).TrimEnd('.');
        bool isOurs = view.Networks.Values.Select(network => network.Record.Name)
            .Concat(view.Nodes.Values.Select(host => host.Name))
            .Append(NameTable.Domain)
            .Any(domain => $".{NameComparer.Fold(text)}".EndsWith($".{domain}", StringComparison.OrdinalIgnoreCase));
        return DomainPattern.IsName(name) && !isOurs && !TraceSearch.IsKnown(view, text) ? name : null;
    }

    /// <summary>The networks of an endpoint's container.</summary>
    public static NetworkRecord[] NetworksOf(MeshView view, EndpointView endpoint) =>
    [
        .. from network in view.Networks.Values
           where network.Endpoints.Values.Any(one => one.Owner == endpoint.Owner && one.Title == endpoint.Title)
           select network.Record,
    ];

    /// <exception cref="ControlException">The text is not one port.</exception>
    public static PortRange ParsePort(string text) => PortRange.ParseLabel(text) is { Count: 1 } port
        ? port
        : throw ControlException.BadRequest($"'{text}' is not a port: write it like 443 or 53/udp");

    public void Map(IEndpointRouteBuilder reading, IEndpointRouteBuilder writing) =>
        JsonRoutes.Get(writing, "/meshnet/egress/{from}/{to}", ModelJson.Default.PolicyAnswer, AnswerAsync, "port")
            .Describe(
                "Says whether a container of this host may connect to an outside address, and why",
                RouteParameter.From,
                new("to", "A domain name, or an address outside of the mesh's networks", "203.0.113.10"),
                new("port", "The destination port", "443") { IsRequired = true });

    /// <exception cref="ControlException">An argument is invalid, or the container is on another host.</exception>
    public async Task<PolicyAnswer> ExplainAsync(string from, string to, string port, CancellationToken cancellation)
    {
        MeshView view = await control.ViewAsync(cancellation);
        PortRange wanted = ParsePort(port);
        string? name = FindName(view, to);
        IPAddress? address = FindOutside(view, to);
        if (name is null && address is null)
        {
            throw ControlException.BadRequest($"'{to}' is not an address outside of the mesh's networks");
        }

        EndpointView endpoint = TraceSearch.FindOne(view, from);
        if (endpoint.Owner != view.Self || !endpoint.IsContainer)
        {
            throw ControlException.NotFound($"'{from}' is not a container of this host: see 'meshnet endpoint ls'");
        }

        IPAddress[] found =
            address is null ? await ResolveAsync(endpoint, name!, cancellation) : [address];
        EgressStatus status = await control.Service<IMeshEgress>().EgressAsync(cancellation);
        EgressContainer? container = status.Containers.FirstOrDefault(one => one.Endpoints.Contains(endpoint.Id));
        NetworkRecord[] networks = NetworksOf(view, endpoint);
        string place = $"{wanted.Protocol}/{wanted.Numbers}";
        if (found.Length == 0)
        {
            LookupRules? rules = container is null ? null : new(container.List) { IsDryRun = status.IsDryRun };
            string refusal = rules is { RefusesUnlisted: true } && !rules.Lists(name!)
                ? container!.ExplainRefusedLookup(name!, wanted)
                : throw ControlException.NotFound($"'{name}' {Unresolved} {endpoint.Title}");
            return new(networks[0].Name, endpoint.Title, name!, place, Allowed: false, refusal);
        }

        address = found.FirstOrDefault(one => container?.FindRoute(one, wanted, status.Site) is not null, found[0]);
        bool isInternal = networks.All(network => network.Internal)
            && status.Local.With(endpoint.Id)?.Links is not { HasForeignGateway: true };
        (bool isAllowed, string reason) = isInternal
            ? (false, "its networks in the mesh are internal")
            : container?.Explain(address, wanted, status.Site, name) ?? (true, "it has no egress list");
        EgressRoute? route = container?.FindRoute(address, wanted, status.Site);
        ExitHost? exit = isAllowed ? route?.Exit : null;
        bool isUnlisted = container is not null && route is null;
        bool isDryRun = status.IsDryRun && isUnlisted && !isInternal && !isAllowed;
        string note = isDryRun ? PolicyProblems.DryRunNote : "";
        if (container?.Bypass is { } bypass)
        {
            note += $". But it can bypass the list, because {bypass}";
        }

        return new(networks[0].Name, endpoint.Title, name ?? $"{address}", place, isAllowed, reason + note)
        {
            DryRun = isDryRun,
            NeedsLookup = isAllowed && isUnlisted,
            Exit = exit?.Name,
            ExitUnreachable = exit is { IsDead: true },
            Address = name is null ? null : $"{address}",
            Bypass = container?.Bypass,
        };
    }

    private async Task<IPAddress[]> ResolveAsync(EndpointView endpoint, string name, CancellationToken cancellation)
    {
        EgressStatus status = await control.Service<IMeshEgress>().EgressAsync(cancellation);
        if (status.Local.With(endpoint.Id)?.ProcessId is not (> 0 and int process))
        {
            throw ControlException.NotFound($"{endpoint.Title} has no process to look {name} up in: give an address");
        }

        return await ContainerLookup.FindAsync(process, name);
    }

    private Task<PolicyAnswer> AnswerAsync(HttpContext context) => ExplainAsync(
        JsonRoutes.Value(context, "from"),
        JsonRoutes.Value(context, "to"),
        context.Request.Query["port"].ToString(),
        context.RequestAborted);
}
