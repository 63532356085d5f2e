using System.Diagnostics;
using MeshNet.Actors.Edges;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Hosting.Addresses;
using MeshNet.Linux.Edges;
using MeshNet.Linux.WireGuard;
using MeshNet.Protocol.Edges;

namespace MeshNet.Features.Edges;

/// <exception cref="ControlException">Thrown by any method, with a message for the user.</exception>
public interface IMeshEdges
{
    Task<EdgeFile> AddAsync(EdgeRequest request, CancellationToken cancellation);

    Task<EdgeFile> RenewAsync(EdgeRenewal request, CancellationToken cancellation);

    /// <param name="port">The TCP port for <see cref="EdgeRow.HasVisitor"/>.</param>
    Task<EdgeRow[]> ListAsync(ushort? port, CancellationToken cancellation);

    /// <summary>Lists them after a probe of every TCP port.</summary>
    Task<EdgeRow[]> TestAsync(CancellationToken cancellation);

    /// <summary>Returns a confirmation.</summary>
    Task<string> RemoveAsync(string name, CancellationToken cancellation);
}

internal sealed class MeshEdges(IMeshAccess mesh) : IMeshEdges
{
    public const string Actor = "the edges' actor";

    private static readonly TimeSpan s_hostsTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_testTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(50);

    public static IEnumerable<EdgeRow> RowsOf(EdgesStatus status, MeshView view) =>
        from one in status.Edges
        let hosts = one.Edge.Hosts.Select(host => view.Nodes.GetValueOrDefault(host.Id)?.Name).OfType<string>()
        select new EdgeRow(
            one.Edge.Name,
            $"{one.Edge.Address}:{one.Edge.Port}",
            [.. one.Ports.Select(ports => $"{ports}")],
            [.. hosts.Order(StringComparer.Ordinal)],
            one.State.ToString().ToLowerInvariant())
        {
            Interface = one.State == EdgeState.Unlisted ? null : EdgeTunnels.LinkOf(one.Edge),
            ResolvedAddress = one.Server?.ToString(),
            Milliseconds = one.RoundTrip?.TotalMilliseconds,
            HasVisitor = one.HasVisitor,
            WorkingPorts = [.. one.PortsThatAre(EdgePortState.Works).Select(ports => $"{ports}")],
            ClosedPorts = [.. one.PortsThatAre(EdgePortState.Closed).Select(ports => $"{ports}")],
            TakenPorts = [.. one.PortsThatAre(EdgePortState.Taken).Select(ports => $"{ports}")],
        };

    public async Task<EdgeFile> AddAsync(EdgeRequest request, CancellationToken cancellation)
    {
        SeedName server = ReadAddress(request.Address);
        WireGuardSecret key = PrivateKeys.Make();
        AddEdge asked = new(request.Name.ToLowerInvariant(), server.Host, (ushort)server.Port, key.ToPublic());
        await mesh.AskAsync<EdgeRecord>(asked, CancellationToken.None);
        try
        {
            return await WriteFileAsync(asked.Name, key, cancellation);
        }
        catch (Exception failure) when (failure is ControlException or OperationCanceledException)
        {
            // An edge whose key nobody has would only block its name.
            await mesh.AskAsync<EdgeRecord>(new RemoveEdge(asked.Name), CancellationToken.None);
            throw;
        }
    }

    public Task<EdgeFile> RenewAsync(EdgeRenewal request, CancellationToken cancellation) =>
        WriteFileAsync(request.Name.ToLowerInvariant(), key: null, cancellation);

    public async Task<EdgeRow[]> ListAsync(ushort? port, CancellationToken cancellation)
    {
        MeshView view = await ViewAsync(cancellation);
        return [.. RowsOf(await AskAsync(new GetEdgesStatus(port), cancellation), view)];
    }

    public async Task<EdgeRow[]> TestAsync(CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        EdgesStatus status = await AskAsync(new TestEdges(), cancellation);
        while (status.Edges.Any(edge => edge.IsTesting))
        {
            if (Stopwatch.GetElapsedTime(began) > s_testTimeout)
            {
                throw ControlException.Late($"the probes have not ended within {s_testTimeout.TotalSeconds} s");
            }

            await Task.Delay(s_poll, cancellation);
            status = await AskAsync(new GetEdgesStatus(), cancellation);
        }

        return [.. RowsOf(status, await ViewAsync(cancellation))];
    }

