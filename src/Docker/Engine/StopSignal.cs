namespace MeshNet.Docker.Engine;

/// <summary>The signal that stops a container (STOPSIGNAL, <c>--stop-signal</c>), by number or by name as in signal(7).</summary>
internal static class StopSignal
{
    private const int Terminate = 15;
    private const int FirstOfRealTime = 34;
    private const int LastOfRealTime = 64;
    private const string Prefix = "SIG";

    /// <summary>Indexed by signal number.</summary>
    private static readonly string[] s_names =
        ("0 HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF "
        + "WINCH IO PWR SYS").Split(' ');

    /// <summary>Returns 0 for an unknown signal.</summary>
    public static int Parse(string text)
    {
        string name = text.ToUpperInvariant();
        name = name.StartsWith(Prefix, StringComparison.Ordinal) ? name[Prefix.Length..] : name;
        return name.Length == 0 ? Terminate
            : int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number
            : name.StartsWith("RTMIN", StringComparison.Ordinal) ? RealTime(FirstOfRealTime, name)
            : name.StartsWith("RTMAX", StringComparison.Ordinal) ? RealTime(LastOfRealTime, name)
            : Math.Max(0, Array.IndexOf(s_names, name));
    }

    /// <summary><c>RTMIN+3</c>, <c>RTMAX-1</c>.</summary>
    private static int RealTime(int from, string name) =>
        name.Length == "RTMIN".Length ? from
        : int.TryParse(name["RTMIN".Length..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int step) ? from + step
        : 0;
}
