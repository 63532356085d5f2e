using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Trace;

/// <summary>A feature's part of <c>meshnet trace</c>: a kind of destination other than a container.</summary>
public interface IFeatureTrace
{
    /// <summary>The value of <see cref="TraceEnds.Feature"/> in this feature's traces.</summary>
    string Name { get; }

    /// <summary>How the command's help names this kind of destination.</summary>
    string Usage { get; }

    /// <summary>It traces from an address outside the mesh instead, which <see cref="Usage"/> names.</summary>
    bool StartsOutside => false;

    /// <param name="from">A container, or <see cref="TraceTarget.ThisHost"/>.</param>
    /// <returns>Null if the destination is not of this feature's kind.</returns>
    /// <exception cref="ControlException">The destination is of that kind, but cannot be traced.</exception>
    TraceEnds? FindEnds(MeshView view, string from, TraceTarget target);

    /// <summary>Runs in the command line too, so it learns everything from the hosts' routes.</summary>
    Task<TraceReport> FollowAsync(TraceEnds ends, ITraceHosts hosts);

    /// <summary>Tells the client's host where to connect for <see cref="ConnectionCheck.AskAsync"/>.</summary>
    /// <param name="destination">The <see cref="TraceEnd.Endpoint"/> of the destination.</param>
    /// <param name="address">Null if nothing may be sent there from this host.</param>
    /// <returns>False if the destination is not of this feature's kind.</returns>
    bool TryFindAddress(MeshView view, string destination, PortRange port, out IPAddress? address);
}
