using System.Text;

namespace MeshNet.Cli.Keys;

/// <summary>This process's arguments as every user on the host sees them, in <c>ps</c> and in /proc.</summary>
public static class OwnCommandLine
{
    private const string Statistics = "/proc/self/stat";
    private const string Memory = "/proc/self/mem";
    private const string Arguments = "/proc/self/cmdline";

    /// <summary>Overwrites <paramref name="secret"/> wherever an argument equals or ends in it.</summary>
    /// <exception cref="IOException">The process's memory cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The kernel denies access to it.</exception>
    public static void Hide(string secret)
    {
        byte[] wanted = Encoding.UTF8.GetBytes(secret + '\0');
        if (new ProcessStat(File.ReadAllText(Statistics)) is not { ArgumentsStart: { } start, ArgumentsEnd: { } end })
        {
            throw new IOException($"{Statistics} does not say where the arguments are");
        }

        using FileStream memory = new(Memory, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);
        byte[] arguments = new byte[end - start];
        memory.Position = start;
        memory.ReadExactly(arguments);
        byte[] hidden = new byte[wanted.Length - 1];
        Array.Fill(hidden, (byte)'x');
        int from = 0;
        while (arguments.AsSpan(from).IndexOf(wanted) is >= 0 and int found)
        {
            memory.Position = start + from + found;
            memory.Write(hidden);
            from += found + wanted.Length;
        }
    }

    /// <summary>Whether an argument in /proc currently equals or ends in <paramref name="secret"/>.</summary>
    /// <exception cref="IOException">The arguments cannot be read.</exception>
    public static bool Shows(string secret) => File.ReadAllBytes(Arguments).AsSpan().IndexOf(Encoding.UTF8.GetBytes(secret + '\0')) >= 0;
}
