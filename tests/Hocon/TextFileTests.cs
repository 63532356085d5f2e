using System.Text;

namespace MeshNet.Hocon.Tests;

public sealed class TextFileTests
{
    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    [InlineData("utf-32BE")]
    public void Unicode_with_a_mark_is_read_with_any_line_ends(string encoding) => Assert.All(
        ["\uFEFFa = é\nb = €\n", "\uFEFFa = é\r\nb = €\r\n", "\uFEFFa = é\rb = €\r"],
        text => Assert.Equal("a = é\nb = €\n", Read(Encoding.GetEncoding(encoding).GetBytes(text))));

    [Fact]
    public void Without_a_mark_a_file_is_UTF_8()
    {
        Assert.Equal("a = é", Read(Encoding.UTF8.GetBytes("a = é")));
        FormatException refusal = Assert.Throws<FormatException>(() => Read(Encoding.Unicode.GetBytes("a = 1")));
        Assert.Contains("UTF-16 without a byte order mark: save it as", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_code_page_is_refused_where_it_would_change_a_value()
    {
        byte[] value = Encoding.Latin1.GetBytes("# Büro\na = Büro\n");
        Assert.Contains("not UTF-8 in line 2, column 6", Assert.Throws<FormatException>(() => Read(value)).Message, StringComparison.Ordinal);
        Assert.EndsWith("\na = 1", Read(Encoding.Latin1.GetBytes("# Büro\na = 1")), StringComparison.Ordinal);
        Assert.Equal("# B\uFFFDro\na = B\uFFFDro\n", TextFile.Read(new MemoryStream(value), 100, isAscii: true));
    }

    [Fact]
    public void An_endless_file_is_refused() =>
        Assert.Contains("longer than 100", Assert.Throws<FormatException>(() => TextFile.Read("/dev/zero", 100)).Message, StringComparison.Ordinal);

    private static string Read(byte[] bytes) => TextFile.Read(new MemoryStream(bytes), 100);
}
