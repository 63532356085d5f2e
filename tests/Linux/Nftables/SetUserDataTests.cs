using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Tests.Nftables;

public sealed class SetUserDataTests
{
    private const string ByteOrder = "000402000000";

    /// <summary>The records are those of nft 1.1.3 for a plain key, a plain value, and "typeof ip saddr".</summary>
    [Theory]
    [InlineData("03080004040000000100")]
    [InlineData("04080004040000000100")]
    [InlineData("0314000407000000010C00040C00000001040B000000")]
    public void Typeof_notes_are_removed_and_make_no_table_differ(string record)
    {
        AttributeTree set = SetWith(ByteOrder + record);

        Assert.Equal(ByteOrder, Convert.ToHexString(SetUserData.Portable(set)));
        Assert.Equal(StructureOf(SetWith(ByteOrder)), StructureOf(set));
    }

    [PrivilegedTheory]
    [InlineData("typeof ip saddr", "type ipv4_addr")]
    [InlineData("typeof numgen inc mod 2", "typeof numgen inc mod 2")]
    public void A_set_keeps_its_typeof_note_only_if_its_type_has_no_name(string declared, string listed)
    {
        using TestNamespace host = new("nft");
        NftablesRunner.Run($"table ip t {{ set s {{ {declared}; }}; }}", host.Namespace);
        Assert.Contains(listed, host.Execute("nft", "list ruleset"), StringComparison.Ordinal);
    }

    private static string StructureOf(AttributeTree set) =>
        new TableContents(new TableListing(default, [], [], [], [(set, [])])).Structure;

    private static AttributeTree SetWith(string userData)
    {
        NetlinkWriter writer = new();
        writer.Attribute(NftablesConstants.NFTA_SET_USERDATA, Convert.FromHexString(userData));
        return new(writer.Written.ToArray());
    }
}
