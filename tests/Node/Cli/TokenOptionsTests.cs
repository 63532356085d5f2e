using System.CommandLine;
using MeshNet.Cli.Keys;
using MeshNet.Contracts;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Cli;

/// <summary>The token of a mesh comes from where no other user of the host can read it.</summary>
public sealed class TokenOptionsTests : IDisposable
{
    private const string Token = "MNET1-ABC";

    private readonly TemporaryDirectory _directory = new();
    private readonly StringWriter _error = new();

    private string TokenFile => Path.Combine(_directory.Path, "token");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("MNET1-ABC\n")]
    [InlineData("\n  MNET1-ABC  \n")]
    [InlineData("MNET1-ABC")]
    public async Task The_token_comes_from_standard_input(string input)
    {
        Assert.Equal(Token, await Read(input, "--token", "-"));
        Assert.Equal(Token, await Read(input, "--token-file", "-"));
        Assert.Equal("", _error.ToString());
    }

    [Fact]
    public async Task A_wrapped_token_is_read_to_its_end_and_no_further()
    {
        string token = new JoinToken(new(1), new(new byte[ClusterSecret.Length])).Print();
        Assert.Equal($"{token[..50]}\n{token[50..]}", await Read($"{token[..50]}\n{token[50..]}\nnever read", "--token", "-"));
    }

    [Theory]
    [InlineData("# before the rotation: {1}\nTOKEN=\"{0}\" # since May\n")]
    [InlineData("# echo {0} | meshnet join --token - 192.0.2.1\n")]
    public async Task A_token_in_a_comment_counts_only_if_there_is_no_other(string form)
    {
        JoinToken token = new(new(1), new(new byte[ClusterSecret.Length]));
        string text = string.Format(CultureInfo.InvariantCulture, form, token.Print(), (token with { Cluster = new(2) }).Print());
        await File.WriteAllTextAsync(TokenFile, text, System.Text.Encoding.Unicode);

        Assert.Equal(token, JoinToken.Parse(await Read("", "--token-file", TokenFile)));
        Assert.Equal(token, JoinToken.Parse(await Read(text, "--token", "-")));
    }

    [Fact]
    public async Task The_token_comes_from_a_file()
    {
        await File.WriteAllTextAsync(TokenFile, $"\n{Token}\n");
        Assert.Equal(Token, await Read("", "--token-file", TokenFile));
        Assert.Equal("", _error.ToString());
    }

    [Fact]
    public async Task As_an_argument_it_is_taken_with_a_warning()
    {
        Assert.Equal(Token, await Read("", "--token", Token));
        Assert.Contains("was visible in the process list for a moment", _error.ToString(), StringComparison.Ordinal);
    }

    /// <summary>Whatever this test was called with stands there, and nobody has hidden it.</summary>
    [Fact]
    public async Task A_token_that_stays_in_the_process_list_is_reported()
    {
        string shown = (await File.ReadAllTextAsync("/proc/self/cmdline")).Split('\0')[0];
        Assert.Equal(shown, await Read("", "--token", shown));
        Assert.Contains("is visible in the process list until this command ends", _error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_holds_no_token_is_told_in_a_sentence()
    {
        Assert.Contains("no token is given", await Refused(""), StringComparison.Ordinal);
        Assert.Contains("use one of them", await Refused("", "--token", "-", "--token-file", TokenFile), StringComparison.Ordinal);
        Assert.Contains("standard input holds no token", await Refused(" \n\n", "--token", "-"), StringComparison.Ordinal);
        Assert.Contains("more than a token", await Refused(new string('M', 100_000), "--token", "-"), StringComparison.Ordinal);
        Assert.Contains("more than a token", await Refused(new string('\n', 100_000), "--token", "-"), StringComparison.Ordinal);
        Assert.Contains(TokenFile, await Refused("", "--token-file", TokenFile), StringComparison.Ordinal);
        await File.WriteAllTextAsync(TokenFile, "\n");
        Assert.Contains("holds no token", await Refused("", "--token-file", TokenFile), StringComparison.Ordinal);
        await File.WriteAllTextAsync(TokenFile, new string('M', 100_000));
        Assert.Contains("more than a token", await Refused("", "--token-file", TokenFile), StringComparison.Ordinal);
    }

    private async Task<string> Refused(string input, params string[] arguments) =>
        (await Assert.ThrowsAsync<CliException>(() => Read(input, arguments))).Message;

    private async Task<string> Read(string input, params string[] arguments)
    {
        Command command = new("join");
        TokenOptions options = TokenOptions.AddTo(command);
        ParseResult parsed = command.Parse(arguments, null);
        parsed.InvocationConfiguration.Error = _error;
        return await options.ReadAsync(parsed, new StringReader(input), default);
    }
}
