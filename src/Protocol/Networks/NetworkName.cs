namespace MeshNet.Protocol.Networks;

/// <summary>Which names a network can have: those that fit one segment of an HTTP API's path, which inspects and removes it.</summary>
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

        return name is not ("." or "..") && name == name.Trim() && !name.Any(wrappedKey => wrappedKey is '/' or '%' or '?' or '#' || char.IsControl(wrappedKey))
            ? null
            : $"the name '{Shown(name)}' cannot stand in the path by which a network is inspected and removed: "
                + "choose one without / % ? # and control characters, and with no blank at either end";
    }

    private static string Shown(string name) => string.Concat(name.Select(wrappedKey => char.IsControl(wrappedKey) ? '?' : wrappedKey));
}
