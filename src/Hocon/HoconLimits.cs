namespace MeshNet.Hocon;

/// <summary>Limits that keep parsing fast on any input, far above what a real file needs.</summary>
internal static class HoconLimits
{
    /// <summary>The largest text, in UTF-16 units, and the largest value that concatenation may make.</summary>
    /// <limit of="Hosts" beyond="refused">Characters in the settings file</limit>
    public const int MaxTextLength = 1 << 20;

    /// <summary>Else a few lines that include one large file again and again would take minutes.</summary>
    /// <limit of="Hosts" beyond="refused">Characters in all files that the settings file includes, counted each time</limit>
    public const int MaxIncludedText = 1 << 21;

    /// <summary>Nesting depth of objects, arrays and path elements, counted together.</summary>
    public const int MaxDepth = 100;

    /// <summary>The keys of one path together. Every value below them repeats them, so a long one would make the work quadratic.</summary>
    /// <limit of="Hosts" beyond="refused">Characters in the key of a setting</limit>
    public const int MaxPathLength = 1024;

    /// <summary>Depth of chained substitutions and nested values during resolution.</summary>
    public const int MaxResolveDepth = 300;

    /// <summary>
    /// Values visited while substitutions are resolved. Stops exponential expansion, such as 60 lines of objects that each hold the previous one twice; the largest
    /// text has no more values than this without substitutions.
    /// </summary>
    public const int MaxResolveVisits = 1 << 20;

    /// <summary>Text that all concatenations together may copy, in UTF-16 units.</summary>
    public const int MaxResolveText = 16 << 20;

    /// <summary>How deep files may include one another.</summary>
    public const int MaxIncludeDepth = 16;

    /// <summary>Files included in all; one that is included twice counts twice.</summary>
    public const int MaxIncludes = 256;
}

/// <summary>Limits the depth and work of one resolution.</summary>
internal sealed class ResolveBudget
{
    private int _depth;
    private int _visits;
    private int _text;

    /// <summary>Goes one level deeper, until <see cref="Leave"/>.</summary>
    public void Enter(HoconOrigin origin)
    {
        if (++_depth > HoconLimits.MaxResolveDepth)
        {
            throw new HoconException(
                origin, $"values are nested or refer to one another more than {HoconLimits.MaxResolveDepth} deep");
        }

        Spend(1, origin);
    }

    public void Leave() => _depth--;

    /// <summary>Charges for visited values.</summary>
    public void Spend(int visits, HoconOrigin origin) => Charge(ref _visits, visits, HoconLimits.MaxResolveVisits, origin);

    /// <summary>Charges for copied text.</summary>
    public void SpendText(int length, HoconOrigin origin) => Charge(ref _text, length, HoconLimits.MaxResolveText, origin);

    private static void Charge(ref int spent, int cost, int limit, HoconOrigin origin)
    {
        spent += cost;
        if (spent > limit)
        {
            throw new HoconException(origin, "the configuration grows without limit when its substitutions are resolved");
        }
    }
}
