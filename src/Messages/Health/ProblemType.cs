using System.Runtime.CompilerServices;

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

/// <summary>The one declaration of a kind of problem. Status, doctor, trace, events, metrics, the page and the reference all come from it.</summary>
/// <param name="Code">Stable, because alerts and scripts match on it: lower case with hyphens.</param>
/// <param name="Message">What is wrong, with placeholders such as <c>{host}</c>.</param>
public abstract record ProblemType(string Code, Severity Severity, string Message, Remedy Remedy)
{
    /// <summary>How long it must last before it shows, so that a normal start or stop raises no alarm.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>The message says what to do, because that takes several steps or a decision. The remedy is then not appended to it.</summary>
    public bool MessageHasAdvice { get; init; }

    /// <summary>Another kind of event, such as <c>member-lost</c>, already tells when it begins and ends.</summary>
    public bool HasOwnEvent { get; init; }

    /// <summary>A notice replaces the earlier one about its subject, even if the message differs.</summary>
    public bool KeepsOnlyLatest { get; init; }

    /// <summary>A notice that names what a container looked up or called. Over TCP, it needs a credential.</summary>
    public bool IsPrivate { get; init; }

    /// <summary>For the reference page: the usual causes, and what to do where one command is not enough.</summary>
    public string Help { get; init; } = "";

    /// <summary>The names of the placeholders, in the order in which they first appear in the message and then in the remedy.</summary>
    public IEnumerable<string> Placeholders => new[] { Message, Remedy.Command, Remedy.Advice }.SelectMany(Template.Placeholders).Distinct();
}

/// <typeparam name="TValues">
/// A tuple that names the <see cref="ProblemType.Placeholders"/> in their order, so that the compiler refuses a value that is missing or has another name. For one
/// placeholder it is that value's type, and for none <see cref="NoValues"/>.
/// </typeparam>
public sealed record ProblemType<TValues>(string Code, Severity Severity, string Message, Remedy Remedy) : ProblemType(Code, Severity, Message, Remedy)
{
    /// <summary>Another case of the same problem, with a message and a remedy of its own.</summary>
    public ProblemType(ProblemType general, string message, Remedy remedy)
        : this(general.Code, general.Severity, message, remedy)
    {
    }

    /// <param name="subject">What it is about, such as a host or a network. With the code, it identifies the problem while its message changes.</param>
    public Problem Raise(string subject, TValues values)
    {
        object?[] given = values switch
        {
            NoValues => [],
            ITuple tuple => [.. Enumerable.Range(0, tuple.Length).Select(index => tuple[index])],
            _ => [values],
        };
        Dictionary<string, string> named = Placeholders.Zip(given).ToDictionary(pair => pair.First, pair => string.Create(CultureInfo.InvariantCulture, $"{pair.Second}"));
        return new(this, Printable.Shorten(subject), Printable.Shorten(Template.FillText(Message, named)), Remedy.CommandWith(named))
        {
            Advice = Printable.Shorten(Template.FillText(Remedy.Advice, named)),
            About = new(named.GetValueOrDefault("host"), named.GetValueOrDefault("network"), named.GetValueOrDefault("container")),
        };
    }
}

/// <summary>The values of a problem without placeholders.</summary>
public readonly record struct NoValues;

public static class ProblemTypes
{
    /// <inheritdoc cref="ProblemType{TValues}.Raise"/>
    public static Problem Raise(this ProblemType<NoValues> type, string subject) => type.Raise(subject, default);
}

/// <summary>A problem that is present now. Made by <see cref="ProblemType{TValues}.Raise"/>.</summary>
/// <param name="Remedy">The remedy's command; empty if it has none.</param>
public sealed record Problem(ProblemType Type, string Subject, string Message, string Remedy) : IAbout
{
    /// <inheritdoc cref="Messages.Remedy.Advice"/>
    public string Advice { get; init; } = "";

    public About About { get; init; }

    /// <summary>Identifies it while its message changes.</summary>
    public (string Code, string Subject) Key => (Type.Code, Subject);

    /// <summary>The same for a case in which nothing is broken.</summary>
    public Problem AsNotice() => this with { Type = Type with { Severity = Severity.Notice } };

    /// <summary>The message with its remedy, as one line of <c>meshnet status</c>.</summary>
    public override string ToString() => this switch
    {
        { Type.MessageHasAdvice: true } or { Remedy: "", Advice: "" } => Message,
        { Remedy: "" } => $"{Message}: {Advice}",
        { Type.Remedy.Inspects: true } => $"{Message}: to see more, run '{Remedy}'",
        _ => $"{Message}: run '{Remedy}'",
    };
}
