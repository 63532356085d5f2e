namespace MeshNet.Protocol.Services;

/// <summary>Why a container takes no requests, if it does not. The failures come first.</summary>
public enum ContainerState
{
    Crashed,
    Unhealthy,
    ShutDown,
    HostDead,

    /// <summary>Its processes are gone, and Docker has not said why.</summary>
    Exited,
    Paused,
    Stopping,
    NotListening,
    Starting,
    Ready,
}

/// <summary>One container of a <see cref="ServiceHealth"/>.</summary>
public sealed record ContainerHealth(string Name, NodeId Host, string HostName, ContainerState State)
{
    /// <summary>Set for <see cref="ContainerState.Crashed"/>.</summary>
    public CrashedContainer? Crash { get; init; }

    /// <summary>It does not work, although nobody has stopped it.</summary>
    public bool HasFailed => State <= ContainerState.HostDead;

    public string Cause => State switch
    {
        ContainerState.Crashed => $"{Name} on {HostName} has exited with code {Crash!.ExitCode}",
        ContainerState.ShutDown => $"{Name} is on {HostName}, which was shut down",
        ContainerState.HostDead => $"{Name} is on {HostName}, which is unreachable",
        ContainerState.Exited => $"{Name} on {HostName} has exited",
        ContainerState.NotListening => $"{Name} on {HostName} does not listen on its port",
        _ => $"{Name} on {HostName} is {State.ToString().ToLowerInvariant()}",
    };

    /// <summary>What to do about <see cref="Cause"/>; empty if it passes by itself.</summary>
    public string Advice => State switch
    {
        ContainerState.Crashed or ContainerState.Unhealthy =>
            $"on {HostName}, run '{ShellCommand.Of($"docker logs {Name}")}'",
        ContainerState.ShutDown => $"wait until {HostName} is back",
        ContainerState.HostDead => $"bring {HostName} back, or start the service on another host",
        ContainerState.Exited => $"on {HostName}, run 'systemctl status docker'",
        ContainerState.Paused => $"on {HostName}, run '{ShellCommand.Of($"docker unpause {Name}")}'",
        _ => "",
    };

    public static ContainerHealth Of(EndpointView endpoint, MeshView view) =>
        new(endpoint.Title, endpoint.Owner, ServiceReasons.NameOf(view, endpoint.Owner), StateOf(endpoint));

    public static ContainerHealth Of(CrashedContainer crash, NodeId host, MeshView view) => crash.IsShutDown
        ? new(crash.Name, host, ServiceReasons.NameOf(view, host), ContainerState.ShutDown)
        : new(crash.Name, host, ServiceReasons.NameOf(view, host), ContainerState.Crashed) { Crash = crash };

    /// <summary>What the operator has done to a container counts also after its host has died.</summary>
    public static ContainerState StateOf(EndpointView endpoint) => endpoint.Record.Health switch
    {
        EndpointHealth.Stopping => ContainerState.Stopping,
        EndpointHealth.Paused => ContainerState.Paused,
        _ when endpoint.IsOnDeadHost => ContainerState.HostDead,
        EndpointHealth.Unhealthy => ContainerState.Unhealthy,
        EndpointHealth.Exited => ContainerState.Exited,
        EndpointHealth.NotListening => ContainerState.NotListening,
        _ => NamedEndpoints.IsReady(endpoint) ? ContainerState.Ready : ContainerState.Starting,
    };
}
