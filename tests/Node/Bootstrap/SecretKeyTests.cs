using System.Text;
using MeshNet.Hocon;
using MeshNet.Hosting.Configuration;

namespace MeshNet.Node.Tests.Bootstrap;

/// <summary>A host whose secret file gave another key after an upgrade would be shut out of its mesh.</summary>
public sealed class SecretKeyTests
{
    private const string Word = "Zm9vYmFyLWZvb2Jhci1mb29iYXItZm9vYmFy/+#==";

    private static readonly string[] s_encodings = ["utf-8", "utf-16", "utf-16BE", "utf-32", "utf-32BE"];

    /// <summary>The tokens of the keys that 0.6.0 makes of these words.</summary>
    private static readonly Dictionary<string, string> s_tokens = new()
    {
        [Word] = "MNET1-AAAAAAAAAAAAAAAAAAAAAAAAAHQYYPLIHBHKL7IHXY2AF4B475OGORHXCKZEWZOBDTSTQKMGTV4YASIKMO6Q",
        [$"#{Word}"] = "MNET1-AAAAAAAAAAAAAAAAAAAAAAAAAGP3X27IS7XX4OC7ZYLB2I2I3GV3DTG26SWMXQGFXRI4N2WFRGYE6JFBDWEQ",
    };

    [Theory]
    [InlineData("WORD")]
    [InlineData("  WORD \n\n")]
    [InlineData("WORD\r\n\u001A")]
    [InlineData("# the mesh\rWORD\r")]
    [InlineData("// Büro\r\nWORD # since May\r\n")]
    [InlineData("\"WORD\"\n")]
    [InlineData("export MESHNET_SECRET='WORD'\n")]
    [InlineData("secret: WORD\n")]
    public void A_secret_gives_its_key_in_every_encoding_with_or_without_a_mark(string form)
    {
        string text = form.Replace("WORD", Word, StringComparison.Ordinal);
        AssertKey(Word, text);
        AssertKey(Word, $"\uFEFF{text}");
        Assert.Equal(s_tokens[Word], TokenOf(Encoding.Latin1.GetBytes(text)));
    }

    [Fact]
    public void A_secret_may_begin_like_a_comment()
    {
        AssertKey($"#{Word}", $"#{Word}\n");
        AssertKey($"#{Word}", $"\uFEFF#{Word}\r\n\u001A");
    }

    [Theory]
    [InlineData("“WORD”")]
    [InlineData("\u200BWORD\u00AD\u00A0")]
    [InlineData("# one\u2028line\nWORD")]
    public void What_a_word_processor_adds_changes_no_key(string form)
    {
        string text = form.Replace("WORD", Word, StringComparison.Ordinal);
        AssertKey(Word, $"\uFEFF{text}");
        Assert.Equal(s_tokens[Word], TokenOf(Encoding.UTF8.GetBytes(text)));
    }

    private static void AssertKey(string word, string text) => Assert.All(
        s_encodings, name => Assert.Equal(s_tokens[word], TokenOf(Encoding.GetEncoding(name).GetBytes(text))));

    private static string TokenOf(byte[] file)
    {
        SecretFile secret = SecretFile.Parse(SecretText.Read(new MemoryStream(file)), isExposed: false);
        return new JoinToken(new(1), secret.Shared!).Print();
    }
}
