namespace MeshNet.Hocon;

/// <summary><c>${path}</c> or <c>${?path}</c>, not yet resolved.</summary>
internal sealed class HoconSubstitution(HoconOrigin origin, IReadOnlyList<HoconPath> candidates, bool isOptional) : HoconValue(origin)
{
    /// <summary>Where to look, in order: in an included text first below the include's path, then from the root.</summary>
    public IReadOnlyList<HoconPath> Candidates { get; } = candidates;

    public bool IsOptional { get; } = isOptional;

    /// <summary>The path as it was written.</summary>
    public HoconPath Path => Candidates[^1];

    public override string ToString() => $"${{{(IsOptional ? "?" : "")}{Path}}}";

    internal override string Describe() => ToString();
}

/// <summary>Values side by side on one line, at least one of which is not plain text.</summary>
internal sealed class HoconConcatenation(HoconOrigin origin, IReadOnlyList<HoconValue> pieces) : HoconValue(origin)
{
    public IReadOnlyList<HoconValue> Pieces { get; } = pieces;

    internal override string Describe() => "a concatenation";
}

/// <summary>Whitespace within a concatenation: kept in a string, ignored between objects or arrays.</summary>
internal sealed class HoconSpace(HoconOrigin origin, string text) : HoconValue(origin)
{
    public string Text { get; } = text;

    internal override string Describe() => "a blank";
}

/// <summary>One assignment of a value to a key; the resolver detects a cycle by its identity.</summary>
internal sealed class HoconEntry(HoconValue value)
{
    public HoconValue Value { get; } = value;
}
