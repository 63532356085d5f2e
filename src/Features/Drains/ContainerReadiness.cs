using MeshNet.Actors.Docker.Describe;
using MeshNet.Contracts;
using MeshNet.Docker.Engine;
using MeshNet.Linux.Ingress;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Services;

namespace MeshNet.Features.Drains;

/// <summary>
/// Says whether a container can take another's requests. The mesh's own ranking stops looking at sockets after a while,
/// or once a HEALTHCHECK passes. This looks every time, because another container is about to be stopped.
/// </summary>
internal static class ContainerReadiness
{
    public static ReadinessRow Of(EngineContainerDetails container, MeshView view, ContainerProcesses processes)
    {
        if (!container.Running || container.Restarting)
        {
            string reason = container.StartError is [_, ..] error ? $"did not start: {error}" : "has exited";
            return new(container.Id, container.Name, ReadinessRow.Stopped, reason, container.RestartCount, Data: "");
        }

        EndpointView[] endpoints =
        [
            .. view.Networks.Values.SelectMany(network => network.Endpoints.Values)
                .Where(one => one.Owner == view.Self && one.Record.ContainerId == container.Id),
        ];
        PortState sockets = ServerPorts.StateOf(container, view, processes);
        string ports = Printable.List([.. ServerPorts.Of(container).Select(port => $"{port}")]);
        string? missing = container switch
        {
            { Paused: true } => "is paused",
            _ when endpoints.Length == 0 => "is on no mesh network",
            _ when sockets == PortState.OtherFamily =>
                $"listens on {ports} only in an IP version that its network lacks",
            _ when ports.Length > 0 && sockets != PortState.Open => $"does not listen on {ports}",
            { Health: EndpointHealth.Unhealthy } => "is unhealthy",
            { Health: EndpointHealth.Starting } => "has not passed its HEALTHCHECK",
            _ when !endpoints.All(NamedEndpoints.IsReady) => "is not ready in the mesh",
            _ => null,
        };
        string passed = (sockets == PortState.Open, container.Health == EndpointHealth.Healthy) switch
        {
            (true, true) => "listens and is healthy",
            (true, false) => "listens, and has no HEALTHCHECK",
            (false, true) => "is healthy, and names no port",
            _ => "runs, and names neither a port nor a HEALTHCHECK",
        };
        string state = missing is null ? ReadinessRow.Ready : ReadinessRow.Waiting;
        string data = AreReplicas(container, view) ? "" : FindData(container, processes)?.Destination ?? "";
        return new(container.Id, container.Name, state, missing ?? passed, container.RestartCount, data)
        {
            IsOnMesh = endpoints.Length > 0,
            UnnamedPorts = ports.Length == 0 ? ListPorts(container) : null,
        };
    }

    private static ImmutableArray<int> ListPorts(EngineContainerDetails container)
    {
        try
        {
            IEnumerable<IPEndPoint> servers = ListeningSockets.Of(container.ProcessId, "tcp");
            return [.. servers.Where(one => !IPAddress.IsLoopback(one.Address)).Select(one => one.Port).Distinct()];
        }
        catch (IOException)
        {
            // Its process has just ended, which the next look reports.
            return [];
        }
    }

    /// <summary>Two containers on one host share a network file system's files just as they share a disk's.</summary>
    private static EngineMount? FindData(EngineContainerDetails container, ContainerProcesses processes) =>
        processes.FindLocalData(container.ProcessId, container.WritableMounts)
        ?? processes.FindSharedData(container.ProcessId, container.WritableMounts);

    private static bool AreReplicas(EngineContainerDetails container, MeshView view)
    {
        string service = ListedService.TitleOf(
            container.Labels.GetValueOrDefault(ComposeNames.ProjectLabel, ""),
            container.Labels.GetValueOrDefault(ComposeNames.ServiceLabel, ""));
        return SwitchLabel.Read(container.Labels, EngineNames.SeparateDataLabel) == true
            || view.Choices.GetValueOrDefault(service)?.Use == ServiceUse.All;
    }
}
