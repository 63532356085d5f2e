using Microsoft.Win32.SafeHandles;
using Tmds.Linux;

namespace MeshNet.Linux.Interop;

/// <summary>An owned file descriptor, closed once, after its last use.</summary>
internal sealed class SafeDescriptor : SafeHandleMinusOneIsInvalid
{
    public SafeDescriptor(int descriptor)
        : base(ownsHandle: true) => SetHandle(descriptor);

    /// <summary>The number, for a message that carries it. The caller keeps this object alive until the kernel has read it.</summary>
    public int Number => (int)handle;

    /// <summary>Hands the descriptor to another owner; this object no longer closes it.</summary>
    public nint Release()
    {
        nint number = handle;
        SetHandleAsInvalid();
        return number;
    }

    protected override bool ReleaseHandle() => LibC.close((int)handle) == 0;
}

/// <summary>Holds a descriptor open during system calls, so that its number cannot be reused for another file.</summary>
internal readonly ref struct BorrowedDescriptor
{
    private readonly SafeHandle _handle;

    /// <exception cref="ObjectDisposedException">It is closed already.</exception>
    public BorrowedDescriptor(SafeHandle handle)
    {
        _handle = handle;
        bool isHeld = false;
        handle.DangerousAddRef(ref isHeld);
    }

    public static implicit operator int(BorrowedDescriptor borrowed) => (int)borrowed._handle.DangerousGetHandle();

    public void Dispose() => _handle.DangerousRelease();
}
