namespace MeshNet.Linux.Netlink;

/// <summary>
/// The kernel refused a request. The message is a sentence of three parts: what was asked, the error's name and, when it
/// sent one, the kernel's own explanation:
/// "create vxlan mnvx0: File exists (EEXIST): A VXLAN device with the specified VNI already exists".
/// </summary>
public sealed class NetlinkException(
    string operation, int errno, string? kernelText = null)
    : IOException($"{operation}: {Interop.Errno.Describe(errno)}{(kernelText is null ? "" : $": {kernelText}")}")
{
    /// <summary>The error number, such as <see cref="Tmds.Linux.LibC.EEXIST"/>.</summary>
    public int Errno { get; } = errno;
}

/// <summary>One edit of a batch that the kernel refused. The others of the batch were carried out.</summary>
public sealed record BatchFailure<T>(T Edit, NetlinkException Error)
{
    public KernelFault ToFault() => new(KernelObject.Entry, $"{Edit}", Error.Message);
}
