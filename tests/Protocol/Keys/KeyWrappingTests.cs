using System.Security.Cryptography;
using MeshNet.Protocol.Keys;

namespace MeshNet.Protocol.Tests.Keys;

/// <summary>A letter opens for the member that it was written to, and shows who wrote it.</summary>
public sealed class KeyWrappingTests
{
    private static readonly NodeId Maker = new(1);
    private static readonly NodeId Member = new(2);
    private static readonly SplitMix64 Random = new(7);

    private readonly ClusterSecret _secret = new(Random.NextBytes(ClusterSecret.Length));
    private readonly KeyPair _maker = KeyPair.Make(Random);
    private readonly KeyPair _member = KeyPair.Make(Random);
    private readonly KeyPair _stranger = KeyPair.Make(Random);
    private readonly KeyNews _news;

    public KeyWrappingTests() => _news = KeyWrapping.Write(
        new HeldKey(new KeyId(3, _secret.Fingerprint), _secret),
        Maker,
        _maker,
        Random,
        ImmutableSortedDictionary<NodeId, PublicKey>.Empty.Add(Maker, _maker.Public).Add(Member, _member.Public));

    private WrappedKey WrappedKey => _news.For(Member)!;

    [Fact]
    public void A_key_is_on_the_curve_if_the_library_imports_it()
    {
        const string Y = "66485C780E2F83D72433BD5D84A06BB6541C2AF31DAE871728BF856A174F93F4";
        const string Prime = "FFFFFFFF00000001000000000000000000000000FFFFFFFFFFFFFFFFFFFFFFFF";
        PublicKey[] valid = [_maker.Public, _member.Public, new(Convert.FromHexString(new string('0', 64) + Y))];
        PublicKey[] invalid = [new(new byte[PublicKey.Length]), new([.. _maker.Public.Bytes[..32], .. _member.Public.Bytes[32..]]), new(Convert.FromHexString(Prime + Y))];

        Assert.All(valid, key => KeyPair.Import(key).Dispose());
        Assert.All(valid, key => Assert.True(KeyPair.IsOnCurve(key)));
        Assert.All(invalid, key => Assert.ThrowsAny<CryptographicException>(() => KeyPair.Import(key)));
        Assert.DoesNotContain(invalid, KeyPair.IsOnCurve);
    }

    [Fact]
    public void The_recipient_unwraps_a_wrapped_key() => Assert.Equal(_secret, KeyWrapping.Open(_news, WrappedKey, _member, _maker.Public));

    [Fact]
    public void Nobody_but_the_recipient_unwraps_a_wrapped_key()
    {
        Assert.Null(KeyWrapping.Open(_news, WrappedKey, _stranger, _maker.Public));
        Assert.Null(KeyWrapping.Open(_news, _news.For(Maker)!, _member, _maker.Public));
        Assert.Null(_news.For(new NodeId(3)));
    }

    [Fact]
    public void What_another_wrote_in_the_makers_name_does_not_open() =>
        Assert.Null(KeyWrapping.Open(_news, WrappedKey, _member, _stranger.Public));

    [Fact]
    public void What_was_changed_on_its_way_does_not_open()
    {
        Assert.Null(KeyWrapping.Open(_news with { Key = new KeyId(4, _secret.Fingerprint) }, WrappedKey, _member, _maker.Public));
        Assert.Null(KeyWrapping.Open(_news with { By = new NodeId(9) }, WrappedKey, _member, _maker.Public));
        Assert.Null(KeyWrapping.Open(_news with { Ephemeral = new PublicKey(new byte[PublicKey.Length]) }, WrappedKey, _member, _maker.Public));
    }

    [Fact]
    public void A_pair_is_the_same_after_a_restart() => Assert.Equal(_maker.Public, new KeyPair(_maker.Private).Public);
}
