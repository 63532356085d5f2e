using System.Runtime.InteropServices;
using MeshNet.Actors.Gossip;
using MeshNet.Protocol;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace MeshNet.Hosting.Storage;

/// <summary>
/// The host's durable state in one SQLite table. A commit is one WAL transaction, fsynced before it returns (R6). The file is locked exclusively, so the WAL
/// index is in memory and a full disk cannot fault a mapped file. On a full disk it draws on a <see cref="DiskReserve"/>. Thread-safe.
/// </summary>
public sealed class SqliteStore : IDurableStore, IDisposable
{
    public const string FileName = "meshnet.db";

    /// <summary>
    /// Schema migrations, in order; the first creates the schema. The list is append-only, and a version that finds an unknown layout leaves the file
    /// untouched.
    /// </summary>
    internal static readonly ImmutableArray<string> KnownLayouts =
        ["CREATE TABLE kv (bucket TEXT, key BLOB, value BLOB, PRIMARY KEY (bucket, key)) WITHOUT ROWID"];

    private readonly Lock _gate = new();
    private readonly ImmutableArray<string> _layouts;
    private readonly string _directory;
    private readonly DiskReserve _reserve;
    private readonly StateLock _lock;
    private readonly SqliteConnection _connection;
    private readonly SqliteCommand _begin;
    private readonly SqliteCommand _end;
    private readonly SqliteCommand _put;
    private readonly SqliteCommand _delete;
    private readonly SqliteCommand _read;
    private bool _keepsReserve;

    static SqliteStore()
    {
        // Hosts have the library under its versioned name; the unversioned one comes only with development packages.
        NativeLibrary.SetDllImportResolver(
            typeof(SQLite3Provider_sqlite3).Assembly, (name, _, _) => name == "sqlite3" ? NativeLibrary.Load("libsqlite3.so.0") : 0);
        raw.SetProvider(new SQLite3Provider_sqlite3());
    }

    /// <summary>Opens the store in a state directory, creating both if necessary.</summary>
    /// <exception cref="StoreException">Another daemon holds it, it is damaged, read-only or from a later version, or the disk is full.</exception>
    public SqliteStore(string directory)
        : this(directory, KnownLayouts)
    {
    }

