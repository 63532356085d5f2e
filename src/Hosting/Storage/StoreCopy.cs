using Microsoft.Data.Sqlite;

namespace MeshNet.Hosting.Storage;

/// <summary>
/// A copy of the store from before a schema migration, kept for diagnosis. As with any old copy, a host must never be run from it.
/// </summary>
public static class StoreCopy
{
    private const string Mark = ".layout-";

    public static string PathOf(string store, int layout) => string.Create(CultureInfo.InvariantCulture, $"{store}{Mark}{layout}");

    /// <exception cref="SqliteException">The disk is full or failing; the store is unchanged.</exception>
    public static void Make(SqliteConnection store, string path)
    {
        // VACUUM INTO accepts an empty file, and would create a new one world-readable.
        FileStreamOptions forOwner = new()
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        new FileStream(path, forOwner).Dispose();

        using SqliteCommand copy = new("VACUUM INTO $path", store);
        copy.Parameters.AddWithValue("$path", path);
        copy.ExecuteNonQuery();
    }

    /// <summary>Deletes all copies in a state directory, because each contains the mesh secret.</summary>
    public static void DeleteAll(string directory)
    {
        foreach (string copy in Directory.GetFiles(directory, $"{SqliteStore.FileName}{Mark}*"))
        {
            File.Delete(copy);
        }
    }
}
