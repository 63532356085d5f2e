using System.Text;
using System.Text.RegularExpressions;

namespace MeshNet.Node.Docker;

/// <summary>
/// Fixes the /etc/hosts that Docker writes for a container. Docker 28 lists the container's own address on a plugin network as <c>::ffff:10.1.0.5</c>. Alpine's
/// musl does not treat that as IPv4, so programs cannot resolve their own hostname.
/// </summary>
internal static partial class ContainerHostsFile
{
    private const int BytesMax = 64 * 1024;

    /// <summary>Pads the address instead of shifting the rest of the file, because Docker may append a line concurrently.</summary>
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
