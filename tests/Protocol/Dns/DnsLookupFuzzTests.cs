using MeshNet.Protocol.Dns;
using MeshNet.Testing;

namespace MeshNet.Protocol.Tests.Dns;

public sealed class DnsLookupFuzzTests
{
    /// <summary>API.io is an alias of cdn.api.io, which has an address. Another is in the additional section.</summary>
    private static readonly byte[] s_reply = Convert.FromHexString(
        "123481800001000200000001" + "0341504902696f0000010001" + "c00c000500010000003c00060363646ec00c"
        + "c024000100010000003c0004cb007101" + "c00c000100010000003c0004cb007102");

    [Fact]
    public void A_lookup_has_the_name_of_the_question_and_the_addresses_of_the_answer()
    {
        DnsLookup lookup = DnsLookup.Read(s_reply)!;

        Assert.Equal("api.io 203.0.113.1", $"{lookup.Name} {Assert.Single(lookup.Addresses)}");
        Assert.Equal(("cdn.api.io", TimeSpan.FromMinutes(1)), Assert.Single(lookup.Aliases));
    }

    [Fact]
    public void Damaged_replies_are_read_without_failing()
    {
        foreach (System.Random random in Fuzz.Rounds())
        {
            Fuzz.Feed(Fuzz.Damage(random, s_reply), bytes => DnsLookup.Read(bytes));
        }
    }
}
