using System.Security.Cryptography;
using System.Text;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Identity;
using MeshNet.Actors.Tests.Support;
using MeshNet.Protocol;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Tests.Identity;

public sealed class NodeIdentityStoreTests
{
    private static readonly MachineIdentity Machine = new("installation", "board", ["disk-2"]);

    private static readonly ClusterSecret Secret = new([.. Enumerable.Range(0, ClusterSecret.Length).Select(i => (byte)i)]);
    private static readonly NodeIdentity Node = new(new NodeId(7), "docker-node1", new ClusterId(9), Secret, Machine.Fingerprint);

    private readonly FakeStore _store = new();
    private readonly FakeWitness _witness = new();

    [Fact]
    public void A_new_machine_has_no_identity_and_says_how_to_get_one()
    {
        NodeIdentityStore identities = new(_store, _witness);

        Assert.Null(identities.Read());
        StoreException refused = Assert.Throws<StoreException>(() => identities.Start(Machine));
        Assert.Contains("meshnet init", refused.Message, StringComparison.Ordinal);
        Assert.Contains("meshnet join", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_secret_that_was_replaced_does_not_stay_on_the_disk()
    {
        NodeIdentityStore identities = new(_store, _witness);
        identities.Create(Node);
        ClusterSecret next = new(new byte[ClusterSecret.Length]);

        identities.Renew(Node, next);

        Assert.Equal(Node with { Secret = next }, identities.Read());
        Assert.DoesNotContain(_store.Read(NodeIdentityStore.Bucket), row => row.Value.AsSpan().IndexOf(Secret.Bytes) >= 0);
    }

    [Fact]
    public void A_restart_keeps_the_identity_and_raises_the_epoch_on_the_disk_and_beside_it()
    {
        new NodeIdentityStore(_store, _witness).Create(Node);

        StartedIdentity first = new NodeIdentityStore(_store, _witness).Start(Machine);
        StartedIdentity second = new NodeIdentityStore(_store, _witness).Start(Machine);

        Assert.Equal((1u, 2u), (first.Epoch, second.Epoch));
        Assert.Equal((Node.Id, Node.Name, Node.Cluster), (second.Node.Id, second.Node.Name, second.Node.Cluster));
        Assert.Equal(Node.Secret.Bytes.ToArray(), second.Node.Secret.Bytes.ToArray());
        Assert.Equal(2u, _witness.Last);
    }

    [Fact]
    public void A_second_identity_is_refused_and_changes_nothing()
    {
        NodeIdentityStore identities = new(_store, _witness);
        identities.Create(Node);

        StoreException refused = Assert.Throws<StoreException>(() => identities.Create(Node with { Id = new NodeId(8), Name = "other" }));

        Assert.Contains("docker-node1", refused.Message, StringComparison.Ordinal);
        Assert.Equal(Node.Id, identities.Read()!.Id);
    }

    [Fact]
    public void A_disk_on_another_machine_starts_as_a_clone_and_on_its_own_as_itself()
    {
        NodeIdentityStore identities = new(_store, _witness);
        identities.Create(Node);
        identities.Start(Machine);

        identities.Start(Machine with { Board = "other" });
        Assert.Contains("'meshnet rejoin'", QuarantineRows.CloneReason(_store.Read), StringComparison.Ordinal);
        identities.Start(Machine);
        Assert.Null(QuarantineRows.CloneReason(_store.Read));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void A_new_id_keeps_the_keys_for_clients_and_edges_except_on_a_clone(bool isClone, int kept)
    {
        NodeIdentityStore identities = new(_store, _witness);
        identities.Create(Node);
        _store.Commit([new(Buckets.Clients, [1], [2]), new(Buckets.Edges, Encoding.ASCII.GetBytes($"{Node.Id}"), [3])]);
        FormerSelf former = new(Node.Id, new(8), isClone, []);

        identities.Change(former, "next", Machine);

        Assert.Equal(Node with { Id = former.Successor, Name = "next" }, identities.Read());
        Assert.Equal(kept, _store.Read(Buckets.Clients).Count());
        IEnumerable<string> owners = _store.Read(Buckets.Edges).Select(row => Encoding.ASCII.GetString(row.Key));
        Assert.Equal(Enumerable.Repeat($"{former.Successor}", kept), owners);
    }

    [Theory]
    [InlineData("board", "disk-1 disk-2", true)]
    [InlineData("board", "disk-3", true)]
    [InlineData("board", "", true)]
    [InlineData("", "disk-1 disk-2", true)]
    [InlineData("", "disk-3", false)]
    [InlineData("other", "disk-2", false)]
    public void Disks_may_change_and_anything_else_needs_an_operators_word(string board, string disks, bool isSame)
    {
        NodeIdentityStore identities = new(_store, _witness);
        identities.Create(Node);
        identities.Start(Machine);
        MachineIdentity now = Machine with { Board = board, Disks = [.. disks.Split(' ', StringSplitOptions.RemoveEmptyEntries)] };

        if (!isSame)
        {
            identities.Start(now);
            Assert.Contains("confirm-machine", QuarantineRows.CloneReason(_store.Read), StringComparison.Ordinal);
            identities.Confirm(now);
        }

        Assert.Equal(Node.Id, identities.Start(now).Node.Id);
        Assert.Null(QuarantineRows.CloneReason(_store.Read));
        Assert.Equal(now.Fingerprint, identities.Read()!.Fingerprint);
    }

    [Theory]
    [InlineData("installation\nboard\ndisk-2")]
    [InlineData("installation\nboard")]
    public void A_store_that_holds_only_a_fingerprint_opens_although_a_disk_was_attached(string hashed)
    {
        NodeIdentityStore identities = new(_store, _witness);
        identities.Create(Node with { Fingerprint = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(hashed)))[..32] });

        identities.Start(Machine with { Installation = "other" });
        Assert.NotNull(QuarantineRows.CloneReason(_store.Read));
        identities.Start(Machine with { Disks = ["disk-1", "disk-2"] });
        Assert.Null(QuarantineRows.CloneReason(_store.Read));
    }

    [Fact]
    public void A_store_that_was_put_back_from_a_backup_is_found_out_by_the_witness()
    {
        NodeIdentityStore identities = new(_store, _witness);
        identities.Create(Node);
        identities.Start(Machine);
        FakeStore backup = _store.Copy();
        identities.Start(Machine);

        StoreException refused = Assert.Throws<StoreException>(() => new NodeIdentityStore(backup, _witness).Start(Machine));

        Assert.Contains("ends with start 1, but there was a start 2", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_power_cut_between_the_disk_and_the_witness_is_no_rollback()
    {
        NodeIdentityStore identities = new(_store, _witness);
        identities.Create(Node);
        identities.Start(Machine);
        _witness.IsFull = true;
        Assert.Throws<StoreException>(() => identities.Start(Machine));
        _witness.IsFull = false;

        Assert.Equal(3u, identities.Start(Machine).Epoch);
    }

    [Fact]
    public void A_disk_that_takes_nothing_begins_no_start()
    {
        NodeIdentityStore identities = new(_store, _witness);
        identities.Create(Node);
        _store.IsFull = true;

        Assert.Throws<StoreException>(() => identities.Start(Machine));

        Assert.Equal(0u, _witness.Last);
    }

    [Theory]
    [InlineData(new byte[] { 9 }, "version 9")]
    [InlineData(new byte[] { 1, 2, 3 }, "cannot be read")]
    public void A_damaged_row_is_named_and_not_taken_for_no_identity(byte[] row, string words)
    {
        _store.Commit([new StoreWrite(NodeIdentityStore.Bucket, "node"u8.ToArray(), row)]);

        StoreException refused = Assert.Throws<StoreException>(() => new NodeIdentityStore(_store, _witness).Start(Machine));

        Assert.Contains(words, refused.Message, StringComparison.Ordinal);
    }
}
