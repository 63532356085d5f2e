using MeshNet.Linux.Bpf;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Namespaces;
using Tmds.Linux;
using static MeshNet.Linux.Bpf.BpfRegister;
using static MeshNet.Linux.Bpf.BpfSize;
using static MeshNet.Linux.FastPath.FrameCode;
using static MeshNet.Linux.Interop.BpfConstants;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Traffic;

/// <summary>
/// Counts the bytes that arrive on some links of one namespace, by source MAC, until it is disposed of. Each link gets
/// a packet socket whose filter counts a frame and accepts none. Such a socket sees a frame before the fast path does,
/// changes nothing on the link, and ends with the daemon.
/// </summary>
public sealed class SenderCounter : IDisposable
{
    /// <limit of="Management" beyond="further ones are not counted">
    /// Remote containers of a network whose traffic is counted between two readings
    /// </limit>
    private const int SendersMax = 8192;

    private const int AddressFamilyPacket = 17;
    private const int PacketLevel = 263;
    private const int IgnoreOutgoing = 23;
    private const int AttachProgram = 50;

    /// <summary>ETH_P_ALL in network byte order.</summary>
    private const ushort AllProtocols = 0x0300;

    /// <summary>Stack offsets of the map's key and of a new value.</summary>
    private const short Sender = -8;
    private const short FirstBytes = -16;

    private readonly BpfMap<FrameMac, long> _bytes;
    private readonly BpfProgram _program;

    /// <summary>By the inode of a link's namespace, and its index.</summary>
    private readonly Dictionary<(ulong Namespace, int Link), SafeDescriptor> _sockets = [];
    private Dictionary<FrameMac, long> _taken = [];

    /// <exception cref="SystemCallException">The kernel refused the map or the program.</exception>
    public SenderCounter()
    {
        _bytes = BpfMap<FrameMac, long>.Create("mn_senders", SendersMax);
        try
        {
            _program = BpfProgram.Load("mn_senders", Write(_bytes.DescriptorNumber), BPF_PROG_TYPE_SOCKET_FILTER);
        }
        catch (SystemCallException)
        {
            _bytes.Dispose();
            throw;
        }
    }

    /// <summary>Counts on those of these links that exist, and on no other.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void Watch(NetworkNamespace inside, params IEnumerable<string> links)
    {
        using RoutingNetlink netlink = RoutingNetlink.Open(inside);
        (ulong, int Link)[] wanted =
            [.. links.Select(netlink.Links.Find).OfType<Links.Link>().Select(link => (inside.Inode, link.Index))];
        foreach ((ulong, int) gone in _sockets.Keys.Except(wanted).ToArray())
        {
            _sockets[gone].Dispose();
            _sockets.Remove(gone);
        }

        foreach ((ulong, int Link) added in wanted.Except(_sockets.Keys).ToArray())
        {
            _sockets[added] = inside.Run(() => Listen(added.Link));
        }
    }

    /// <summary>The bytes of each sender since the last call, with their Ethernet headers.</summary>
    public Dictionary<MacAddress, long> Take()
    {
        Dictionary<FrameMac, long> now = _bytes.Read();
        Dictionary<MacAddress, long> grown = [];
        foreach ((FrameMac sender, long bytes) in now.ToArray())
        {
            long added = bytes - _taken.GetValueOrDefault(sender);
            if (added > 0)
            {
                grown[new(MemoryMarshal.AsBytes([sender]))] = added;
            }
            else
            {
                // An idle sender makes room. A frame of it that arrives just now is not counted.
                _bytes.Remove(sender);
                now.Remove(sender);
            }
        }

        _taken = now;
        return grown;
    }

    public void Dispose()
    {
        foreach (SafeDescriptor listener in _sockets.Values)
        {
            listener.Dispose();
        }

        _program.Dispose();
        _bytes.Dispose();
    }

    private static ulong[] Write(int map)
    {
        BpfAssembler code = new();
        code.Copy(R6, R1);
        code.Load(Bits32, R0, R6, TrafficControlIndex);
        code.JumpIf(R0, BpfTest.IsEqual, HandedOver, "done");
        LoadBytes(code, MacAddress.Length, Sender, MacAddress.Length, "done");
        code.Load(Bits32, R7, R6, Length);
        LookUp(code, map, Sender, "first");
        code.AddTo(R0, 0, R7);
        code.Jump("done");
        code.Mark("first");
        code.Store(Bits64, R10, FirstBytes, R7);
        code.SetMap(R1, map);
        code.PointAtStack(R2, Sender);
        code.PointAtStack(R3, FirstBytes);
        code.Set(R4, BPF_NOEXIST);
        code.Call(BpfFunction.Update);
        End(code, "done", verdict: 0);
        return code.Finish();
    }

    private unsafe SafeDescriptor Listen(int link)
    {
        // Without a protocol it gets no frame until it is bound, and so none before it has its filter.
        int number = socket(AddressFamilyPacket, SOCK_RAW | SOCK_CLOEXEC, 0);
        SafeDescriptor listener = new(SystemCallException.ThrowIfNegative(number, "open a packet socket"));
        int on = 1;
        int program = _program.DescriptorNumber;
        PacketAddress address = new() { Family = AddressFamilyPacket, Protocol = AllProtocols, Link = link };
        if (setsockopt(number, PacketLevel, IgnoreOutgoing, &on, sizeof(int)) < 0
            || setsockopt(number, SOL_SOCKET, AttachProgram, &program, sizeof(int)) < 0
            || bind(number, (sockaddr*)&address, sizeof(PacketAddress)) < 0)
        {
            SystemCallException refusal = new($"count the frames of link {link}", errno);
            listener.Dispose();
            throw refusal;
        }

        return listener;
    }

    /// <summary>The beginning of struct sockaddr_ll.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 20)]
    private struct PacketAddress
    {
        public ushort Family;
        public ushort Protocol;
        public int Link;
    }
}
