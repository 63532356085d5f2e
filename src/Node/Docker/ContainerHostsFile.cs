using System.Text;
using System.Text.RegularExpressions;

namespace MeshNet.Node.Docker;

/// <summary>
/// The /etc/hosts that Docker writes for a container. Docker 28 has a container's own address on a plugin's network as <c>::ffff:10.1.0.5</c> there.
/// Alpine's C library does not take that for an IPv4 address, so that programs do not find their own host.
/// </summary>
internal static partial class ContainerHostsFile
{
    private const int BytesMax = 64 * 1024;

    /// <summary>Nothing behind the address moves, because Docker may add a line in the same moment.</summary>
    public static void Correct(string path)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        byte[] bytes = new byte[Math.Min(file.Length, BytesMax)];
        file.ReadExactly(bytes);
        foreach (Match mapped in MappedAddress().Matches(Encoding.Latin1.GetString(bytes)))
        {
            file.Position = mapped.Index;
            file.Write(Encoding.Latin1.GetBytes(mapped.Groups["address"].Value.PadRight(mapped.Length)));
        }
    }

    [GeneratedRegex(@"^::ffff:(?<address>[0-9.]+)(?=\s)", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex MappedAddress();
}
