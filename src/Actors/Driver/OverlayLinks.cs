using System.Buffers;

namespace MeshNet.Actors.Driver;

/// <summary>Deterministic names for an overlay's veths, so that they can be found without stored state.</summary>
public static class OverlayLinks
{
    private const string Prefix = "mn";
    private const int Digits = 9;
    internal static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdef");

    /// <summary>Until Docker renames the container's end, both ends are "mn" and nine digits (36 bits) of the endpoint's id.</summary>
    public static string NameOf(EndpointId endpoint) => Prefix + endpoint.ToString()[..Digits];

    /// <summary>True for a name that <see cref="NameOf"/> makes.</summary>
    public static bool IsName(string name) =>
        name.Length == Prefix.Length + Digits
        && name.StartsWith(Prefix, StringComparison.Ordinal)
        && !name.AsSpan(Prefix.Length).ContainsAnyExcept(HexDigits);
}
