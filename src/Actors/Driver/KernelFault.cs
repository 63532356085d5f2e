namespace MeshNet.Actors.Driver;

/// <summary>A kernel error on one object. The rest of the operation continued.</summary>
/// <param name="Key">Which one: a link's name, an IP address, a MAC, a file.</param>
/// <param name="Message">The kernel's error text, prefixed with the operation.</param>
public sealed record KernelFault(KernelObject Object, string Key, string Message);

/// <summary>The kinds of kernel objects that the data path is made of.</summary>
public enum KernelObject
{
    /// <summary>An overlay's namespace, bridge and VXLAN device, on which its other objects depend.</summary>
    Overlay,

    /// <summary>Our gateway bridge itself.</summary>
    Bridge,

    /// <summary>A container's veth, with its address and route.</summary>
    Link,

    /// <summary>A neighbour or FDB entry.</summary>
    Entry,

    /// <summary>Rules of the packet filter.</summary>
    Rules,

    /// <summary>A port of this host.</summary>
    Port,

    /// <summary>A sysctl under /proc/sys.</summary>
    Setting,

    /// <summary>A file of ours.</summary>
    File,
}
