using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Containers;

/// <summary>
/// A container that has crashed several times in a row. Its host lists it in an attribute, because the next daemon
/// would need as many crashes to find the loop again.
/// </summary>
/// <param name="RecoverySeconds">A run of this length ends the loop.</param>
public sealed record CrashLoop(string Id, int ExitCode, ushort RecoverySeconds)
{
    public const string Attribute = "crash-loops";

    /// <summary>Runs of about the same length then leave the attribute as it is.</summary>
    private const int RoundingSeconds = 10;

    public static IEnumerable<CrashLoop> On(MeshView view, NodeId host) =>
        view.AttributeOf(host, Attribute).Split('\n').Select(Parse).OfType<CrashLoop>();

    /// <summary>The attribute's value.</summary>
    public static string Describe(IEnumerable<CrashLoop> loops) => string.Join(
        '\n',
        loops.Take(CrashedContainer.PerHostMax).Select(one => $"{one.Id}\t{one.ExitCode}\t{one.RecoverySeconds}"));

    /// <param name="history">It is in a loop.</param>
    public static CrashLoop Of(RunHistory history)
    {
        double steps = Math.Ceiling(history.RecoveryTime.TotalSeconds / RoundingSeconds);
        return new(history.Row!.Id, history.Exit!.ErrorCode, (ushort)(steps * RoundingSeconds));
    }

    /// <summary>Whether a later daemon has not seen the end of this loop.</summary>
    public bool Continues(RunHistory? history, TimeSpan now) =>
        history is { Exit: not { ErrorCode: 0 } }
        && history.Row is { Running: true } or { Restarting: true } or { IsFromFile: true }
        && !(now - history.RunsSince >= TimeSpan.FromSeconds(RecoverySeconds));

    public static CrashLoop? Parse(string line) =>
        line.Split('\t') is [var id, var code, var seconds, ..]
        && int.TryParse(code, CultureInfo.InvariantCulture, out int exitCode)
        && ushort.TryParse(seconds, CultureInfo.InvariantCulture, out ushort recovery)
            ? new(id, exitCode, recovery)
            : null;
}
