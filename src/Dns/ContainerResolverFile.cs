using System.Text;
using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>The resolv.conf that Docker bind-mounts into a container. Rewritten in place, because the mount follows the inode, not the path.</summary>
public static class ContainerResolverFile
{
    private const int BytesMax = 64 * 1024;

    private static readonly IPAddress Resolver = IPAddress.Parse("127.0.0.11");

    /// <summary>The file's original name servers other than ours.</summary>
    /// <exception cref="IOException">There is no such file, or it is too large.</exception>
    public static IReadOnlyList<IPAddress> OtherServers(string path) =>
        [.. ResolverFile.NameServers(ResolverFile.Restore(ReadAny(path))).Where(server => !server.Equals(Resolver))];

    /// <summary>The servers that the container's programs query now; empty if the file cannot be read, as when the engine has a mount namespace of its own.</summary>
    public static ImmutableArray<IPAddress> CurrentServers(string path) => ResolverFile.NameServers(ReadOrEmpty(path));

    public static ImmutableArray<string> SearchDomains(string path) => ResolverFile.SearchDomains(ReadOrEmpty(path));

    /// <returns>The default if there is no such file.</returns>
    public static DateTime WrittenAt(string path) =>
        path.Length > 0 && new FileInfo(path) is { Exists: true } file ? file.LastWriteTimeUtc : default;

    public static void Redirect(string path) => Edit(path, text => ResolverFile.Redirect(text, Resolver));

    /// <summary>A file that is gone, or that the container has filled with something else, is left alone.</summary>
    public static void Append(string path, ImmutableArray<DnsFallback> fallbacks)
    {
        if (!CurrentServers(path).IsEmpty)
        {
            Edit(path, text => ResolverFile.Append(text, Resolver, fallbacks));
        }
    }

    public static void Restore(string path) => Edit(path, ResolverFile.Restore);

    private static void Edit(string path, Func<string, string> edit)
    {
        // A path inside a container's file system can resolve to anywhere on the host through a symlink that the container created.
        FileInfo file = new(path);
        if (file.LinkTarget is not null || path.StartsWith("/proc/", StringComparison.Ordinal))
        {
            throw new IOException(
                $"rewrite resolver file {path}: it is a link or inside a container's file system; it must be Docker's ResolvConfPath");
        }

        using FileStream stream = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        string text = Read(stream);
        string edited = edit(text);
        if (edited == text)
        {
            return;
        }

        stream.Position = 0;
        stream.Write(Encoding.UTF8.GetBytes(edited));
        stream.SetLength(stream.Position);
    }

    private static string ReadOrEmpty(string path)
    {
        try
        {
            return File.Exists(path) ? ReadAny(path) : "";
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <summary>Reads a file that may be anything that a container can mount.</summary>
    private static string ReadAny(string path)
    {
        // Pipes and devices have no length, and opening one may block.
        FileInfo file = new(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path);
        if (file.Length == 0)
        {
            return "";
        }

        using FileStream stream = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        return Read(stream);
    }

    private static string Read(FileStream stream)
    {
        if (stream.Length > BytesMax)
        {
            throw new IOException($"read resolver file {stream.Name}: {stream.Length} bytes are more than {BytesMax}");
        }

        byte[] bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return Encoding.UTF8.GetString(bytes);
    }
}
