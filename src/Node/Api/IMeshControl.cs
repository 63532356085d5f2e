using MeshNet.Actors.Diagnosis;
using MeshNet.Node.Contracts;
using MeshNet.Node.Doctor;
using MeshNet.Node.Events;
using MeshNet.Node.Metrics;

namespace MeshNet.Node.Api;

/// <summary>What the management API can do with the daemon behind it.</summary>
/// <exception cref="ControlException">From every method: why not, as a sentence.</exception>
public interface IMeshControl
{
    /// <summary>What has happened on this host, in a mesh or not.</summary>
    EventJournal Events { get; }

    /// <summary>The hosts of the mesh, to be asked about themselves.</summary>
    IMeshHosts Hosts { get; }

    Task<StatusReport> StatusAsync(CancellationToken cancellation);

    /// <summary>The status with the figures that it is made of.</summary>
    Task<Figures> FiguresAsync(CancellationToken cancellation);

    /// <summary>Founds a mesh and gives the line by which another host joins.</summary>
    Task<string> InitAsync(string advertise, CancellationToken cancellation);

    Task<string> JoinAsync(JoinCommand command, CancellationToken cancellation);

    Task<string> LeaveAsync(CancellationToken cancellation);

    /// <summary>Begins anew with the system through which hosts ask each other, and touches nothing else.</summary>
    Task<string> RestartAdminAsync(CancellationToken cancellation);

    /// <summary>Gives this host a new key pair for encrypted networks, if all others can hear of it.</summary>
    Task<string> RotateTunnelKeyAsync(CancellationToken cancellation);

    /// <summary>Removes hosts that are gone for good, and says what their addresses still wait for.</summary>
    Task<string> RemoveNodesAsync(RemoveNodes command, CancellationToken cancellation);

    /// <summary>The line by which another host joins.</summary>
    Task<string> JoinLineAsync(CancellationToken cancellation);

    Task<MembershipView> MembersAsync(CancellationToken cancellation);

    /// <summary>Tells the members, now and after each change, and null when this host's part in the mesh has ended; from any thread, until disposed.</summary>
    IDisposable WatchMembers(Action<MembershipView?> changed);

    Task<MeshView> ViewAsync(CancellationToken cancellation);

    /// <summary>Tries the paths between this host and all others, which takes two seconds.</summary>
    Task<PathReports> PathsAsync(CancellationToken cancellation);

    /// <summary>Has the doctor examine this host, which takes some seconds.</summary>
    Task<Diagnosis[]> ExamineAsync(CancellationToken cancellation);

    VitalsRow Vitals();

    /// <summary>Every setting in force, by its path, without secrets.</summary>
    SettingRow[] Settings();

    /// <summary>Changes from which level up the daemon logs, and says what follows.</summary>
    string SetLogLevel(string level);

    /// <summary>What this host has of the way from a container of its own to another. Where they do not hear each other, that takes some seconds.</summary>
    /// <param name="from">The one here, as a user would call it.</param>
    /// <param name="to">The other one.</param>
    /// <param name="cancellation">Gives up.</param>
    Task<TraceHalf> TraceAsync(string from, string to, CancellationToken cancellation);

    /// <summary>The containers of this host that do not let in everything.</summary>
    Task<PolicyRow[]> PolicyAsync(CancellationToken cancellation);

    /// <summary>The bridges that hosts export.</summary>
    Task<BridgeRow[]> BridgesAsync(CancellationToken cancellation);

    /// <summary>Lets the other hosts reach the containers of a bridge of this host.</summary>
    Task<string> ExportBridgeAsync(string name, CancellationToken cancellation);

    /// <summary>The ports by which every host leads to services.</summary>
    Task<IngressRow[]> IngressAsync(CancellationToken cancellation);

    /// <summary>Asks the replicated state; a refusal comes as an exception.</summary>
    Task<T> AskAsync<T>(IMeshRequest request, CancellationToken cancellation);
}
