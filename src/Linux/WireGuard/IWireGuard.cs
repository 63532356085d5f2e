using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.WireGuard;

/// <summary>WireGuard as the kernel has it, or as a program offers it.</summary>
public interface IWireGuard
{
    /// <summary>What the kernel calls its devices.</summary>
    string Kind { get; }

    /// <summary>Why it cannot be used on this host, with what to do about it; null when it can.</summary>
    string? FindError();

    /// <summary>Makes a device, down and without a key, whose UDP socket is in the host's namespace.</summary>
    /// <param name="host">The host's namespace.</param>
    /// <param name="device">With the namespace that it is to be in.</param>
    /// <exception cref="IOException">It was refused.</exception>
    void Create(NetworkNamespace host, NewLink device);

    /// <exception cref="IOException">There is no such device, or it does not answer.</exception>
    WireGuardDevice Read(NetworkNamespace place, string name);

    /// <summary>Changes what the change names and leaves all else. Where it throws, a part of it may be done: read the device again.</summary>
    /// <exception cref="IOException">It was refused.</exception>
    void Apply(NetworkNamespace place, string name, WireGuardChange change);
}
