namespace MeshNet.Protocol.Services;

/// <summary>Reads what a mount's path on its host says about the data.</summary>
public static class DataPaths
{
    /// <summary>The length of the random name that the engine gives a volume.</summary>
    private const int AnonymousNameLength = 64;

    /// <returns>Null for a bind mount.</returns>
    public static string? VolumeOf(string path) => path.Split('/') is [.., "volumes", var name, "_data"] ? name : null;

    /// <summary>No later container gets an anonymous volume, so its data ends with its container.</summary>
    public static bool IsAnonymous(string path) =>
        VolumeOf(path) is { Length: AnonymousNameLength } name && name.All(char.IsAsciiHexDigitLower);
}
