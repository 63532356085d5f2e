namespace MeshNet.Messages;

public enum Severity
{
    /// <summary>Worth knowing; nothing is broken.</summary>
    Notice,

    /// <summary>Containers work, but something is degraded or will fail later.</summary>
    Warning,

    /// <summary>Containers lack something that was promised: a path, a name, a network or a port.</summary>
    Critical,
}

/// <summary>The one declaration of a kind of problem. Status, doctor, events, metrics, the page and the reference page all come from it.</summary>
/// <param name="Code">Stable, because alerts and scripts match on it: lower case with hyphens.</param>
/// <param name="Message">What is wrong, with placeholders such as <c>{host}</c>.</param>
/// <param name="Remedy">One shell command, with placeholders. Each value becomes one word of it. A notice that asks for nothing has none.</param>
public sealed record ProblemType(string Code, Severity Severity, string Message, string Remedy)
{
    /// <summary>Longer than any valid name or path. Only the message can show a longer value, because it may be shortened.</summary>
    private const int WordLengthMax = 255;

    /// <summary>How long it must last before it shows, so that a normal start or stop raises no alarm.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>The message says what to do, because that takes several steps or a decision. The remedy is then not appended to it.</summary>
    public bool MessageHasAdvice { get; init; }

    /// <summary>Another kind of event, such as <c>member-lost</c>, already tells when it begins and ends.</summary>
    public bool HasOwnEvent { get; init; }

    /// <summary>For the reference page: the usual causes, and what to do where one command is not enough.</summary>
    public required string Help { get; init; }

    /// <param name="subject">What it is about, such as a host or a network. With the code, it identifies the problem while its message changes.</param>
    /// <param name="values">One for each placeholder, in the order in which they first appear in the message and then in the remedy.</param>
    public Problem Raise(string subject, params ReadOnlySpan<string> values)
    {
        List<string> names = [.. Placeholders(Message).Concat(Placeholders(Remedy)).Distinct()];
        if (names.Count != values.Length)
        {
            throw new ArgumentException($"{Code} takes {names.Count} values ({string.Join(", ", names)}), not {values.Length}", nameof(values));
        }

        string[] given = [.. values];
        bool isRunnable = Placeholders(Remedy).All(name => ValueOf(name).Length <= WordLengthMax);
        return new(this, Printable.Shorten(subject), Printable.Shorten(Fill(Message, ValueOf)), isRunnable ? Fill(Remedy, name => ShellCommand.Word(ValueOf(name))) : "");

        string ValueOf(string name) => given[names.IndexOf(name)];
    }

    // Split at the braces, a template has its placeholders at the odd positions.
    private static IEnumerable<string> Placeholders(string template) => template.Split('{', '}').Where((_, index) => index % 2 == 1);

    private static string Fill(string template, Func<string, string> valueOf) =>
        string.Concat(template.Split('{', '}').Select((part, index) => index % 2 == 1 ? valueOf(part) : part));
}

/// <summary>A problem that is present now. Made by <see cref="ProblemType.Raise"/>.</summary>
public sealed record Problem(ProblemType Type, string Subject, string Message, string Remedy)
{
    /// <summary>Identifies it while its message changes.</summary>
    public (string Code, string Subject) Key => (Type.Code, Subject);

    /// <summary>The message with its remedy, as one line of <c>meshnet status</c>.</summary>
    public override string ToString() => Type.MessageHasAdvice || Remedy.Length == 0 ? Message : $"{Message}: run '{Remedy}'";
}
