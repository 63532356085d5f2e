using MeshNet.Actors.Diagnosis;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Linux.Firewall;
using MeshNet.Node.Contracts;
using MeshNet.Node.Daemon;
using MeshNet.Node.Doctor;
using MeshNet.Node.Trace;
using MeshNet.Node.Underlay;

namespace MeshNet.Node.Lifecycle;

/// <summary>The world that a node in a mesh touches: this host's, or a test's.</summary>
public interface IMeshAdapters
{
    /// <summary>Where to be reached from now on.</summary>
    /// <param name="advertise">An address with or without a port, or empty.</param>
    /// <param name="contact">The host that is to be joined; null for none.</param>
    /// <exception cref="Api.ControlException">The address is not one of this host's, or there is none to choose.</exception>
    UnderlayLink FindUnderlay(string advertise, IPAddress? contact);

    /// <summary>Where a host that was reached before is reached now.</summary>
    /// <returns>Null while it has no address for that.</returns>
    UnderlayLink? ResumeUnderlay(string advertise, LastUnderlay? last);

    /// <summary>Calls back, from any thread, when this host's addresses have changed, or the link of the given name.</summary>
    IDisposable WatchUnderlay(Func<string> link, Action changed);

    /// <summary>Opens the sockets and the handles on the kernel, and notes each as soon as it is open.</summary>
    /// <param name="warn">Hears, from any thread, what somebody should know, as a sentence.</param>
    /// <exception cref="Transport.PortException">A port is in use.</exception>
    /// <exception cref="IOException">The kernel refuses; the message says what.</exception>
    MeshNodeAdapters Open(UnderlayLink underlay, IDurableStore store, Action<string> warn, DisposeStack opened);

    /// <summary>Tries the VXLAN port of other hosts.</summary>
    IPortProbe Probe(Func<IPAddress> own);

    /// <summary>Reads what this host has of a way between two containers, and tries it from within the one here.</summary>
    /// <exception cref="Api.ControlException">The kernel refuses; the message says what.</exception>
    Task<TraceHalf> TraceAsync(TracePath path, CancellationToken cancellation);

    /// <summary>What containers of this host have not let in on a network within the last hour.</summary>
    /// <exception cref="Api.ControlException">The kernel refuses to tell; the message says what.</exception>
    ImmutableArray<Refusal> ReadRefusals(NetworkId network);

    /// <summary>Whether somebody accepts connections at another host's gossip address now.</summary>
    Task<bool> AnswersAsync(IPEndPoint address, CancellationToken cancellation);

    /// <summary>Has the doctor examine this host.</summary>
    Task<ImmutableArray<Diagnosis>> ExamineAsync(CancellationToken cancellation);

    /// <summary>The engine's version, or why it is not reached, in words.</summary>
    Task<string> DescribeEngineAsync(CancellationToken cancellation);
}
