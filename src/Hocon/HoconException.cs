namespace MeshNet.Hocon;

/// <summary>The source location of a value.</summary>
/// <param name="Source">The file's path, or another description of the text.</param>
/// <param name="Line">From 1; 0 when the value did not come from a text.</param>
/// <param name="Column">From 1, in UTF-16 units.</param>
public sealed record HoconOrigin(string Source, int Line, int Column)
{
    public override string ToString() => Line == 0 ? Source : $"{Source}:{Line}:{Column}";
}

/// <summary>A setting is invalid, or a required one is missing.</summary>
public class HoconException : Exception
{
    public HoconException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }

    /// <summary>The message begins with the location: <c>file:line:column: what is wrong</c>.</summary>
    public HoconException(HoconOrigin origin, string message, Exception? cause = null)
        : base($"{origin}: {message}", cause) => Origin = origin;

    /// <summary>The location of the error; null if it has none.</summary>
    public HoconOrigin? Origin { get; }
}
