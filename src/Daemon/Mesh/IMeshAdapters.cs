using MeshNet.Actors.Docker;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Contracts;
using MeshNet.Diagnostics.Probes;
using MeshNet.Diagnostics.Trace;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Service;
using MeshNet.Hosting.Transport;
using MeshNet.Hosting.Underlay;

namespace MeshNet.Daemon.Mesh;

/// <summary>The daemon's interfaces to the outside: the real host's, or a test's fakes.</summary>
public interface IMeshAdapters
{
    /// <summary>Chooses the underlay address for an init or join.</summary>
    /// <param name="advertise">An address with or without a port, or empty.</param>
    /// <param name="contact">The host that is to be joined; null for none.</param>
    /// <exception cref="ControlException">The address is not one of this host's, or there is none to choose.</exception>
    UnderlayLink FindUnderlay(string advertise, IPAddress? contact);

    /// <summary>Chooses the current underlay address of a host that already had one.</summary>
    /// <returns>Null while there is no suitable address.</returns>
    UnderlayLink? ResumeUnderlay(string advertise, LastUnderlay? last);

    /// <summary>From now on, this host advertises this public address in place of its own; null: its own.</summary>
    void UseExternal(IPAddress? address);

    /// <summary>Calls back, from any thread, when this host's addresses have changed, or the link of the given name.</summary>
    IDisposable WatchUnderlay(Func<string> link, Action changed);

    /// <summary>Opens the sockets and kernel handles, registering each for disposal as soon as it is open.</summary>
    /// <param name="warn">Receives warnings for the operator, on any thread.</param>
    /// <exception cref="PortException">A port is in use.</exception>
    /// <exception cref="IOException">A kernel call failed; the message says which.</exception>
    MeshNodeAdapters Open(UnderlayLink underlay, IDurableStore store, Action<Problem> warn, DisposeStack opened);

    IHostDiagnostics Diagnostics { get; }
}

/// <summary>What doctor, trace and the other commands test on this host on demand.</summary>
public interface IHostDiagnostics
{
    /// <summary>Reads this host's half of the path between two containers, and probes it from the local one.</summary>
    /// <exception cref="ControlException">A kernel call failed; the message says which.</exception>
    Task<TraceHalf> TraceAsync(TracePath path, ProberClient prober, CancellationToken cancellation);

    /// <summary>Opens a TCP connection to another host's gossip address, and closes it again.</summary>
    Task<SocketError> ConnectAsync(IPEndPoint address, CancellationToken cancellation);

    /// <summary>Runs the doctor's checks on this host.</summary>
    Task<ImmutableArray<Diagnosis>> ExamineAsync(CancellationToken cancellation);

    /// <inheritdoc cref="IEngine.InspectContainerAsync"/>
    Task<EngineContainerDetails?> InspectContainerAsync(string container, CancellationToken cancellation);

    /// <summary>The engine's version, or why it is unreachable.</summary>
    Task<string> DescribeEngineAsync(CancellationToken cancellation);
}
