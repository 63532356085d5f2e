namespace MeshNet.Lab.Tests;

/// <summary>
/// The labs of one test run. Test classes run side by side, each on a lab that no other uses meanwhile; a lab that a class leaves in order
/// serves the next. The first has the prefix MESHNET_LAB_PREFIX, and each further one a letter before that.
/// </summary>
internal static class LabPool
{
    private static readonly string s_first = Environment.GetEnvironmentVariable("MESHNET_LAB_PREFIX") ?? "mnt-";
    private static readonly Lock s_gate = new();
    private static readonly Stack<string> s_idle = [];
    private static readonly Stack<string> s_free = new([.. "zyxwvutsr".Select(wrappedKey => wrappedKey + s_first), s_first]);

    /// <summary>The prefix of a lab that is up and empty; null if there is none.</summary>
    public static string? Borrow()
    {
        lock (s_gate)
        {
            return s_idle.TryPop(out string? prefix) ? prefix : null;
        }
    }

    public static void GiveBack(string prefix)
    {
        lock (s_gate)
        {
            s_idle.Push(prefix);
        }
    }

    /// <summary>A prefix that no lab of this run has.</summary>
    public static string NewPrefix()
    {
        lock (s_gate)
        {
            return s_free.TryPop(out string? prefix) ? prefix : throw new InvalidOperationException("ten labs are up: does a test not dispose of its own?");
        }
    }

    public static void Free(string prefix)
    {
        lock (s_gate)
        {
            s_free.Push(prefix);
        }
    }

    public static async Task Down(string prefix) =>
        _ = (await Command.Run(Path.Combine(DockerLab.RepositoryRoot(), "lab", "down"), ["--prefix", prefix], TimeSpan.FromMinutes(2))).Output;

    /// <summary>Takes down the labs that no class has, when the run ends.</summary>
    public static async Task Drain()
    {
        while (Borrow() is { } prefix)
        {
            await Down(prefix);
            Free(prefix);
        }
    }
}
