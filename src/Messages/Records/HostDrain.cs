namespace MeshNet.Messages;

/// <summary>What a host has taken out of rotation. It is an attribute of that host, which only it writes.</summary>
public sealed record HostDrain
{
    public const string Attribute = "drain";

    /// <limit of="Hosts" beyond="it is reported as unreachable">Minutes that a host may take for a reboot</limit>
    public const int AbsenceMinutesMax = 15;

    public static readonly HostDrain None = new();

    private const string Operator = "operator";
    private const string Shutdown = "shutdown";
    private const string Container = "container";
    private const string Ran = "ran";

    /// <summary>The operator has drained the host, which lasts until the operator resumes it.</summary>
    public bool ByOperator { get; init; }

    /// <summary>The host is shutting down, or has not come back from that yet.</summary>
    public bool ForShutdown { get; init; }

    /// <summary>The ids of the containers that are drained by themselves, until they stop.</summary>
    public ValueArray<string> Containers { get; init; } = [];

    /// <summary>With <see cref="ForShutdown"/>: a line for each container of a service that ran until then.</summary>
    public ValueArray<string> Servers { get; init; } = [];

    /// <summary>All of the host's containers are drained.</summary>
    public bool IsWhole => ByOperator || ForShutdown;

    /// <summary>Lines that it does not know are ignored.</summary>
    public static HostDrain Parse(string text)
    {
        if (text.Length == 0)
        {
            return None;
        }

        ILookup<string, string> lines =
            text.Split('\n').Select(line => line.Split(' ', 2)).ToLookup(words => words[0], words => words[^1]);
        return new()
        {
            ByOperator = lines.Contains(Operator),
            ForShutdown = lines.Contains(Shutdown),
            Containers = [.. lines[Container]],
            Servers = [.. lines[Ran]],
        };
    }

    public static HostDrain Of(AttributesRecord? attributes) =>
        Parse(attributes?.Values.GetValueOrDefault(Attribute) ?? "");

    public bool Covers(string containerId) => IsWhole || Containers.Contains(containerId);

    /// <summary>Whether it is no problem that the host has been off for this long.</summary>
    public bool Excuses(TimeSpan absence) => ForShutdown && absence.TotalMinutes < AbsenceMinutesMax;

    /// <summary>The attribute's value; empty if nothing is drained.</summary>
    public override string ToString()
    {
        IEnumerable<string> lines =
        [
            ByOperator ? Operator : "",
            ForShutdown ? Shutdown : "",
            .. Containers.Select(id => $"{Container} {id}"),
            .. Servers.Select(line => $"{Ran} {line}"),
        ];
        return string.Join('\n', lines.Where(line => line.Length > 0));
    }
}
