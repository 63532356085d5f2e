using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Hocon;

namespace MeshNet.Cli.Keys;

/// <summary>
/// How <c>meshnet join</c> gets its token: from standard input or a file. The token gives full access to the mesh, and process arguments are visible to all users of
/// the host.
/// </summary>
public sealed class TokenOptions
{
    private const string StandardInput = "-";
    private const string TokenName = "--token";

    private readonly Option<string?> _token = new(TokenName)
    {
        Description = "The mesh's token, from 'meshnet init' or 'meshnet token', or an invitation; '-' reads it from standard input, which keeps it out of the process list",
    };

    private readonly Option<string?> _file = new("--token-file") { Description = "A file that holds the token" };

    public static TokenOptions AddTo(Command command)
    {
        TokenOptions options = new();
        command.Add(options._token);
        command.Add(options._file);
        return options;
    }

    /// <summary>
    /// Erases a token argument from the process list as early as possible. Any user could read it until then, so the command prints a warning, whether or not the
    /// kernel allows the erasure.
    /// </summary>
    public static void HideFromProcessList(IReadOnlyList<string> arguments)
    {
        for (int i = 0; i < arguments.Count; i++)
        {
            string argument = arguments[i];
            string? token = argument == TokenName && i + 1 < arguments.Count ? arguments[i + 1]
                : argument.StartsWith(TokenName + "=", StringComparison.Ordinal) || argument.StartsWith(TokenName + ":", StringComparison.Ordinal)
                    ? argument[(TokenName.Length + 1)..]
                    : null;
            if (token is { Length: > 1 })
            {
                Hide(token);
            }
        }
    }

    public bool IsGiven(ParseResult parsed) => (parsed.GetValue(_token) ?? parsed.GetValue(_file)) is not null;

    /// <exception cref="CliException">There is no token, or it cannot be read.</exception>
    public async Task<string> ReadAsync(ParseResult parsed, TextReader input, CancellationToken cancellation)
    {
        TextWriter error = parsed.InvocationConfiguration.Error;
        switch (parsed.GetValue(_token), parsed.GetValue(_file))
        {
            case (not null, not null):
                throw new CliException("both --token and --token-file are given: use one of them");
            case (null, null):
                throw new CliException("no token is given: paste the line that 'meshnet token' prints on a host of the mesh, or use --token-file FILE");
            case (StandardInput, null):
            case (null, StandardInput):
                return await ReadInputAsync(input, error, cancellation);
            case (null, { } file):
                return await Task.Run(() => ReadFile(file), cancellation).WaitAsync(cancellation);
            case ({ } token, _):
                string since = OwnCommandLine.Shows(token) ? "is visible in the process list until this command ends" : "was visible in the process list for a moment";
                await error.WriteLineAsync(
                    $"meshnet: the token {since}, where every user of this host can read it: "
                    + "next time use '--token -' and give it on standard input, or --token-file FILE",
                    cancellation);
                return token;
        }
    }

    private static void Hide(string token)
    {
        try
        {
            OwnCommandLine.Hide(token);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // Not fatal: the warning checks whether the token is still visible.
        }
    }

    private static async Task<string> ReadInputAsync(TextReader input, TextWriter error, CancellationToken cancellation)
    {
        bool isTerminal = ReferenceEquals(input, Console.In) && !Console.IsInputRedirected;
        if (isTerminal)
        {
            await error.WriteAsync("token: ", cancellation);
        }

        // A wrapped token takes several lines. A terminal sends EOF only on Ctrl-D, so there an empty line ends one that is too short.
        (string text, string uncommented, int lineStart) = ("", "", 0);
        char[] next = new char[1];
        while (text.Length < SecretText.CharactersMax)
        {
            bool isEnd = await input.ReadAsync(next, cancellation) == 0;
            if (!isEnd && next[0] is '\n' or '\r')
            {
                // Comments are stripped from the new line alone: for the whole text, thousands of empty lines would take a minute.
                uncommented += SecretText.Uncommented(text[lineStart..]) is { Length: > 0 } line ? $"{line}\n" : "";
                lineStart = text.Length;
                isEnd = IsComplete(uncommented) || (isTerminal && text.EndsWith('\n'));
            }

            if (isEnd)
            {
                return Find(text) is { Length: > 0 } token
                    ? token
                    : throw new CliException("standard input holds no token: give it as in 'echo MNET1-… | meshnet join --token - ADDRESS'");
            }

            if (isTerminal && next[0] == '\n')
            {
                await error.WriteAsync("the rest of the token, or Enter: ", cancellation);
            }

            text += next[0];
        }

        throw new CliException("standard input holds more than a token: give only the word that begins with MNET1-");
    }

    private static bool IsComplete(string text) => JoinToken.IsComplete(text) || Invitation.IsComplete(text);

    /// <summary>A token in a comment counts only if there is no other: it may be the old one, or stand after root's prompt.</summary>
    private static string Find(string text) =>
        SecretText.Extract(text) is var found && found.Contains("MNET", StringComparison.OrdinalIgnoreCase) ? found : text.Trim();

    private static string ReadFile(string file)
    {
        try
        {
            using FileStream stream = File.OpenRead(file);
            return Find(SecretText.Read(stream)) is { Length: > 0 } token
                ? token
                : throw new CliException($"{file} holds no token: write the word that begins with MNET1- into it");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException($"the token file cannot be read: {error.Message}");
        }
        catch (FormatException)
        {
            throw new CliException($"{file} holds more than a token: write only the word that begins with MNET1- into it");
        }
    }
}
