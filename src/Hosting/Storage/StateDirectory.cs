using MeshNet.Actors.Gossip;
using MeshNet.Linux.Files;

namespace MeshNet.Hosting.Storage;

/// <summary>The directory for this host's durable state. Readable only by root, because it contains the mesh secret.</summary>
internal static class StateDirectory
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Creates the directory and its parents, and fsyncs the parent directory.</summary>
    /// <exception cref="StoreException">It cannot be created.</exception>
    public static void Ensure(string path)
    {
        if (Directory.Exists(path))
        {
            return;
        }

        try
        {
            Directory.CreateDirectory(path, OwnerOnly);
            LinuxFile.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path)) ?? "/");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreException($"the state directory {path} cannot be created: {error.Message}", error);
        }
    }
}
