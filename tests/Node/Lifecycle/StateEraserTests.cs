using System.Reflection;
using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.Storage;
using MeshNet.Node.Tests.Daemon;
using MeshNet.Node.Tests.Storage;
using MeshNet.Protocol;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Node.Tests.Lifecycle;

public sealed class StateEraserTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    /// <summary>A host that left and still had the mesh's key could come back with any token.</summary>
    [Fact]
    public void Nothing_that_the_brain_keeps_outlives_a_leave()
    {
        string[] buckets = [.. typeof(Buckets).GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => (string)field.GetRawConstantValue()!)];
        FakeDisk disk = new();
        disk.Commit([.. buckets.Select(bucket => new StoreWrite(bucket, [1], [2]))]);

        StateEraser.Erase(disk, _directory.Path);

        Assert.DoesNotContain(buckets, bucket => disk.Read(bucket).Any());
    }

    [Fact]
    public void No_copy_of_the_store_outlives_a_leave()
    {
        string copy = Path.Combine(_directory.Path, "meshnet.db.layout-1");
        File.WriteAllText(copy, "secret");

        StateEraser.Erase(new FakeDisk(), _directory.Path);

        Assert.False(File.Exists(copy));
    }

    [Fact]
    public void No_file_of_the_store_holds_the_key_after_a_leave()
    {
        byte[] key = "the key of the mesh that is left"u8.ToArray();
        using SqliteStore store = new(_directory.Path);
        store.Commit([new(Buckets.Keyring, [1], key)]);
        Assert.True(IsInFiles());

        StateEraser.Erase(store, _directory.Path);

        Assert.False(IsInFiles());

        bool IsInFiles() => Directory.GetFiles(_directory.Path, $"{SqliteStore.FileName}*")
            .Any(file => File.ReadAllBytes(file).AsSpan().IndexOf(key) >= 0);
    }

    public void Dispose() => _directory.Dispose();
}
