using System.Reflection;

namespace MeshNet.Hocon;

/// <summary>
/// Reads HOCON by lightbend/config's specification. An error is a <see cref="HoconException"/> with its location.
/// Akka.NET's own parser is no substitute: it silently misreads valid files, such as those with <c>+=</c> or
/// <c>${?NAME}</c> (docs/internals/design/runtime.md).
/// </summary>
public static class HoconReader
{
    /// <summary>Parses a text. Files that it includes must be named by absolute paths.</summary>
    public static HoconConfig ParseString(string hocon, HoconOptions? options = null)
    {
        options ??= new();
        return Parse(HoconSource.OfText(hocon, options.Description ?? "configuration text"), options);
    }

    /// <summary>Parses a file; the files that it includes are looked for beside it.</summary>
    public static HoconConfig ParseFile(string path, HoconOptions? options = null)
    {
        options ??= new();
        return Parse(HoconSource.OfFile(path, options.Description), options);
    }

    /// <summary>Parses a text that is embedded in an assembly.</summary>
    public static HoconConfig FromResource(string resourceName, Assembly assembly)
    {
        using Stream stream = assembly.GetManifestResourceStream(resourceName)
            ?? throw new HoconException($"The assembly {assembly.GetName().Name} has no resource {resourceName}.");
        using StreamReader reader = new(stream);
        return ParseString(reader.ReadToEnd(), new() { Description = resourceName });
    }

    /// <summary>A configuration of one text value that comes from no file, such as one from a command line.</summary>
    /// <param name="path">The value's path.</param>
    /// <param name="value">The text.</param>
    /// <param name="description">What error messages call its origin.</param>
    public static HoconConfig FromValue(string path, string value, string description) =>
        new(HoconObject.Around(HoconPath.Parse(path), new HoconScalar(new(description, 0, 0), value)), []);

    private static HoconConfig Parse(HoconSource source, HoconOptions options)
    {
        HoconObject root = new HoconParser(source).Parse();
        HoconObject[] layers = options.Fallback is { } fallback ? [root, fallback.Root] : [root];
        return new HoconResolver(layers, options.Environment).Resolve();
    }
}

/// <summary>Parser options.</summary>
public sealed record HoconOptions
{
    /// <summary>What error messages call the text; when null, a file goes by its path.</summary>
    public string? Description { get; init; }

    /// <summary>Defaults for what the text leaves out; substitutions in the text may refer to them.</summary>
    public HoconConfig? Fallback { get; init; }

    /// <summary>Looks up an environment variable, for substitutions that no configuration defines.</summary>
    public Func<string, string?> Environment { get; init; } = System.Environment.GetEnvironmentVariable;
}
