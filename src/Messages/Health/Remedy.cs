namespace MeshNet.Messages;

/// <summary>What the operator does about a problem. Both texts may have placeholders.</summary>
/// <param name="Command">One shell command, or none. Each value becomes one word of it, except <c>{command}</c>, which the caller has escaped.</param>
/// <param name="Inspects">The command only shows more, and repairs nothing.</param>
public sealed record Remedy(string Command, bool Inspects)
{
    /// <summary>For a notice that asks for nothing.</summary>
    public static readonly Remedy None = new("", Inspects: false);

    /// <summary>Longer than any valid name or path. Only the message can show a longer value, because it may be shortened.</summary>
    private const int WordLengthMax = 255;

    /// <summary>What to do, in words, where no command can do it or the command needs an explanation.</summary>
    public string Advice { get; init; } = "";

    public static Remedy Fix(string command) => new(command, Inspects: false);

    public static Remedy Inspect(string command) => new(command, Inspects: true);

    public static Remedy Steps(string advice) => None with { Advice = advice };

    /// <returns>Empty if a value is too long to be pasted.</returns>
    internal string CommandWith(Dictionary<string, string> values) =>
        Template.Placeholders(Command).Except([Template.WholeCommand]).All(name => values[name].Length <= WordLengthMax)
            ? Template.FillCommand(Command, values)
            : "";
}
