using MeshNet.Contracts;
using MeshNet.Daemon.Journal;
using MeshNet.Diagnostics.Probes;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Paths;

namespace MeshNet.Daemon.Control;

/// <summary>The daemon operations behind the management API.</summary>
/// <exception cref="ControlException">Thrown by any method, with a message for the user.</exception>
public interface IMeshControl
{
    /// <summary>This host's event journal, available in or out of a mesh.</summary>
    EventJournal Events { get; }

    /// <summary>Sends requests to the mesh's hosts.</summary>
    IMeshHosts Hosts { get; }

    IMeshInvitations Invitations { get; }

    IMeshTokens Tokens { get; }

    IReadOnlyList<DaemonFeature> Features { get; }

    /// <summary>Finds a feature's <see cref="DaemonFeature.Service"/>.</summary>
    T Service<T>();

    /// <summary>How long ago a host was last reachable; null while it is, and if it has not been since this daemon started.</summary>
    TimeSpan? LastSeen(NodeId host);

    Task<StatusReport> StatusAsync(CancellationToken cancellation);

    /// <summary>The status and the raw data behind it.</summary>
    Task<Figures> FiguresAsync(CancellationToken cancellation);

    /// <summary>Creates a mesh and returns the join command.</summary>
    Task<string> InitAsync(InitRequest request, CancellationToken cancellation);

    Task<string> JoinAsync(JoinCommand command, CancellationToken cancellation);

    /// <inheritdoc cref="RejoinProcedure"/>
    Task<string> RejoinAsync(RejoinKind kind, CancellationToken cancellation);

    Task<string> LeaveAsync(CancellationToken cancellation);

    /// <summary>Docker cannot disconnect the containers that are attached by label.</summary>
    Task<string> DetachLabelledAsync(CancellationToken cancellation);

    /// <summary>Restarts the admin system, which carries host-to-host requests, and nothing else.</summary>
    Task<string> RestartAdminAsync(CancellationToken cancellation);

    /// <summary>Rotates this host's WireGuard key pair, provided that all other hosts are reachable.</summary>
    Task<string> RotateTunnelKeyAsync(CancellationToken cancellation);

    /// <summary>Waits for the tunnels of the paths that are still in clear after an upgrade.</summary>
    Task<string> EncryptPathsAsync(CancellationToken cancellation);

    /// <summary>Removes hosts permanently, and reports what reclaiming their addresses still waits for.</summary>
    Task<string> RemoveNodesAsync(RemoveNodes command, CancellationToken cancellation);

    /// <summary>The command that joins another host to this mesh.</summary>
    Task<string> JoinLineAsync(CancellationToken cancellation);

    Task<MembershipView> MembersAsync(CancellationToken cancellation);

    /// <summary>Calls back with the members now and on each change, and with null when this host leaves the mesh; on any thread, until disposed.</summary>
    IDisposable WatchMembers(Action<MembershipView?> changed);

    Task<MeshView> ViewAsync(CancellationToken cancellation);

    /// <summary>The paths that are in use, without a probe. Quick, and empty outside a mesh.</summary>
    Task<PathAnswers> KnownPathsAsync(CancellationToken cancellation);

    /// <summary>Probes the paths between this host and all others, which takes two seconds.</summary>
    Task<PortReports> PathsAsync(CancellationToken cancellation);

    /// <summary>Pings the hosts that this one has a plain path to, which takes some seconds if one does not answer.</summary>
    Task<PingRow[]> PingsAsync(CancellationToken cancellation);

    /// <summary>Runs the doctor's checks on this host, which takes some seconds.</summary>
    Task<Diagnosis[]> ExamineAsync(CancellationToken cancellation);

    VitalsRow Vitals();

    /// <summary>Every setting in force, by its path, without secrets.</summary>
    SettingRow[] Settings();

    /// <summary>Sets the log level and returns a confirmation.</summary>
    string SetLogLevel(string level);

    /// <summary>This host's half of a trace from a local container to another. Takes some seconds if they cannot reach each other.</summary>
    /// <param name="from">The local container's name, address or id.</param>
    /// <param name="to">The peer container's.</param>
    Task<TraceHalf> TraceAsync(string from, string to, CancellationToken cancellation);

    /// <summary>Sends a request to the replicated state; throws if it is refused.</summary>
    Task<T> AskAsync<T>(IMeshRequest request, CancellationToken cancellation);
}
