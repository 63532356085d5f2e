using System.Security.Cryptography;

namespace MeshNet.Hosting.Storage;

/// <summary>
/// Disk space that is set aside in the state directory, so that the daemon can start and keep its promises (R6, R7) on a full disk. It is several files, so that
/// deleting one frees an inode too, and another program that fills the disk gets only that one's space.
/// </summary>
internal sealed class DiskReserve(string stateDirectory)
{
    public const int Pieces = 16;
    public const int PieceBytes = 128 * 1024;

    private const int ENOSPC = 28;
    private const int EDQUOT = 122;

    private IEnumerable<string> Paths => Enumerable.Range(0, Pieces).Select(number => Path.Combine(stateDirectory, $"reserve.{number}"));

    public static bool MeansFull(int errno) => errno is ENOSPC or EDQUOT;

    /// <summary>Writes the pieces that are missing.</summary>
    /// <returns>False if the disk is full: the reserve is incomplete, or there is hardly any space beside it.</returns>
    public bool Fill()
    {
        try
        {
            foreach (string path in Paths.Where(path => new FileInfo(path) is not { Exists: true, Length: PieceBytes }))
            {
                Write(path);
            }

            return new DriveInfo(stateDirectory) is { TotalSize: 0 } or { TotalFreeSpace: >= PieceBytes };
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The next write to the store reports any other fault, with its cause.
            return !MeansFull(refused.HResult);
        }
    }

    /// <summary>Frees one piece; false if none is left.</summary>
    public bool Release()
    {
        if (Paths.LastOrDefault(File.Exists) is not { } piece)
        {
            return false;
        }

        try
        {
            File.Delete(piece);
            return true;
        }
        catch (IOException)
        {
            // A full copy-on-write file system may refuse even this. The caller reports the full disk.
            return false;
        }
    }

    /// <summary>Repeats a file operation with space from the reserve for as long as the disk is full.</summary>
    public T Draw<T>(Func<T> write)
    {
        while (true)
        {
            try
            {
                return write();
            }
            catch (IOException refused) when (MeansFull(refused.HResult))
            {
                if (!Release())
                {
                    throw;
                }
            }
        }
    }

    private static void Write(string path)
    {
        try
        {
            // Random, because zeros take no space on a file system that compresses, or in a sparse copy.
            File.WriteAllBytes(path, RandomNumberGenerator.GetBytes(PieceBytes));
        }
        catch (IOException)
        {
            File.Delete(path);
            throw;
        }
    }
}
