namespace MeshNet.Hocon;

/// <summary>A text to parse, and its source.</summary>
/// <param name="Description">What error messages call it.</param>
/// <param name="Text">The text.</param>
/// <param name="File">The file's full path; null when the text is in no file.</param>
internal sealed record HoconSource(string Description, string Text, string? File)
{
    public static HoconSource OfText(string text, string description) => new(description, Bounded(text, description), null);

    /// <exception cref="HoconException">The file cannot be read, is not Unicode, or is too large.</exception>
    public static HoconSource OfFile(string path, string? description = null)
    {
        string name = description ?? path;
        try
        {
            string full = Path.GetFullPath(path);
            return new(name, TextFile.Read(full, HoconLimits.MaxTextLength), full);
        }
        catch (FormatException failure)
        {
            throw new HoconException($"{name}: {failure.Message}", failure);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new HoconException($"{name}: the file cannot be read: {failure.Message}", failure);
        }
    }

    private static string Bounded(string text, string name) => text.Length <= HoconLimits.MaxTextLength
        ? text
        : throw new HoconException($"{name}: the text is longer than {HoconLimits.MaxTextLength} characters");
}
