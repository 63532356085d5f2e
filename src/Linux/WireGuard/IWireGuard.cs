using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.WireGuard;

/// <summary>A WireGuard implementation, in the kernel or in user space.</summary>
public interface IWireGuard
{
    /// <summary>The link kind of its devices.</summary>
    string Kind { get; }

    /// <summary>Why it cannot be used on this host, with what to do about it; null when it can.</summary>
    string? FindError();

    /// <summary>Makes a device, down and without a key, whose UDP socket is in the host's namespace.</summary>
    /// <param name="host">The host's namespace.</param>
    /// <param name="device">The device, with its target namespace.</param>
    /// <exception cref="IOException">It was refused.</exception>
    void Create(NetworkNamespace host, NewLink device);

    /// <exception cref="IOException">There is no such device, or it does not answer.</exception>
    WireGuardDevice Read(NetworkNamespace place, string name);

    /// <summary>Applies the change and leaves all else. It is not atomic: after an exception, read the device again.</summary>
    /// <exception cref="IOException">It was refused.</exception>
    void Apply(NetworkNamespace place, string name, WireGuardChange change);
}
