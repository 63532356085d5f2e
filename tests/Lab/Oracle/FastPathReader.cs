using System.Runtime.InteropServices;
using System.Text;
using MeshNet.Linux.Tests.Support;
using Tmds.Linux;

namespace MeshNet.Lab.Tests.Oracle;

/// <summary>What leads past an overlay's bridge, or past the rules that a host has for its networks in direct mode.</summary>
/// <param name="Programs">"PROGRAM at LINK" for each of MeshNet's. An overlay's are all called "bridge".</param>
/// <param name="Targets">What these programs know: "MAC by LINK" or "MAC by LINK, closed" in an overlay, "ADDRESS is MAC" in a host.</param>
public sealed record FastPathState(string[] Programs, string[] Targets);

/// <summary>Reads the programs at the links of a namespace by bpf(2), since no tool of Debian 12 shows them all.</summary>
internal static unsafe partial class FastPathReader
{
    public const string Interlock = "mn_egress";

    public const string InboundFilter = "mn_inbound";

    private const int MacBytes = 6;
    private const int AddressBytes = 16;
    private const int ValueBytesMax = 24;
    private const int IdsMax = 64;

    /// <summary>linux/bpf.h: commands, and the hook for what arrives at a link.</summary>
    private const int LookUp = 1;
    private const int NextKey = 4;
    private const int OpenProgram = 13;
    private const int OpenMap = 14;
    private const int Describe = 15;
    private const int Query = 16;
    private const ulong TcxIngress = 46;

    /// <summary>RTM_GETTFILTER with the flags of a dump, the parent of ingress filters, and the type and length of TCA_BPF_ID.</summary>
    private const uint DumpFilters = 46 | (0x301 << 16);
    private const uint ClsactIngress = 0xffff_fff2;
    private const uint ProgramIdHeader = 8 | (11 << 16);

    /// <param name="path">The namespace.</param>
    /// <param name="links">Its links.</param>
    /// <returns>Null where the kernel has another hook, Linux before 6.6.</returns>
    public static FastPathState? Read(string path, KernelLink[] links)
    {
        List<string> programs = [];
        SortedSet<string> targets = new(StringComparer.Ordinal);
        bool isKnown = PacketSocket.OpenIn(path, () => links.Count(link => TryRead(link, links, programs, targets))) == links.Length;
        return isKnown ? new([.. programs], [.. targets]) : null;
    }

    /// <returns>False where the kernel does not say what the link has.</returns>
    private static bool TryRead(KernelLink link, KernelLink[] links, List<string> programs, SortedSet<string> targets)
    {
        uint* ids = stackalloc uint[IdsMax];
        ulong[] query = [(uint)link.Index | (TcxIngress << 32), 0, (ulong)ids, IdsMax, 0, 0, 0, 0];
        if (Call(Query, query) < 0)
        {
            return LibC.errno == LibC.ENOENT;
        }

        uint* maps = stackalloc uint[IdsMax];
        foreach (uint id in new ReadOnlySpan<uint>(ids, (int)(uint)query[3]).ToArray().Concat(Filters(link)))
        {
            ulong[] program = new ulong[10];
            (program[6], program[7]) = ((ulong)IdsMax << 32, (ulong)maps);
            Open(OpenProgram, id, program);
            string name = Encoding.ASCII.GetString(MemoryMarshal.AsBytes(program.AsSpan(8))).TrimEnd('\0');
            // The program of a transit link only translates its MAC.
            if (!name.StartsWith("mn", StringComparison.Ordinal) || name == "mn_transit")
            {
                continue;
            }

            bool isOfOverlay = name.StartsWith("mn_", StringComparison.Ordinal)
                && name is not (Interlock or InboundFilter);
            programs.Add($"{(isOfOverlay ? "bridge" : name)} at {link.Name}");
            foreach (uint map in new ReadOnlySpan<uint>(maps, (int)(program[6] >> 32)))
            {
                targets.UnionWith(Targets(map, links));
            }
        }

        return true;
    }

    /// <summary>The ids of the programs in a link's clsact filters, from a netlink dump.</summary>
    private static uint[] Filters(KernelLink link)
    {
        uint[] request = [9 * sizeof(uint), DumpFilters, 0, 0, 0, (uint)link.Index, 0, ClsactIngress, 0];
        uint[] answer = new uint[4096];
        int socket = LibC.socket(LibC.AF_NETLINK, LibC.SOCK_RAW | LibC.SOCK_CLOEXEC, 0);
        fixed (uint* sent = request, received = answer)
        {
            Assert.True(LibC.write(socket, sent, request.Length * sizeof(uint)) > 0 && LibC.read(socket, received, answer.Length * sizeof(uint)) > 0);
        }

        _ = LibC.close(socket);

        // A filter's chain, which is 0, has the same attribute header.
        return [.. answer.Zip(answer.Skip(1)).Where(pair => pair is (ProgramIdHeader, not 0)).Select(pair => pair.Second)];
    }

    private static List<string> Targets(uint map, KernelLink[] links)
    {
        ulong[] information = new ulong[10];
        int descriptor = Open(OpenMap, map, information, staysOpen: true);
        (int keyBytes, int valueBytes) = ((int)information[1], (int)(information[1] >> 32));
        List<string> found = [];
        byte* key = stackalloc byte[AddressBytes];
        byte* value = stackalloc byte[ValueBytesMax];
        // The map of who may speak, and the shortcut's leases, have other keys.
        for (ulong last = 0; keyBytes is MacBytes or AddressBytes && Call(NextKey, [(uint)descriptor, last, (ulong)key, 0]) == 0; last = (ulong)key)
        {
            Call(LookUp, [(uint)descriptor, (ulong)key, (ulong)value, 0]);
            found.Add(keyBytes == MacBytes
                ? $"{Mac(key)} by {links.SingleOrDefault(one => one.Index == *(int*)value)?.Name ?? "a link that is gone"}{(value[sizeof(int)] == 0 ? "" : ", closed")}"
                : $"{Address(new(key, AddressBytes))} is {Mac(value + valueBytes - MacBytes)}");
        }

        _ = LibC.close(descriptor);
        return found;
    }

    private static string Mac(byte* from) => string.Join(':', new ReadOnlySpan<byte>(from, MacBytes).ToArray().Select(part => $"{part:x2}"));

    private static IPAddress Address(ReadOnlySpan<byte> from) => new IPAddress(from) is { IsIPv4MappedToIPv6: true } mapped ? mapped.MapToIPv4() : new(from);

    /// <summary>Opens a program or a map and fills in what it is.</summary>
    private static int Open(int command, uint id, ulong[] information, bool staysOpen = false)
    {
        int descriptor = (int)Call(command, [id, 0]);
        fixed (ulong* first = information)
        {
            Call(Describe, [(uint)descriptor | ((ulong)(information.Length * sizeof(ulong)) << 32), (ulong)first]);
        }

        if (!staysOpen)
        {
            _ = LibC.close(descriptor);
        }

        return descriptor;
    }

    /// <param name="words">The command's structure, eight bytes at a time.</param>
    private static long Call(int command, ulong[] words)
    {
        fixed (ulong* first = words)
        {
            return syscall(RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 321 : 280, command, first, words.Length * sizeof(ulong));
        }
    }

    [LibraryImport("libc.so.6", SetLastError = true)]
    private static partial long syscall(long number, long command, void* words, long bytes);
}
