using MeshNet.Actors.Gossip;
using Microsoft.Data.Sqlite;
using static SQLitePCL.raw;

namespace MeshNet.Hosting.Storage;

/// <summary>Turns SQLite's result codes into error messages with a remedy.</summary>
internal static class SqliteErrors
{
    private const int EROFS = 30;

    public static StoreException Explain(string path, SqliteException error)
    {
        string directory = Path.GetDirectoryName(path) ?? path;
        int code = error.SqliteErrorCode;
        string said = sqlite3_errstr(error.SqliteExtendedErrorCode).utf8_to_string();
        int errno = code is SQLITE_IOERR or SQLITE_CANTOPEN ? ErrnoOf(directory) : 0;
        string message = code switch
        {
            SQLITE_FULL => Full(directory),
            SQLITE_READONLY => ReadOnly(path),
            _ when DiskReserve.MeansFull(errno) => Full(directory),
            _ when errno is EROFS => ReadOnly(path),
            SQLITE_CORRUPT or SQLITE_NOTADB => Damaged(path, said),
            SQLITE_BUSY => $"the store {path} is in use by another program: stop it, then start meshnet again",
            SQLITE_PERM or SQLITE_CANTOPEN => $"the store {path} cannot be opened ({said}): run meshnet as root, and let it write in {directory}",
            SQLITE_IOERR => $"the disk under {directory} is failing ({said}, SQLite {error.SqliteExtendedErrorCode}): nothing was written; check the kernel log",
            _ => $"the store {path} failed: {error.Message}",
        };
        return new StoreException(message, error);
    }

    public static string Damaged(string path, string said) =>
        $"the store {path} is damaged ({said}); the other hosts still have the networks. Keep a copy of it and rejoin as a new host: "
        + "run 'meshnet reset --force', start the daemon, then run 'meshnet join' with --replace and this host's name";

    public static bool IsFull(string directory, SqliteException error) =>
        error.SqliteErrorCode == SQLITE_FULL || (error.SqliteErrorCode is SQLITE_IOERR or SQLITE_CANTOPEN && DiskReserve.MeansFull(ErrnoOf(directory)));

    public static string Full(string directory) =>
        $"the disk under {directory} is full: nothing was written; free some space there, and the same command works again";

    private static string ReadOnly(string path) =>
        $"the store {path} is read-only: nothing was written; remount its file system read-write, or correct its permissions";

    /// <summary>SQLite does not expose errno, so this reproduces the failure by writing a one-page file next to the database.</summary>
    private static int ErrnoOf(string directory)
    {
        try
        {
            using FileStream page = new(
                Path.Combine(directory, "probe"), FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose);
            page.Write(new byte[4096]);
            page.Flush(flushToDisk: true);
            return 0;
        }
        catch (IOException refused)
        {
            return refused.HResult;
        }
        catch (UnauthorizedAccessException)
        {
            // SQLite's own code already says that writing is not permitted.
            return 0;
        }
    }
}
