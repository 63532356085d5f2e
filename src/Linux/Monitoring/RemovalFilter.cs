using System.Buffers.Binary;
using static MeshNet.Linux.Interop.NetlinkConstants;
using static MeshNet.Linux.Monitoring.SocketFilter;

namespace MeshNet.Linux.Monitoring;

/// <summary>A socket filter that drops RTM_NEWNEIGH events, of which we cause hundreds of thousands ourselves.</summary>
internal static class RemovalFilter
{
    /// <summary>The offset of nlmsg_type in a message, in bytes.</summary>
    private const uint TypeOffset = 4;

    public static void Attach(SafeDescriptor descriptor)
    {
        // The filter loads in network byte order, but netlink uses host byte order.
        ushort made = BitConverter.IsLittleEndian ? BinaryPrimitives.ReverseEndianness(RTM_NEWNEIGH) : RTM_NEWNEIGH;
        using BorrowedDescriptor used = new(descriptor);
        SocketFilter.Attach(
            used,
            new() { Code = BPF_LD_H_ABS, Value = TypeOffset },
            new() { Code = BPF_JMP_JEQ_K, JumpFalse = 1, Value = made },
            new() { Code = BPF_RET_K, Value = 0 },
            new() { Code = BPF_RET_K, Value = uint.MaxValue });
    }
}
