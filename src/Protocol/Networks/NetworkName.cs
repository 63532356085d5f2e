namespace MeshNet.Protocol.Networks;

/// <summary>Validates network names: each must fit one URL path segment in the HTTP API that inspects and removes it.</summary>
public static class NetworkName
{
    private const int LengthMax = 255;

    /// <summary>Why a network cannot have this name, as a sentence that says what to do; null when it can.</summary>
    public static string? Check(string name)
    {
        if (name.Length == 0)
        {
            return "a network needs a name: give one";
        }

        if (name.Length > LengthMax)
        {
            return $"a network's name has at most {LengthMax} characters, and this one has {name.Length}: choose a shorter one";
        }

        return name is not ("." or "..") && name == name.Trim() && !name.Any(c => c is '/' or '%' or '?' or '#' || char.IsControl(c))
            ? null
            : $"the name '{Shown(name)}' cannot be used in the URL path that inspects and removes a network: "
                + "choose one without / % ? # and control characters, and with no space at either end";
    }

    private static string Shown(string name) => string.Concat(name.Select(c => char.IsControl(c) ? '?' : c));
}
