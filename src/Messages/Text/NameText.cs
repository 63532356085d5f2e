namespace MeshNet.Messages;

/// <summary>A name or a slice of one, without a string allocation. A query's name is in a borrowed buffer: copy it to keep it.</summary>
public readonly record struct NameText(ReadOnlyMemory<char> Characters)
{
    public static readonly IComparer<NameText> Order = Comparer<NameText>.Create((left, right) => left.Span.SequenceCompareTo(right.Span));

    public ReadOnlySpan<char> Span => Characters.Span;

    public NameText this[Range part] => new(Characters[part]);

    public static implicit operator NameText(string name) => new(name.AsMemory());

    public bool Equals(NameText other) => Span.SequenceEqual(other.Span);

    public override int GetHashCode() => string.GetHashCode(Span, StringComparison.Ordinal);

    public override string ToString() => Characters.ToString();
}
