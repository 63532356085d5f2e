using System.Text;
using System.Text.RegularExpressions;
using MeshNet.Actors.Docker;

namespace MeshNet.Docker.Engine;

/// <summary>
/// Fixes the /etc/hosts that Docker writes for a container. Docker 28 lists the container's own address on a plugin network as <c>::ffff:10.1.0.5</c>. Alpine's
/// musl does not treat that as IPv4, so programs cannot resolve their own hostname.
/// </summary>
internal static partial class ContainerHostsFile
{
    private const int BytesMax = 64 * 1024;
    private const int HostnameBytesMax = 255;

    /// <summary>Pads the address instead of shifting the rest of the file, because Docker may append a line concurrently.</summary>
    /// <returns>The address of each line.</returns>
    public static string[] Correct(string path)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        byte[] bytes = new byte[Math.Min(file.Length, BytesMax)];
        int length = file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        string text = Encoding.Latin1.GetString(bytes, 0, length);
        foreach (Match mapped in MappedAddress().Matches(text))
        {
            file.Position = mapped.Index;
            file.Write(Encoding.Latin1.GetBytes(mapped.Groups["address"].Value.PadRight(mapped.Length)));
        }

        return [.. MappedAddress().Replace(text, "${address}").Split('\n').Select(line => line.Split(' ', '\t')[0])];
    }

    /// <summary>Appends the line that Docker writes for a container on a bridge, in place of a last line that lacks only the domain.</summary>
    public static void Add(string path, HostsEntry entry)
    {
        string plain = $"{entry.Address}\t{entry.Hostname}\n";
        string line = entry.Domainname.Length == 0 ? plain : $"{entry.Address}\t{entry.Hostname}.{entry.Domainname} {entry.Hostname}\n";
        using FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        byte[] bytes = new byte[Math.Min(file.Length, BytesMax)];
        file.Position = file.Length - bytes.Length;
        file.ReadExactly(bytes);
        string text = $"\n{Encoding.UTF8.GetString(bytes)}";

        // An address that the container or --add-host has given the hostname stays its only one.
        bool isTaken = text.Split('\n')
            .Select(other => other.Split('#')[0].Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
            .Any(words => words.Skip(1).Contains(entry.Hostname) && words[0] != entry.Address);
        if (!isTaken && !text.Contains($"\n{line}", StringComparison.Ordinal))
        {
            file.Position -= text.EndsWith($"\n{plain}", StringComparison.Ordinal) ? Encoding.UTF8.GetByteCount(plain) : 0;
            file.Write(Encoding.UTF8.GetBytes(text.EndsWith('\n') ? line : $"\n{line}"));
        }
    }

    /// <summary>Reads the start of the container's /etc/hostname, which the container can write to.</summary>
    public static string ReadHostname(string path)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        byte[] bytes = new byte[HostnameBytesMax];
        return Encoding.UTF8.GetString(bytes, 0, file.Read(bytes)).Split('\n')[0].Trim();
    }

    [GeneratedRegex(@"^::ffff:(?<address>[0-9.]+)(?=\s)", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex MappedAddress();
}
