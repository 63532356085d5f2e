using Tmds.Linux;
using static MeshNet.Linux.Interop.BpfConstants;

namespace MeshNet.Linux.Bpf;

/// <summary>The tcx hook (Linux 6.6 and later), for links in the calling thread's network namespace.</summary>
internal sealed unsafe class TcxHook : ILinkHook
{
    /// <summary>The kernel's limit on programs per link.</summary>
    private const int ProgramsMax = 64;

    private readonly uint _type;

    private TcxHook(uint type) => _type = type;

    public static ILinkHook Ingress { get; } = new TcxHook(BPF_TCX_INGRESS);

    public static ILinkHook Egress { get; } = new TcxHook(BPF_TCX_EGRESS);

    /// <summary>False if the kernel lacks tcx or this process may not query it.</summary>
    public static bool IsUsable(int linkIndex)
    {
        QueryAttributes attributes = new() { LinkIndex = linkIndex, Type = BPF_TCX_INGRESS };
        return BpfCall.Try(BPF_PROG_QUERY, ref attributes) == 0 || LibC.errno == LibC.ENOENT || LibC.errno == LibC.ENODEV;
    }

    public ImmutableArray<BpfProgram> List(int linkIndex)
    {
        uint* ids = stackalloc uint[ProgramsMax];
        QueryAttributes attributes = new() { LinkIndex = linkIndex, Type = _type, Programs = (ulong)ids, Count = ProgramsMax };
        if (BpfCall.Try(BPF_PROG_QUERY, ref attributes) < 0)
        {
            // A link that was deleted meanwhile has no programs.
            return LibC.errno == LibC.ENOENT || LibC.errno == LibC.ENODEV ? [] : throw new SystemCallException($"list the BPF programs of link {linkIndex}", LibC.errno);
        }

        ImmutableArray<BpfProgram>.Builder programs = ImmutableArray.CreateBuilder<BpfProgram>();
        foreach (uint id in new ReadOnlySpan<uint>(ids, (int)attributes.Count))
        {
            programs.Add(BpfProgram.Open(id));
        }

        return programs.ToImmutable();
    }

    public void Attach(int linkIndex, BpfProgram program, BpfProgram? replaced = null)
    {
        AttachAttributes attributes = new()
        {
            LinkIndex = linkIndex,
            Program = program.DescriptorNumber,
            Type = _type,
            Flags = replaced is null ? 0 : BPF_F_REPLACE,
            Replaced = replaced?.DescriptorNumber ?? 0,
        };
        BpfCall.Run(BPF_PROG_ATTACH, ref attributes, $"attach a BPF program to link {linkIndex}");
    }

    public void Detach(int linkIndex, BpfProgram program)
    {
        AttachAttributes attributes = new() { LinkIndex = linkIndex, Program = program.DescriptorNumber, Type = _type };
        BpfCall.Run(BPF_PROG_DETACH, ref attributes, $"detach a BPF program from link {linkIndex}");
    }
}

/// <summary>For BPF_PROG_ATTACH and BPF_PROG_DETACH.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct AttachAttributes
{
    public int LinkIndex;
    public int Program;
    public uint Type;
    public uint Flags;
    public int Replaced;
    public int Relative;
    public ulong Revision;
}

/// <summary>For BPF_PROG_QUERY. The kernel writes the whole structure, whatever size it is given.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct QueryAttributes
{
    public int LinkIndex;
    public uint Type;
    public uint QueryFlags;
    public uint AttachFlags;
    public ulong Programs;
    public uint Count;
    public uint Padding;
    public ulong ProgramFlags;
    public ulong Links;
    public ulong LinkFlags;
    public ulong Revision;
}
