using System.Diagnostics;

namespace MeshNet.Messages.Tests.Text;

/// <summary>Commands are pasted into real shells, which print the words that they find.</summary>
public sealed class ShellCommandTests
{
    private const string Characters = " !\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~aé";

    [Theory]
    [InlineData("bash")]
    [InlineData("sh")]
    public async Task Each_value_is_one_word_and_runs_nothing(string shell)
    {
        Random random = new(1);
        string[] names =
        [
            "a$(echo RAN)", "`echo RAN`", "my net", "it's", "x; echo RAN", "", "~", "*", "{a,b}", "#",
            .. Enumerable.Range(0, 500).Select(_ => new string(random.GetItems(Characters.AsSpan(), 1 + random.Next(12)))),
        ];

        using Process process = Process.Start(new ProcessStartInfo(shell, ["-c", ShellCommand.Of($"printf '%s\\n' {names}")]) { RedirectStandardOutput = true })!;

        Assert.Equal(names, (await process.StandardOutput.ReadToEndAsync()).Split('\n')[..^1]);
    }

    [Theory]
    [InlineData("meshnet.allow=from:a, from:$b", "'meshnet.allow=from:a, from:$b'")]
    [InlineData("meshnet.allow=from:x'$(a)' tcp/80", @"meshnet.allow=from:x\'\$\(a\)\'\ tcp/80")]
    public void A_label_is_in_quotes_unless_it_has_one(string label, string word) =>
        Assert.Equal(word, ShellCommand.Quoted(label));

    [Fact]
    public void Ordinary_names_stay_as_they_are() =>
        Assert.Equal("docker network connect shop_db-1.x 10.0.0.0/24", ShellCommand.Of($"docker network connect {"shop_db-1.x"} {"10.0.0.0/24"}"));

    [Fact]
    public void A_newline_cannot_begin_another_command() => Assert.Equal(@"a\\u000areboot", ShellCommand.Word("a\nreboot"));
}
