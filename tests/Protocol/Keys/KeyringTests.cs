using MeshNet.Protocol.Keys;

namespace MeshNet.Protocol.Tests.Keys;

public sealed class KeyringTests
{
    private static readonly Keyring First = new(Secret(0));

    private static ClusterSecret Secret(byte number) => new([.. Enumerable.Repeat(number, ClusterSecret.Length)]);

    private static HeldKey Key(byte stamp) => new(new KeyId(stamp, Secret(stamp).Fingerprint), Secret(stamp));

    [Fact]
    public void A_new_key_is_opened_at_once_and_sealed_with_after_the_switch()
    {
        Keyring ring = First.Install(Key(1));
        Assert.Equal((Key(1).Id, First.Primary, false), (ring.Newest.Id, ring.Primary, ring.IsSettled));
        Assert.Equal(Key(1).Id, ring.Switch().Primary);
        Assert.True(ring.Switch().Retire().IsSettled);
    }

    [Fact]
    public void A_retired_key_lets_in_news_of_keys_and_nothing_else()
    {
        Keyring ring = First.Install(Key(1)).Switch().Retire();
        HeldKey retired = ring.Keys[1];
        Assert.Equal([WireType.KeyNews, WireType.Withdrawal], Enum.GetValues<WireType>().Where(type => ring.Accepts(retired, type)));
        Assert.All(Enum.GetValues<WireType>(), type => Assert.True(ring.Accepts(ring.Newest, type)));
    }

    [Fact]
    public void Nobody_joins_with_the_old_key_from_the_moment_when_there_is_a_new_one()
    {
        Keyring ring = First.Install(Key(1));
        Assert.Equal([WireType.JoinRequest], Enum.GetValues<WireType>().Where(type => !ring.Accepts(ring.Keys[1], type)));
    }

    [Fact]
    public void A_retired_key_is_forgotten_after_its_hours()
    {
        Keyring ring = First.Install(Key(1)).Switch().Retire();
        for (int hour = 1; hour < Keyring.HoursRetired; hour++)
        {
            ring = Keyring.Decode(ring.Age().Encode());
        }

        Assert.Equal(2, ring.Keys.Length);
        Assert.Equal([Key(1).Id], ring.Age().Keys.Select(key => key.Id));
    }

    [Fact]
    public void Only_so_many_keys_are_kept_and_the_one_in_use_among_them()
    {
        Keyring ring = First;
        for (byte stamp = 1; stamp < 20; stamp++)
        {
            ring = ring.Install(Key(stamp));
        }

        Assert.Equal([19UL, 18UL, 17UL, 16UL, 0UL], ring.Keys.Select(key => key.Id.Stamp));
        Assert.Equal(First.Primary, ring.Primary);
    }
}
