using System.Runtime.CompilerServices;

namespace MeshNet.Linux.Bpf;

/// <summary>The bpf(2) system call. Each command has its own attribute structure.</summary>
internal static unsafe class BpfCall
{
    /// <summary>The syscall number: the C library has neither a wrapper nor a constant.</summary>
    private static readonly long s_number = RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 321,
        _ => 280,
    };

    /// <returns>The call's result: a descriptor or 0.</returns>
    /// <exception cref="SystemCallException">The kernel refused.</exception>
    public static int Run<T>(int command, ref T attributes, string operation)
        where T : unmanaged => SystemCallException.ThrowIfNegative(Try(command, ref attributes), operation);

    /// <returns>Negative on failure, with the cause in errno.</returns>
    public static int Try<T>(int command, ref T attributes)
        where T : unmanaged => (int)LibcAdditions.syscall(s_number, command, Unsafe.AsPointer(ref attributes), sizeof(T));

    /// <summary>Writes a map's or program's name: letters, digits, underscores and dots, zero-terminated.</summary>
    public static void WriteName(byte* to, string name)
    {
        for (int index = 0; index < name.Length; index++)
        {
            to[index] = (byte)name[index];
        }
    }

    /// <summary>Reads the kernel's info about a map or program.</summary>
    /// <param name="information">A prefix of bpf_map_info or bpf_prog_info, with pointers to buffers for its variable-length parts.</param>
    public static void Describe<T>(SafeDescriptor descriptor, ref T information, string operation)
        where T : unmanaged
    {
        using BorrowedDescriptor used = new(descriptor);
        fixed (T* first = &information)
        {
            InformationAttributes attributes = new() { Descriptor = used, Bytes = (uint)sizeof(T), Information = (ulong)first };
            Run(BpfConstants.BPF_OBJ_GET_INFO_BY_FD, ref attributes, operation);
        }
    }

    /// <summary>Opens a loaded map or program by its id.</summary>
    /// <param name="command">BPF_MAP_GET_FD_BY_ID or BPF_PROG_GET_FD_BY_ID.</param>
    public static SafeDescriptor Open(int command, uint id, string operation)
    {
        IdAttributes attributes = new() { Id = id };
        return new(Run(command, ref attributes, operation));
    }
}

/// <summary>For the commands that find something by its id.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct IdAttributes
{
    public uint Id;
    public uint NextId;
    public uint OpenFlags;
}

/// <summary>For BPF_OBJ_GET_INFO_BY_FD.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct InformationAttributes
{
    public int Descriptor;
    public uint Bytes;
    public ulong Information;
}
