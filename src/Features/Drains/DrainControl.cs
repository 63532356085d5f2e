using MeshNet.Actors.Docker;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Docker.Engine;
using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Services;

namespace MeshNet.Features.Drains;

/// <exception cref="ControlException">Thrown by any method, with a message for the user.</exception>
public interface IDrainControl
{
    Task<DrainStatus> StatusAsync(CancellationToken cancellation);

    /// <summary>Returns a confirmation.</summary>
    Task<string> DrainAsync(DrainRequest request, CancellationToken cancellation);

    /// <summary>Returns a confirmation.</summary>
    Task<string> ResumeAsync(DrainRequest request, CancellationToken cancellation);

    /// <param name="container">Its name or id.</param>
    Task<ReadinessRow> ReadinessAsync(string container, CancellationToken cancellation);
}

internal sealed class DrainControl(IMeshAccess mesh) : IDrainControl
{
    private static readonly Version s_firstWithDrains = new(0, 8);

    private readonly ContainerProcesses _processes =
        ContainerProcesses.OfThisHost(TimeSpan.Zero, EngineDirectories.OfThisHost(store: null, warn: _ => { }));

    public async Task<DrainStatus> StatusAsync(CancellationToken cancellation)
    {
        MeshView view = await ViewAsync(cancellation);
        HostDrain drain = view.DrainOf(view.Self);
        ImmutableArray<DrainedContainer> drained = DrainedContainer.All(view);
        Dictionary<string, int?> connections =
            await CountClientsAsync(drained.Where(one => one.NeededFor.IsEmpty).Select(one => one.Id), cancellation);
        ImmutableArray<DrainedContainerRow> rows =
        [
            .. from one in drained
               select new DrainedContainerRow(one.Id, one.Name, one.NeededFor, connections.GetValueOrDefault(one.Id)),
        ];
        IngressServices ingress = new();
        ingress.Follow(view);
        bool servesIngress = drain.IsWhole && !ingress.All.IsEmpty;
        bool hasClients = servesIngress || rows.Any(row => row.NeededFor.IsEmpty);
        return new(
            ServiceReasons.NameOf(view, view.Self),
            DrainStatus.WordOf(drain),
            rows,
            servesIngress ? CountForwarded(ingress.All) : 0,
            hasClients ? mesh.Settings.Dns.TimeToLive.TotalSeconds : 0,
            [.. view.Nodes.Values.Where(IsOlder).Select(host => host.Name).Order(StringComparer.Ordinal)]);
    }

    public async Task<string> DrainAsync(DrainRequest request, CancellationToken cancellation)
    {
        if (request is { Shutdown: true, Containers.IsEmpty: false })
        {
            throw ControlException.BadRequest("a shutdown drains the whole host: leave out the containers");
        }

        MeshView view = await ViewAsync(cancellation);
        EndpointRecord[] containers = [.. request.Containers.Select(name => FindRunning(view, name))];
        Drain drain = new([.. containers.Select(one => one.ContainerId)], request.Shutdown);
        await mesh.AskAsync<Acknowledged>(drain, cancellation);
        return $"draining {Describe(view, containers)}";
    }

    public async Task<string> ResumeAsync(DrainRequest request, CancellationToken cancellation)
    {
        MeshView view = await ViewAsync(cancellation);
        EndpointRecord[] containers = [.. request.Containers.Select(name => FindRunning(view, name))];
        HostDrain former = view.DrainOf(view.Self);
        await mesh.AskAsync<Acknowledged>(new Resume([.. containers.Select(one => one.ContainerId)]), cancellation);
        string what = Describe(view, containers);
        bool wasDrained = containers.Length == 0
            ? former.IsWhole
            : containers.Any(one => former.Containers.Contains(one.ContainerId));
        return (former.IsWhole && containers.Length > 0, wasDrained) switch
        {
            (true, _) => $"{what} stays drained with its host: run 'meshnet node resume'",
            (_, true) => $"resumed {what}",
            _ => $"{what} was not drained",
        };
    }

    public async Task<ReadinessRow> ReadinessAsync(string container, CancellationToken cancellation)
    {
        try
        {
            EngineContainerDetails details = await mesh.InspectContainerAsync(container, cancellation)
                ?? throw ControlException.NotFound($"this host has no container '{Shown(container)}': see 'docker ps'");
            return ContainerReadiness.Of(details, await ViewAsync(cancellation), _processes);
        }
        catch (EngineException late) when (late.Fault == EngineFault.TimedOut)
        {
            throw ControlException.Late(late.Message);
        }
        catch (EngineException failure)
        {
            throw ControlException.Unavailable(failure.Message, failure);
        }
    }

    private static bool IsOlder(NodeRecord host) =>
        Version.TryParse(host.Version.Split('+', '-')[0], out Version? version) && version < s_firstWithDrains;

    private static string Describe(MeshView view, EndpointRecord[] containers) => containers.Length == 0
        ? ServiceReasons.NameOf(view, view.Self)
        : Printable.List([.. containers.Select(one => one.Name)]);

    private static string Shown(string text) => Printable.Shorten(Printable.Of(text));

    /// <summary>As in Docker, a name comes before the beginning of an id.</summary>
    private static EndpointRecord FindRunning(MeshView view, string text)
    {
        EndpointRecord[] own =
        [
            .. view.Networks.Values.SelectMany(network => network.Endpoints.Values)
                .Where(one => one.Owner == view.Self && one.IsContainer && !one.HasExited)
                .Select(one => one.Record)
                .DistinctBy(one => one.ContainerId),
        ];
        EndpointRecord[] byId = [.. own.Where(one => one.ContainerId.StartsWith(text, StringComparison.Ordinal))];
        EndpointRecord? found = own.FirstOrDefault(one => one.Name == text) ?? (byId is [var only] ? only : null);
        return text.Length > 0 && found is not null ? found : throw ControlException.NotFound(
            $"no container '{Shown(text)}' runs on a mesh network of this host: see 'meshnet endpoint ls', and run "
            + "this command on the container's host");
    }

    /// <returns>By id. It lacks the containers from the first about which Docker does not answer.</returns>
    private async Task<Dictionary<string, int?>> CountClientsAsync(
        IEnumerable<string> ids, CancellationToken cancellation)
    {
        Dictionary<string, int?> counts = [];
        foreach (string id in ids)
        {
            try
            {
                EngineContainerDetails? details = await mesh.InspectContainerAsync(id, cancellation);
                counts[id] = details is { Running: true } ? ListeningSockets.CountClients(details.ProcessId) : 0;
            }
            catch (IOException)
            {
                // Its process has just ended, which the next look reports.
                counts[id] = null;
            }
            catch (EngineException)
            {
                // The caller must ask again anyway, and a timeout for each container would outlast its request.
                break;
            }
        }

        return counts;
    }

    /// <summary>A connection that ends at a container of this host is counted there.</summary>
    private static int CountForwarded(ImmutableArray<IngressService> services)
    {
        using NetworkNamespace host = NetworkNamespace.OpenOfProcess(Environment.ProcessId);
        using ConntrackOperations flows = ConntrackOperations.Open(host);
        return flows.List((_, port) => services.Any(one => one.Ports.Contains("tcp", port)), AddressFamily.Unspecified)
            .Count(flow => flow.IsEstablished && IsHost(flow.Responder));

        static bool IsHost(IPAddress address) =>
            TransitAddresses.V4.Hosts.Contains(address) || TransitAddresses.V6.Hosts.Contains(address);
    }

    private Task<MeshView> ViewAsync(CancellationToken cancellation) =>
        mesh.AskAsync<MeshView>(GetMeshView.Instance, cancellation);
}
