namespace MeshNet.Cli;

internal static class ByteSize
{
    /// <summary>Such as "1.5 MB"; a dash if it is not known.</summary>
    public static string Text(long? bytes) => bytes switch
    {
        null => "-",
        < 1000 => string.Create(CultureInfo.InvariantCulture, $"{bytes} B"),
        < 1_000_000 => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1e3:0.0} kB"),
        < 1_000_000_000 => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1e6:0.0} MB"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1e9:0.0} GB"),
    };
}
