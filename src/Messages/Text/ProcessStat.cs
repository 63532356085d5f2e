namespace MeshNet.Messages;

/// <summary>The content of /proc/PID/stat (proc(5)). A field that it lacks is null.</summary>
public sealed class ProcessStat(string text)
{
    /// <summary>PF_FORKNOEXEC.</summary>
    private const long ForkedWithoutExec = 0x40;

    /// <summary>The name in field 2 may hold blanks and brackets. What follows its last bracket holds none.</summary>
    private readonly string[] _fromThird = text.Split(')')[^1].Trim().Split(' ');

    public long? Parent => Field(4);

    public bool HasExecuted => (Field(9) & ForkedWithoutExec) == 0;

    public long? ArgumentsStart => Field(48);

    public long? ArgumentsEnd => Field(49);

    private long? Field(int number) =>
        long.TryParse(_fromThird.ElementAtOrDefault(number - 3), CultureInfo.InvariantCulture, out long value)
            ? value
            : null;
}
