using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using MeshNet.Protocol.Endpoints;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Features.Import;

/// <summary>The HTTP routes with which an import is planned, begun and followed.</summary>
internal sealed class ImportRoutes(IMeshControl control) : IFeatureRoutes
{
    public void Map(IEndpointRouteBuilder reading, IEndpointRouteBuilder writing)
    {
        IImports imports = control.Service<IImports>();
        JsonRoutes.Get(
            writing, "/meshnet/usage", ModelJson.Default.MeshUsage, context => ReadAsync(context.RequestAborted))
            .Describe("Lists the subnets, names and addresses that the hosts use, which an import must avoid");
        JsonRoutes.Post(
            writing,
            "/meshnet/imports",
            RequestJson.Default.ConversionRequest,
            """{"Network": "proxy"}""",
            (request, _) => Task.FromResult(imports.Begin(request)))
            .Describe("Begins to convert a bridge, or to undo that, and returns the attempt's id");
        JsonRoutes.Get(
            writing,
            "/meshnet/imports",
            ModelJson.Default.ConversionProgressArray,
            _ => Task.FromResult(imports.List()))
            .Describe("Shows the progress of the conversions since the daemon's start, the latest last");
    }

    private async Task<MeshUsage> ReadAsync(CancellationToken cancellation)
    {
        MeshView view = await control.ViewAsync(cancellation);
        MembershipView members = await control.MembersAsync(cancellation);
        Dictionary<string, NetworkRow> rows = Rows.Networks(view).ToDictionary(row => row.Id);
        IEnumerable<HostSubnetRow> subnets =
            from host in view.Taken
            from taken in host.Value.Subnets.Select(one => ($"{one.Subnet}", one.Holder))
                .Concat(host.Value.Ipv6.Select(one => ($"{one.Subnet}", one.Holder)))
            select new HostSubnetRow(NameOf(view, host.Key), taken.Item1, taken.Holder, host.Key == view.Self);
        IEnumerable<NetworkUsage> networks =
            from network in view.Networks.Values
            where network is { Closing: false, NameLoses: false }
            select new NetworkUsage(rows[$"{network.Id}"], [.. UsersOf(view, network)])
            {
                IsExposed = network.Endpoints.Values.Any(one => one.Owner == view.Self && one.IsHost),
                Owner = NameOf(view, network.Owner),
            };
        IEnumerable<string> unreachable =
            from host in view.Nodes.Keys
            where host != view.Self && members.Members.GetValueOrDefault(host) is not { Status: MemberStatus.Alive }
            select NameOf(view, host);
        return new(NameOf(view, view.Self), [.. subnets], [.. networks], [.. unreachable])
        {
            Hosts = [.. view.Nodes.Values.Select(host => host.Name)],
        };
    }

    private static IEnumerable<NetworkUserRow> UsersOf(MeshView view, NetworkView network)
    {
        NetworkRecord record = network.Record;
        foreach (EndpointView endpoint in network.Endpoints.Values.Where(one => one.Owner != view.Self || one.IsClient))
        {
            EndpointRecord own = endpoint.Record;
            bool isReplica = own.Kind == EndpointKind.Replica;
            yield return new(
                NameOf(view, endpoint.Owner), own.Name, record.TextOf(own.Address), isReplica, own.Aliases);
        }

        foreach ((NodeId owner, NetworkUse use) in network.Uses.Remove(view.Self))
        {
            string host = NameOf(view, owner);
            IEnumerable<string> running =
                network.Endpoints.Values.Where(one => one.Owner == owner).Select(one => one.Name);
            foreach (string name in use.Containers.Except(running))
            {
                yield return new(host, name, "", ComposeNames.MayBeGenerated(name) || DockerNames.IsRandom(name), []);
            }

            foreach (uint address in use.Fixed)
            {
                yield return new(host, "", record.TextOf(address), IsReplica: false, []);
            }
        }

        foreach (VirtualIpRecord vip in network.VirtualIps)
        {
            yield return new("", $"the virtual IP {vip.Name}", record.TextOf(vip.Address), IsReplica: false, []);
        }
    }

    private static string NameOf(MeshView view, NodeId host) => view.Nodes.GetValueOrDefault(host)?.Name ?? $"{host}";
}