    internal SqliteStore(string directory, ImmutableArray<string> layouts)
    {
        _layouts = layouts;
        StateDirectory.Ensure(directory);
        FilePath = Path.Combine(directory, FileName);
        (_directory, _reserve) = (directory, new(directory));
        _lock = Guard(() => _reserve.Draw(() => new StateLock(directory)));
        _connection = new SqliteConnection(new SqliteConnectionStringBuilder
        {
            DataSource = FilePath,
            Mode = SqliteOpenMode.ReadWrite,
            // A pooled connection would keep the file locked after it is closed.
            Pooling = false,
            // How long to wait for a file that another process holds, in seconds.
            DefaultTimeout = 1,
        }.ToString());
        _begin = Command("BEGIN IMMEDIATE");
        _end = Command("COMMIT");
        // SQLite before 3.35 requires an explicit conflict target.
        _put = Command("INSERT INTO kv (bucket, key, value) VALUES ($bucket, $key, $value) ON CONFLICT (bucket, key) DO UPDATE SET value = $value");
        _put.Parameters.AddRange([Text(), Blob("$key"), Blob("$value")]);
        _delete = Command("DELETE FROM kv WHERE bucket = $bucket AND key = $key");
        _delete.Parameters.AddRange([Text(), Blob("$key")]);
        _read = Command("SELECT key, value FROM kv WHERE bucket = $bucket ORDER BY key");
        _read.Parameters.Add(Text());
        try
        {
            Guard(() => EnsureFile(FilePath));
            Explained(() => Migrate(WithReserve(Open)));
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public string FilePath { get; }

    public IEnumerable<KeyValuePair<byte[], byte[]>> Read(string bucket) => Explained(() =>
    {
        List<KeyValuePair<byte[], byte[]>> rows = [];
        _read.Parameters[0].Value = bucket;
        using SqliteDataReader reader = _read.ExecuteReader();
        while (reader.Read())
        {
            rows.Add(new(reader.GetFieldValue<byte[]>(0), reader.GetFieldValue<byte[]>(1)));
        }

        return rows;
    });

    public void Commit(IReadOnlyCollection<StoreWrite> writes) => Explained(() => TransactWithReserve(writes));

    public void Write(IReadOnlyCollection<StoreWrite> writes) => Explained(() =>
    {
        // Writes the WAL without fsync; the next synced commit makes these writes durable too.
        Execute("PRAGMA synchronous = NORMAL");
        try
        {
            return TransactWithReserve(writes);
        }
        finally
        {
            Execute("PRAGMA synchronous = FULL");
        }
    });

    /// <summary>
    /// Deleted rows stay readable in free pages until a vacuum, and in the WAL until it is truncated.
    /// </summary>
    public void Scrub() => Explained(() => WithReserve(() =>
    {
        Execute("PRAGMA temp_store = MEMORY");
        Execute("VACUUM");
        return Query("PRAGMA wal_checkpoint(TRUNCATE)");
    }));

    public string? CheckSpace()
    {
        lock (_gate)
        {
            _keepsReserve = true;
            return _reserve.Fill() ? null : SqliteErrors.Full(_directory);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            foreach (SqliteCommand command in (SqliteCommand[])[_begin, _end, _put, _delete, _read])
            {
                command.Dispose();
            }

            _connection.Dispose();
            if (_keepsReserve)
            {
                // Closing has deleted the WAL, and the next start needs that space.
                _keepsReserve = false;
                _reserve.Fill();
            }

            _lock.Dispose();
        }
    }

    private static SqliteParameter Text() => new("$bucket", SqliteType.Text);

    private static SqliteParameter Blob(string name) => new(name, SqliteType.Blob);

    private SqliteCommand Command(string sql) => new(sql, _connection);

    /// <summary>After a checkpoint the WAL is overwritten from its beginning, so on a full disk only the growth of the data itself uses up the reserve.</summary>
    private bool TransactWithReserve(IReadOnlyCollection<StoreWrite> writes)
    {
        try
        {
            return Transact(writes);
        }
        catch (SqliteException error) when (SqliteErrors.IsFull(_directory, error))
        {
            WithReserve(() => Query("PRAGMA wal_checkpoint(RESTART)"));
            return WithReserve(() => Transact(writes));
        }
    }

    private T WithReserve<T>(Func<T> use)
    {
        while (true)
        {
            try
            {
                return use();
            }
            catch (SqliteException error)
            {
                if (!SqliteErrors.IsFull(_directory, error) || !_reserve.Release())
                {
                    throw;
                }
            }
        }
    }

    private bool Transact(IReadOnlyCollection<StoreWrite> writes)
    {
        _begin.ExecuteNonQuery();
        try
        {
            foreach (StoreWrite write in writes)
            {
                Apply(write);
            }

            _end.ExecuteNonQuery();
            return true;
        }
        catch (SqliteException)
        {
            // After a full disk or an I/O error, SQLite may already have rolled back.
            if (raw.sqlite3_get_autocommit(_connection.Handle) == 0)
            {
                Execute("ROLLBACK");
            }

            throw;
        }
    }

    private void Apply(StoreWrite write)
    {
        SqliteCommand command = write.Value is null ? _delete : _put;
        command.Parameters[0].Value = write.Bucket;
        command.Parameters[1].Value = write.Key;
        if (write.Value is { } value)
        {
            command.Parameters[2].Value = value;
        }

        command.ExecuteNonQuery();
    }

    private void Execute(string sql)
    {
        using SqliteCommand command = Command(sql);
        command.ExecuteNonQuery();
    }

    private object? Query(string sql)
    {
        using SqliteCommand command = Command(sql);
        return command.ExecuteScalar();
    }

    /// <returns>The file's layout.</returns>
    private int Open()
    {
        _connection.Open();
        // Exclusive before the first access: SQLite then needs no shared-memory file.
        Execute("PRAGMA locking_mode = EXCLUSIVE");
        Execute("PRAGMA journal_mode = WAL");
        Execute("PRAGMA synchronous = FULL");
        if (Query("PRAGMA quick_check(1)") is string health and not "ok")
        {
            throw new StoreException(SqliteErrors.Damaged(FilePath, health.ReplaceLineEndings(" ")));
        }

        return (int)(long)Query("PRAGMA user_version")!;
    }

    private bool Migrate(int layout)
    {
        if (layout > _layouts.Length)
        {
            throw new StoreException(
                $"the store {FilePath} was written by a later version of meshnet (layout {layout}, and this one knows only {_layouts.Length}): "
                + "install that version again");
        }

        if (layout < _layouts.Length)
        {
            Convert(layout);
        }

        return true;
    }

    /// <summary>Migrates the file to the latest layout in one transaction, after saving a copy next to it.</summary>
    private void Convert(int layout)
    {
        if (layout > 0)
        {
            StoreCopy.Make(_connection, StoreCopy.PathOf(FilePath, layout));
        }

        Execute("BEGIN IMMEDIATE");
        foreach (string step in _layouts.Skip(layout))
        {
            Execute(step);
        }

        Execute($"PRAGMA user_version = {_layouts.Length}");
        Execute("COMMIT");
    }

    /// <summary>Serialises access, and turns every SQLite error into a message that names the file.</summary>
    private T Explained<T>(Func<T> use)
    {
        lock (_gate)
        {
            try
            {
                return use();
            }
            catch (SqliteException error)
            {
                throw SqliteErrors.Explain(FilePath, error);
            }
        }
    }

    /// <summary>SQLite would create the file world-readable; the WAL inherits the file's mode.</summary>
    private static bool EnsureFile(string path)
    {
        bool isNew = !File.Exists(path);
        if (isNew)
        {
            using FileStream file = new(path, new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            });
        }

        return isNew;
    }

    private static T Guard<T>(Func<T> open)
    {
        try
        {
            return open();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreException($"the state directory cannot be used: {error.Message}", error);
        }
    }
}
