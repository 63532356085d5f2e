using Microsoft.Win32.SafeHandles;

namespace MeshNet.Docker.Plugin;

/// <summary>Frees a unix socket's path: removes a stale socket file, but never one that a process is listening on.</summary>
public static class SocketFile
{
    /// <param name="setting">The setting that names the path, for messages.</param>
    /// <exception cref="PluginSocketException">Another process is listening, the file is not a socket, or access is denied.</exception>
    public static void MakeFree(string path, string setting)
    {
        try
        {
            UnixDomainSocketEndPoint endPoint = new(path);
            Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
            if (!File.Exists(path))
            {
                return;
            }

            using Socket probe = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            probe.Connect(endPoint);
            throw new PluginSocketException(
                $"another process is listening on {path}: stop it (is another 'meshnet node' running?), or choose another {setting}.");
        }
        catch (SocketException failure) when (failure.SocketErrorCode == SocketError.ConnectionRefused && IsSocket(path))
        {
            File.Delete(path);
        }
        catch (SocketException failure)
        {
            throw new PluginSocketException($"{path} exists and cannot be replaced ({failure.Message}): remove it.", failure);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new PluginSocketException($"the socket {path} ({setting}) cannot be created: {failure.Message}", failure);
        }
    }

    /// <summary>A socket is the only kind of file that cannot be opened. Opens read-write, because that never blocks on a FIFO.</summary>
    private static bool IsSocket(string path)
    {
        try
        {
            using SafeFileHandle opened = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite);
            return false;
        }
        catch (IOException)
        {
            return true;
        }
    }
}
