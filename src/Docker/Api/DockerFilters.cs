using System.Text.Json;
using System.Text.RegularExpressions;
using MeshNet.Contracts;

namespace MeshNet.Docker.Api;

/// <summary>
/// The <c>filters</c> parameter of Docker's API: <c>{"label":{"a=b":true}}</c>, or the older <c>{"label":["a=b"]}</c>. An object must match every filter, and one of each
/// filter's values; for <c>label</c>, all of them.
/// </summary>
internal sealed class DockerFilters
{
    /// <limit of="Docker API" beyond="status 400">Filter values in a request</limit>
    public const int ValuesMax = 64;

    private readonly SortedDictionary<string, string[]> _values = new(StringComparer.Ordinal);

    private DockerFilters()
    {
    }

    public string[] this[string name] => _values.GetValueOrDefault(name, []);

    /// <param name="text">Empty for no filter.</param>
    /// <param name="known">The filters of this route.</param>
    /// <exception cref="ControlException">The text is malformed, too large, or names another filter.</exception>
    public static DockerFilters Parse(string text, IReadOnlyCollection<string> known)
    {
        DockerFilters filters = new();
        try
        {
            using JsonDocument document = JsonDocument.Parse(text is "" or "null" ? "{}" : text);
            foreach (JsonProperty filter in document.RootElement.EnumerateObject())
            {
                filters._values[filter.Name] = known.Contains(filter.Name)
                    ? [.. ValuesOf(filter.Value)]
                    : throw ControlException.BadRequest($"invalid filter '{Printable.Shorten(filter.Name)}': the mesh's Docker API has {string.Join(", ", known)} here");
            }
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException)
        {
            throw ControlException.BadRequest("""invalid filter: write filters as JSON, such as {"label":["key=value"]} or {"label":{"key=value":true}}""");
        }

        return filters._values.Values.Sum(values => values.Length) <= ValuesMax
            ? filters
            : throw ControlException.BadRequest($"invalid filter: a request may have {ValuesMax} values at most");
    }

    /// <summary>The error for a value that a filter does not take.</summary>
    public static ControlException Invalid(string name, string value, string allowed) =>
        ControlException.BadRequest($"invalid filter '{name}={Printable.Shorten(value)}': use {allowed}");

    /// <exception cref="ControlException">The filter has another value.</exception>
    public void Require(string name, params string[] allowed)
    {
        if (this[name].Except(allowed).FirstOrDefault() is { } other)
        {
            throw Invalid(name, other, string.Join(", ", allowed));
        }
    }

    public bool Match(string name, Func<string, bool> matches) => this[name] is var values && (values.Length == 0 || values.Any(matches));

    public bool Match(string name, string actual) => Match(name, value => value == actual);

    /// <exception cref="ControlException">The filter is not a boolean.</exception>
    public bool? Flag(string name)
    {
        Require(name, "true", "false", "1", "0");
        return this[name].Select(value => value is "true" or "1").Distinct().ToArray() switch
        {
            [] => null,
            [bool flag] => flag,
            _ => throw Invalid(name, string.Join(',', this[name]), "either true or false"),
        };
    }

    public bool MatchLabels(ImmutableSortedDictionary<string, string> labels) =>
        this["label"].Select(value => value.Split('=', 2)).All(pair => labels.TryGetValue(pair[0], out string? actual) && (pair.Length == 1 || pair[1] == actual));

    /// <summary>For a filter whose values are regular expressions, which may match anywhere in a text.</summary>
    /// <exception cref="ControlException">A value is not a regular expression that can be matched in linear time.</exception>
    public Func<string, bool> Patterns(string name)
    {
        Regex[] patterns = [.. this[name].Select(value => Compile(name, value))];
        return text => patterns.Length == 0 || patterns.Any(pattern => pattern.IsMatch(text));
    }

    /// <summary>Without backtracking, like Go's engine, so that no pattern can keep the daemon busy.</summary>
    private static Regex Compile(string name, string pattern)
    {
        try
        {
            return new(pattern, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
        }
        catch (Exception invalid) when (invalid is ArgumentException or NotSupportedException)
        {
            throw Invalid(name, pattern, "a regular expression without backreferences, lookarounds or large repetitions");
        }
    }

    /// <summary>Docker ignores the booleans. <see cref="JsonElement"/> throws for a value of another kind.</summary>
    private static IEnumerable<string> ValuesOf(JsonElement values) => values.ValueKind switch
    {
        JsonValueKind.Null => [],
        JsonValueKind.Array => values.EnumerateArray().Select(value => value.GetString() ?? ""),
        _ => values.EnumerateObject().Select(value => value.Value.ValueKind is JsonValueKind.True or JsonValueKind.False ? value.Name : throw new JsonException()),
    };
}
