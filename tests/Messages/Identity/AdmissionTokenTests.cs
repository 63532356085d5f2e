namespace MeshNet.Messages.Tests.Identity;

public sealed class AdmissionTokenTests
{
    private static readonly ClusterSecret Key = new([.. Enumerable.Range(0, ClusterSecret.Length).Select(number => (byte)number)]);

    [Fact]
    public void A_printed_token_is_told_from_a_key()
    {
        AdmissionToken token = AdmissionToken.OfHost(Key.Bytes, 1);
        Assert.Equal(token, AdmissionToken.Find(JoinToken.Parse(new JoinToken(new(5), token.Secret).Print()).Secret));
        Assert.Null(AdmissionToken.Find(Key));
    }

    [Fact]
    public void What_members_store_is_neither_the_token_nor_its_private_key()
    {
        AdmissionToken token = AdmissionToken.OfShared(Key);
        Assert.Distinct([Key, token.Secret, token.Channel, new(token.PrivateKey), AdmissionToken.OfHost(Key.Bytes, 1).Secret, AdmissionToken.OfHost(Key.Bytes, 2).Secret]);
    }
}
