using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli;

/// <summary>What every command shares: the daemon's socket, and the output format.</summary>
public sealed class CliContext
{
    private const int Failed = 1;
    private const int Interrupted = 130;
    private const string DefaultSocket = "/run/meshnet/" + OwnSocket.Name;

    public Option<string> Socket { get; } = new("--socket")
    {
        Description = "The daemon's socket, to reach another daemon on this host",
        Recursive = true,
        DefaultValueFactory = _ => DefaultSocket,
    };

    public Option<bool> Json { get; } = new("--json") { Description = "Print JSON, for programs" };

    /// <summary>Whether a person reads the output. A pipe gets every line and column, in the same words.</summary>
    public Predicate<TextWriter> IsTerminal { get; init; } = TerminalWriter.IsTerminal;

    public DaemonClient Connect(ParseResult parsed) => new(parsed.GetValue(Socket)!);

    /// <summary>Where a command that takes a while says how far it is: not among its JSON.</summary>
    public TextWriter Progress(ParseResult parsed) =>
        parsed.GetValue(Json) ? parsed.InvocationConfiguration.Error : parsed.InvocationConfiguration.Output;

    /// <summary>Prints a value as JSON if that was asked for, else by <paramref name="print"/>.</summary>
    public void Show<T>(ParseResult parsed, T value, JsonTypeInfo<T> type, Action<TextWriter> print)
    {
        TextWriter output = parsed.InvocationConfiguration.Output;
        if (parsed.GetValue(Json))
        {
            TerminalWriter.Unfiltered(output).WriteLine(JsonSerializer.Serialize(value, type));
        }
        else
        {
            print(output);
        }
    }

    /// <summary>Runs a command. An error is one line on standard error and exit code 1; Ctrl-C is exit code 130.</summary>
    public static Func<ParseResult, CancellationToken, Task<int>> Run(Func<ParseResult, CancellationToken, Task> command) =>
        async (parsed, cancellation) =>
        {
            InvocationConfiguration streams = parsed.InvocationConfiguration;
            bool isJson = parsed.CommandResult.Command.Options.OfType<Option<bool>>()
                .Any(option => option.Name == "--json" && parsed.GetValue(option));
            int? width = isJson ? null : TerminalWriter.WidthOf(streams.Output);
            streams.Output = new TerminalWriter(streams.Output) { Width = width };
            streams.Error = new TerminalWriter(streams.Error) { Width = TerminalWriter.WidthOf(streams.Error) };
            try
            {
                await command(parsed, cancellation);
                return 0;
            }
            catch (CliException error) when (error.Command.Length > 0 && TerminalWriter.WidthOf(streams.Error) > 0)
            {
                string[] around = error.Message.Split(error.Command, 2);
                await FailAsync(parsed, around[0].TrimEnd(), Failed);
                TerminalWriter.Unwrapped(streams.Error).WriteLine($"  {error.Command}{around.ElementAtOrDefault(1)}");
                return Failed;
            }
            catch (CliException error)
            {
                return await FailAsync(parsed, error.Message, Failed);
            }
            catch (Exception error) when (cancellation.IsCancellationRequested && error is OperationCanceledException)
            {
                return await FailAsync(parsed, "interrupted: 'meshnet status' shows whether the command took effect", Interrupted);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                return await FailAsync(parsed, error.Message, Failed);
            }
            catch (Exception defect)
            {
                foreach (string line in $"meshnet: this is a bug in meshnet, please report it: {defect}".Split('\n'))
                {
                    await streams.Error.WriteLineAsync(line, CancellationToken.None);
                }

                return Failed;
            }
        };

    private static async Task<int> FailAsync(ParseResult parsed, string reason, int exitCode)
    {
        await parsed.InvocationConfiguration.Error.WriteLineAsync($"meshnet: {reason}");
        return exitCode;
    }
}
