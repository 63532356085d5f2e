using System.Buffers.Binary;
using MeshNet.Protocol.Dns;

namespace MeshNet.Node.Dns;

/// <summary>Where a sandbox's packets can go beside the mesh, by the kernel's list of its routes (proc(5)).</summary>
internal static class SandboxRoutes
{
    private const string ReadV4 = "/proc/thread-self/net/route";
    private const string ReadV6 = "/proc/thread-self/net/ipv6_route";
    private const string Loopback = "lo";

    /// <summary>Reads the lists of the namespace that the calling thread is in.</summary>
    public static (string V4, string V6) Read() => (File.ReadAllText(ReadV4), File.Exists(ReadV6) ? File.ReadAllText(ReadV6) : "");

    /// <param name="table">The networks that are the mesh's own.</param>
    public static Surroundings Evaluate(string v4, string v6, NameTable table)
    {
        Surroundings found = Surroundings.Nothing;
        foreach (string[] words in Rows(v4).Where(words => words.Length >= 8 && words[0] != Loopback))
        {
            if (TryHex(words[1], out uint destination) && TryHex(words[7], out uint mask))
            {
                // The kernel prints an address's four bytes as a number of the machine's own byte order.
                uint address = BinaryPrimitives.ReverseEndianness(destination);
                found = Larger(found, mask == 0 ? Surroundings.Outside : table.Holds(address) ? Surroundings.Nothing : Surroundings.Others);
            }
        }

        foreach (string[] words in Rows(v6).Where(words => words.Length >= 10 && words[^1] != Loopback))
        {
            bool isDefault = words[1] == "00";
            bool isOfEveryLink = words[0].StartsWith("fe8", StringComparison.Ordinal) || words[0].StartsWith("ff", StringComparison.Ordinal);
            found = Larger(found, isDefault ? Surroundings.Outside : isOfEveryLink ? Surroundings.Nothing : Surroundings.Others);
        }

        return found;
    }

    private static Surroundings Larger(Surroundings one, Surroundings other) => one > other ? one : other;

    private static IEnumerable<string[]> Rows(string list) =>
        list.Split('\n').Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));

    private static bool TryHex(string digits, out uint value) =>
        uint.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);
}

/// <summary>What a sandbox has beside the networks of the mesh.</summary>
internal enum Surroundings
{
    Nothing,

    /// <summary>Networks of Docker's that lead nowhere else: its resolver knows the containers on them, and nobody knows more.</summary>
    Others,

    /// <summary>A default route.</summary>
    Outside,
}
