namespace MeshNet.Hocon;

/// <summary>A value and its source location. In a <see cref="HoconConfig"/> there are scalars, arrays and objects only.</summary>
public abstract class HoconValue
{
    private protected HoconValue(HoconOrigin origin) => Origin = origin;

    public HoconOrigin Origin { get; }

    /// <summary>Its short name in an error message.</summary>
    internal abstract string Describe();
}

/// <summary>A string, number or boolean, all kept as they were written; or null.</summary>
public sealed class HoconScalar(HoconOrigin origin, string text, bool isNull = false) : HoconValue(origin)
{
    private const int ShownLength = 60;

    public string Text { get; } = text;

    public bool IsNull { get; } = isNull;

    public override string ToString() => IsNull ? "null" : HoconText.Quote(Text);

    internal override string Describe() =>
        IsNull ? "null" : Text.Length <= ShownLength ? $"'{Text}'" : $"'{Text[..ShownLength]}…'";
}

/// <summary>A list of values.</summary>
public sealed class HoconArray : HoconValue
{
    internal HoconArray(HoconOrigin origin, IReadOnlyList<HoconValue> items)
        : base(origin) => Items = items;

    public IReadOnlyList<HoconValue> Items { get; }

    public override string ToString() => $"[{string.Join(",", Items)}]";

    internal override string Describe() => "a list";
}