    public async Task<string> RemoveAsync(string name, CancellationToken cancellation)
    {
        name = name.ToLowerInvariant();
        EdgeRecord edge = await mesh.AskAsync<EdgeRecord>(new RemoveEdge(name), cancellation);
        MeshView view = await ViewAsync(cancellation);
        EdgesStatus own = await AskAsync(new AwaitEdges(view), cancellation);
        KeyReport report = await PollAsync<KeyReport>(GetKeyReport.Instance, one => Lag(one) is null, cancellation);
        if (Lag(report) is { } unconfirmed)
        {
            throw ControlException.Late(unconfirmed.Message);
        }

        return own.Errors.IsEmpty
            ? $"removed edge {name}. On its server, run 'systemctl disable --now wg-quick@{name}', and delete "
                + $"/etc/wireguard/{name}.conf and {name}.key, and /etc/sysctl.d/90-meshnet-edge.conf. In firewalld, "
                + $"remove the port {edge.Port}/udp and the interface {name}{AdviceForClients(edge, view)}"
            : $"removed edge {name}, but: {KernelResult.Summary("; ", own.Errors)}";

        Problem? Lag(KeyReport known) => known.Unconfirmed.FirstOrDefault(problem => problem.Subject == $"edge {name}");
    }

    /// <summary>Only a client's own file has its endpoint, so the mesh knows just the hosts.</summary>
    private static string AdviceForClients(EdgeRecord edge, MeshView view)
    {
        string[] hosts =
        [
            .. from host in view.Nodes
               where view.AttributeOf(host.Key, EdgeMembers.ClientsAttribute(edge)).Length > 0
               select host.Value.Name,
        ];
        return hosts.Length == 0
            ? ""
            : $". Clients of {Printable.List(hosts)} that connect through it are cut off: remove them, and add them "
                + "again with another --endpoint";
    }

    private static SeedName ReadAddress(string text) => SeedName.Parse(text.ToLowerInvariant()) switch
    {
        null => throw ControlException.BadRequest(
            "the server's address is invalid: give an IPv4 address or a DNS name, perhaps with a port from 1 to "
            + "65535, as in 203.0.113.7 or edge.example.com:51820"),
        { Host: var host } when host.Contains(':', StringComparison.Ordinal) => throw ControlException.BadRequest(
            "an edge does not carry IPv6: give the server's IPv4 address, or a DNS name with an A record"),
        { Port: > EdgeRecord.DefaultPort and <= EdgeRecord.DefaultPort + EdgeRecord.HostsMax and var port } =>
            throw ControlException.BadRequest($"an edge keeps UDP port {port} for WireGuard clients: choose another"),
        { Port: 0 } server => server with { Port = EdgeRecord.DefaultPort },
        { } server => server,
    };

    private static bool HasAllKeys(MeshView view) => view.Edges.IsEmpty
        || view.Nodes.All(host => EdgeMembers.KeyOf(host.Key, view) is not null);

    private async Task<EdgeFile> WriteFileAsync(string name, WireGuardSecret? key, CancellationToken cancellation)
    {
        await PollAsync<MeshView>(GetMeshView.Instance, HasAllKeys, cancellation);
        EdgeRecord edge = await mesh.AskAsync<EdgeRecord>(new RenewEdge(name), cancellation);
        MeshView view = await ViewAsync(cancellation);
        EdgesStatus own = await AskAsync(new AwaitEdges(view), cancellation);
        if (edge.Hosts.IsEmpty || (key is not null && !own.Errors.IsEmpty))
        {
            string cause = own.Errors.FirstOrDefault("no host has published its key in time, so try again");
            throw ControlException.Conflict($"edge {name} cannot be set up: {cause}", RefusalCode.StepFailed);
        }

        IEnumerable<string> missing = view.Nodes.Where(one => edge.Find(one.Key) is null).Select(one => one.Value.Name);
        return new(name, edge.Address, edge.Port, ServerFile.Write(edge, key), [.. missing]);
    }

    /// <returns>The first answer that is complete, or the last one before the timeout.</returns>
    private async Task<T> PollAsync<T>(IMeshRequest question, Predicate<T> isComplete, CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        while (true)
        {
            T answer = await mesh.AskAsync<T>(question, cancellation);
            if (isComplete(answer) || Stopwatch.GetElapsedTime(began) > s_hostsTimeout)
            {
                return answer;
            }

            await Task.Delay(s_poll, cancellation);
        }
    }

    private Task<MeshView> ViewAsync(CancellationToken cancellation) =>
        mesh.AskAsync<MeshView>(GetMeshView.Instance, cancellation);

    private Task<EdgesStatus> AskAsync(object question, CancellationToken cancellation) =>
        mesh.AskAsync<EdgesActor, EdgesStatus>(Actor, question, cancellation);
}
