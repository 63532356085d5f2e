using System.Text;
using static MeshNet.Linux.Interop.BpfConstants;

namespace MeshNet.Linux.Bpf;

/// <summary>A loaded eBPF classifier or socket filter, which the kernel can run on each packet of a link.</summary>
internal sealed unsafe class BpfProgram : IDisposable
{
    private const int MapsMax = 8;

    private readonly SafeDescriptor _descriptor;

    private BpfProgram(SafeDescriptor descriptor)
    {
        _descriptor = descriptor;
        uint* maps = stackalloc uint[MapsMax];
        ProgramInformation information = new() { MapCount = MapsMax, Maps = (ulong)maps };
        BpfCall.Describe(descriptor, ref information, "get information about a BPF program");
        Id = information.Id;
        Name = Encoding.ASCII.GetString(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(information.Name));
        MapIds = [.. new ReadOnlySpan<uint>(maps, (int)Math.Min(information.MapCount, MapsMax))];
    }

    public uint Id { get; }

    public string Name { get; }

    /// <summary>The maps that the program uses, in order of first reference.</summary>
    public ImmutableArray<uint> MapIds { get; }

    /// <summary>For attaching the program. Keep this object alive meanwhile.</summary>
    public int DescriptorNumber => _descriptor.Number;

    /// <param name="name">At most 15 letters, digits or underscores.</param>
    /// <param name="instructions">From <see cref="BpfAssembler"/>.</param>
    /// <exception cref="SystemCallException">The verifier rejected the program, or this process may not load any.</exception>
    public static BpfProgram Load(string name, ReadOnlySpan<ulong> instructions, uint type = BPF_PROG_TYPE_SCHED_CLS)
    {
        // Some helpers are available to GPL-compatible programs only.
        fixed (byte* license = "GPL\0"u8)
        fixed (ulong* first = instructions)
        {
            LoadAttributes attributes = new()
            {
                Type = type,
                InstructionCount = (uint)instructions.Length,
                Instructions = (ulong)first,
                License = (ulong)license,
            };
            BpfCall.WriteName(attributes.Name, name);
            return new(new SafeDescriptor(BpfCall.Run(BPF_PROG_LOAD, ref attributes, $"load the BPF program {name}")));
        }
    }

    /// <exception cref="SystemCallException">There is none, or the kernel refused.</exception>
    public static BpfProgram Open(uint id) => new(BpfCall.Open(BPF_PROG_GET_FD_BY_ID, id, $"open the BPF program {id}"));

    public void Dispose() => _descriptor.Dispose();
}

/// <summary>For BPF_PROG_LOAD.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct LoadAttributes
{
    public uint Type;
    public uint InstructionCount;
    public ulong Instructions;
    public ulong License;
    public uint LogLevel;
    public uint LogBytes;
    public ulong Log;
    public uint KernelVersion;
    public uint Flags;
    public fixed byte Name[BPF_OBJ_NAME_LEN];
}

/// <summary>The beginning of struct bpf_prog_info.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct ProgramInformation
{
    public uint Type;
    public uint Id;
    public ulong Tag;
    public uint CompiledBytes;
    public uint TranslatedBytes;
    public ulong Compiled;
    public ulong Translated;
    public ulong LoadTime;
    public uint User;
    public uint MapCount;
    public ulong Maps;
    public fixed byte Name[BPF_OBJ_NAME_LEN];
}
