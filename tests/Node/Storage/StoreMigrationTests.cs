using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.Storage;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Node.Tests.Storage;

public sealed class StoreMigrationTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(0, "c0ffee")]
    [InlineData(1, "c0ffee")]
    [InlineData(3, "")]
    public void An_address_row_gets_the_fields_that_it_lacks_and_a_damaged_one_stays(int lacking, string container)
    {
        AddressState state = new(AddressPhase.Held, default, TimeSpan.Zero, container, ByLabel: false);
        byte[] whole = AddressRows.Value(state);
        byte[] damaged = whole[..2];
        using SqliteStore store = new(_directory.Path);
        store.Commit([new(Buckets.Address, [1], whole[..^lacking]), new(Buckets.Address, [2], damaged)]);

        StoreMigration.Run(store, hasExternalSetting: false);

        Assert.Equal([whole, damaged], store.Read(Buckets.Address).Select(row => row.Value));
    }
}
