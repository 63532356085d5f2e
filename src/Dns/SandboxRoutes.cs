using System.Buffers.Binary;
using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>Determines what a sandbox can reach besides the mesh, from its routing table (proc(5)).</summary>
internal static class SandboxRoutes
{
    private const string ReadV4 = "/proc/thread-self/net/route";
    private const string ReadV6 = "/proc/thread-self/net/ipv6_route";
    private const string Loopback = "lo";

    /// <summary>Reads the routing tables of the calling thread's namespace.</summary>
    public static (string V4, string V6) Read() => (File.ReadAllText(ReadV4), File.Exists(ReadV6) ? File.ReadAllText(ReadV6) : "");

    /// <param name="table">Identifies the mesh's own subnets.</param>
    public static SandboxReach Evaluate(string v4, string v6, NameTable table)
    {
        SandboxReach found = SandboxReach.Nothing;
        foreach (string[] fields in Rows(v4).Where(fields => fields.Length >= 8 && fields[0] != Loopback))
        {
            if (TryHex(fields[1], out uint destination) && TryHex(fields[7], out uint mask))
            {
                // The kernel prints an address as a 32-bit number in host byte order.
                uint address = BinaryPrimitives.ReverseEndianness(destination);
                bool isMesh = table.Holds(address) || MulticastRoutes.Has(Ipv4.ToAddress(address));
                SandboxReach ofSubnet = isMesh ? SandboxReach.Nothing : SandboxReach.Others;
                found = Larger(found, mask == 0 ? SandboxReach.Outside : ofSubnet);
            }
        }

        foreach (string[] fields in Rows(v6).Where(fields => fields.Length >= 10 && fields[^1] != Loopback))
        {
            bool isDefault = fields[1] == "00";
            bool isLinkLocalOrMulticast = fields[0].StartsWith("fe8", StringComparison.Ordinal) || fields[0].StartsWith("ff", StringComparison.Ordinal);
            found = Larger(found, isDefault ? SandboxReach.Outside : isLinkLocalOrMulticast ? SandboxReach.Nothing : SandboxReach.Others);
        }

        return found;
    }

    private static SandboxReach Larger(SandboxReach one, SandboxReach other) => one > other ? one : other;

    private static IEnumerable<string[]> Rows(string list) =>
        list.Split('\n').Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));

    private static bool TryHex(string digits, out uint value) =>
        uint.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);
}
