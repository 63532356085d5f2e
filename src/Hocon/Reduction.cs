namespace MeshNet.Hocon;

/// <summary>
/// A value resolved just far enough to know its type: a scalar; a list, whose items may still hold substitutions; layered objects, highest priority first; or
/// nothing.
/// </summary>
/// <param name="Value">The scalar or list.</param>
/// <param name="Layers">The objects.</param>
/// <param name="IsCircular">There is nothing because the value is still being resolved.</param>
internal readonly record struct Reduction(HoconValue? Value, IReadOnlyList<HoconObject> Layers, bool IsCircular = false)
{
    public static Reduction Nothing { get; } = new(null, []);

    public static Reduction Circle { get; } = new(null, [], IsCircular: true);

    public bool IsDefined => Value is not null || Layers.Count > 0;

    public static Reduction Of(HoconValue value) => value is HoconObject layer ? new(null, [layer]) : new(value, []);

    public static Reduction Of(IReadOnlyList<HoconObject> layers) => new(null, layers);
}

/// <summary>A substitution refers to itself, and no earlier value there breaks the cycle.</summary>
internal sealed class CircularSubstitutionException(HoconSubstitution substitution) : HoconException(
    substitution.Origin, $"{substitution} refers to itself, and {substitution.Path} has no earlier value");
