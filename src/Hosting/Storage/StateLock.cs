using System.Text;
using MeshNet.Actors.Gossip;
using MeshNet.Linux.Files;
using Microsoft.Win32.SafeHandles;

namespace MeshNet.Hosting.Storage;

/// <summary>Locks a state directory for one process. The lock file contains the holder's pid, and the kernel releases the lock on exit.</summary>
public sealed class StateLock : IDisposable
{
    private readonly SafeFileHandle _file;

    /// <exception cref="StoreException">Another process holds it; the message names its pid.</exception>
    /// <exception cref="IOException">The file cannot be opened or written.</exception>
    public StateLock(string directory)
    {
        // Not File.Open: it takes a lock of .NET's own, and a second process could not read the holder's pid.
        _file = LinuxFile.Open(PathIn(directory));
        if (!LinuxFile.TryLock(_file))
        {
            string holder = ReadText();
            _file.Dispose();
            throw new StoreException(
                $"the state directory {directory} is in use by process {(holder.Length == 0 ? "(starting)" : holder)}: each daemon needs its own "
                + "state directory: stop that daemon, or give this one another directory with --state-dir");
        }

        try
        {
            // Overwritten before it is cut, so that a full disk need not find a new block for it.
            byte[] pid = Encoding.ASCII.GetBytes(Environment.ProcessId.ToString(CultureInfo.InvariantCulture));
            RandomAccess.Write(_file, pid, 0);
            RandomAccess.SetLength(_file, pid.Length);
        }
        catch (IOException)
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The process that holds a state directory; null when none does.</summary>
    public static int? Holder(string directory)
    {
        if (!File.Exists(PathIn(directory)))
        {
            return null;
        }

        using SafeFileHandle file = LinuxFile.Open(PathIn(directory));
        if (LinuxFile.TryLock(file))
        {
            Unlock(file);
            return null;
        }

        byte[] bytes = new byte[16];
        string text = Encoding.ASCII.GetString(bytes, 0, RandomAccess.Read(file, bytes, 0));
        // A daemon that has locked the file but not yet written its pid is still starting; 0 stands for it.
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int pid) ? pid : 0;
    }

    public void Dispose()
    {
        Unlock(_file);
        _file.Dispose();
    }

    /// <summary>Closing is not enough: any program being started has a copy of the descriptor, and with it the lock.</summary>
    private static void Unlock(SafeFileHandle file) => LinuxFile.Unlock(file);

    private static string PathIn(string directory) => Path.Combine(directory, "meshnet.lock");

    private string ReadText()
    {
        byte[] bytes = new byte[16];
        return Encoding.ASCII.GetString(bytes, 0, RandomAccess.Read(_file, bytes, 0));
    }
}
