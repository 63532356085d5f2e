using System.ComponentModel;
using System.Diagnostics;
using MeshNet.Hosting.Addresses;

namespace MeshNet.Hosting.Configuration;

/// <summary>Runs <c>meshnet.bootstrap.seed-command</c>, with limits on its time and output.</summary>
public static class SeedCommand
{
    private const int CharactersMax = 256 * 1024;
    private const int ErrorCharactersMax = 200;

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <exception cref="IOException">The command failed; its output is then ignored, because it may be incomplete.</exception>
    /// <exception cref="FormatException">It printed something other than hosts.</exception>
    public static async Task<ImmutableArray<SeedName>> RunAsync(string command, TimeSpan timeout, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        using Process process = Start(command);
        try
        {
            process.StandardInput.Close();
            string[] texts = await Task.WhenAll(ReadAsync(process.StandardOutput, limit.Token), ReadAsync(process.StandardError, limit.Token));
            await process.WaitForExitAsync(limit.Token);
            string last = texts[1].Trim().Split('\n')[^1];
            return texts[0].Length > CharactersMax ? throw new IOException($"it printed more than {CharactersMax} characters")
                : process.ExitCode != 0
                    ? throw new IOException($"exit code {process.ExitCode} {Printable.Of(last[..Math.Min(last.Length, ErrorCharactersMax)])}".TrimEnd())
                : SeedName.ParseList(texts[0]);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new IOException($"it did not end within {timeout.TotalSeconds:0} s");
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    private static Process Start(string command)
    {
        try
        {
            return Process.Start(new ProcessStartInfo("/bin/sh", ["-c", command]) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true })!;
        }
        catch (Win32Exception error)
        {
            throw new IOException(error.Message, error);
        }
    }

    /// <summary>Closes the pipe at the limit, which ends a command that prints for ever.</summary>
    private static async Task<string> ReadAsync(StreamReader pipe, CancellationToken cancellation)
    {
        using (pipe)
        {
            char[] text = new char[CharactersMax + 1];
            return new(text, 0, await pipe.ReadBlockAsync(text, cancellation));
        }
    }
}
