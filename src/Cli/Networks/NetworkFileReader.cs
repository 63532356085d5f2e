using System.Text;
using System.Text.Json;
using MeshNet.Contracts;
using MeshNet.Protocol.Dns;

namespace MeshNet.Cli.Networks;

/// <summary>Reads the JSON of <c>meshnet network apply</c> token by token, because the serializer's errors do not tell a typo from a duplicate or a wrong type.</summary>
internal ref struct NetworkFileReader(byte[] bytes, string source)
{
    private const string Example = """such as [{"Name": "demo"}]""";
    private const int TypoEditsMax = 3;

    private static readonly string[] s_fields =
        ["Name", "Subnet", "FurtherSubnets", "IPv6Subnet", "EnableIPv6", "IPRange", "Gateway", "Internal", "Labels", "Options", "AuxiliaryAddresses", "State"];

    /// <summary>What <c>network ls</c> prints about the mesh that it ran in.</summary>
    private static readonly string[] s_ignored = ["Id", "Vni", "Endpoints", "CreatedOn"];

    private Utf8JsonReader _json = new(bytes, new JsonReaderOptions { AllowTrailingCommas = true, AllowMultipleValues = true, CommentHandling = JsonCommentHandling.Skip });

    /// <summary>Takes a list of networks, a single one, or several of either in a row, as jq prints them.</summary>
    /// <param name="source">The file's name, for errors.</param>
    /// <exception cref="CliException">The text is invalid.</exception>
    public static List<NetworkSpec> Read(string text, string source)
    {
        // No JSON string spans lines, so a line can be taken for a comment, and indented with the no-break spaces of a web page.
        string[] lines = [.. text.Split('\n').Select(line => line.TrimStart() is var rest && rest.StartsWith('#') ? "" : rest)];
        NetworkFileReader reader = new(Encoding.UTF8.GetBytes(string.Join('\n', lines)), source);
        try
        {
            return reader.ReadAll();
        }
        catch (JsonException error)
        {
            string line = lines.ElementAtOrDefault((int)(error.LineNumber ?? 0)) ?? "";
            string why = line.Any("“”„‘’'".Contains) ? "Texts go in straight double quotes" : error.Message.Split(" LineNumber:")[0].TrimEnd('.');
            throw new CliException($"{source}:{error.LineNumber + 1}: this is not valid JSON. {why}");
        }
    }

    private List<NetworkSpec> ReadAll()
    {
        List<NetworkSpec> networks = [];
        if (!_json.Read())
        {
            throw Refuse($"there is no JSON here; it must be a list of networks, {Example}");
        }

        do
        {
            if (_json.TokenType is not (JsonTokenType.StartArray or JsonTokenType.EndArray))
            {
                networks.Add(ReadNetwork());
            }
        }
        while (_json.Read());
        return networks;
    }

    private NetworkSpec ReadNetwork()
    {
        if (_json.TokenType != JsonTokenType.StartObject)
        {
            throw Refuse($"a network must be an object, {Example}, not {Found()}");
        }

        long start = _json.TokenStartIndex;
        NetworkSpec network = new("");
        HashSet<string> seen = [];
        while (_json.Read() && _json.TokenType == JsonTokenType.PropertyName)
        {
            string field = Known(Text());
            if (!seen.Add(field))
            {
                throw Refuse($"this network has {field} twice: remove one");
            }

            _json.Read();
            network = _json.TokenType == JsonTokenType.Null ? network : With(network, field);
        }

        return network.Name.Length > 0 ? network : throw Refuse("a network needs a Name", start);
    }

    private NetworkSpec With(NetworkSpec network, string field)
    {
        if (s_ignored.Contains(field))
        {
            _json.Skip();
            return network;
        }

        return field switch
        {
            "Name" => network with { Name = Scalar(field).Trim() },
            "Subnet" => network with { Subnet = Address(field) },
            "FurtherSubnets" => network with { FurtherSubnets = Addresses(field) },
            "IPv6Subnet" => network with { IPv6Subnet = Address(field) },
            "EnableIPv6" => network with { EnableIPv6 = Flag(field) },
            "IPRange" => network with { IPRange = Address(field) },
            "Gateway" => network with { Gateway = Address(field) },
            "Internal" => network with { Internal = Flag(field) },
            "Labels" => network with { Labels = Map(field) },
            "Options" => network with { Options = Map(field) },
            "AuxiliaryAddresses" => network with { AuxiliaryAddresses = Map(field) },
            _ => network with { State = Scalar(field) },
        };
    }

    /// <summary>The same for IPRange, ipRange and ip_range.</summary>
    private readonly string Known(string written)
    {
        string letters = string.Concat(written.Where(char.IsLetterOrDigit));
        string nearest = s_fields.Concat(s_ignored).MinBy(field => Spelling.Distance(field, letters))!;
        int edits = Spelling.Distance(nearest, letters);
        return edits == 0 ? nearest
            : edits <= TypoEditsMax && s_fields.Contains(nearest) ? throw Refuse($"a network has no field \"{Printable.Shorten(written)}\": did you mean {nearest}?")
            : throw Refuse($"a network has no field \"{Printable.Shorten(written)}\"; its fields are {string.Join(", ", s_fields)}");
    }

    /// <summary>Docker keeps options and labels as texts, so a number stands for its digits.</summary>
    private readonly string Scalar(string what) => _json.TokenType switch
    {
        JsonTokenType.String => Text(),
        JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False => Encoding.UTF8.GetString(_json.ValueSpan),
        _ => throw Refuse($"{what} must be a text, not {Found()}"),
    };

    private readonly string Address(string what) =>
        _json.TokenType == JsonTokenType.String ? Text().Trim() : throw Refuse($"{what} must be an address or subnet in quotes, not {Found()}");

    private readonly bool Flag(string what) =>
        (_json.TokenType is JsonTokenType.StartArray or JsonTokenType.StartObject ? "" : Scalar(what).Trim().ToUpperInvariant()) switch
        {
            "TRUE" or "YES" or "ON" or "1" => true,
            "FALSE" or "NO" or "OFF" or "0" => false,
            _ => throw Refuse($"{what} must be true or false, not {Found()}"),
        };

    private ImmutableArray<string> Addresses(string what)
    {
        if (_json.TokenType != JsonTokenType.StartArray)
        {
            return [Address(what)];
        }

        List<string> texts = [];
        while (_json.Read() && _json.TokenType != JsonTokenType.EndArray)
        {
            texts.Add(Address($"each of {what}"));
        }

        return [.. texts];
    }

    private ImmutableSortedDictionary<string, string> Map(string what)
    {
        if (_json.TokenType != JsonTokenType.StartObject)
        {
            throw Refuse($"{what} must be an object, such as {{\"key\": \"value\"}}, not {Found()}");
        }

        ImmutableSortedDictionary<string, string>.Builder map = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        while (_json.Read() && _json.TokenType == JsonTokenType.PropertyName)
        {
            string key = Text();
            _json.Read();
            if (!map.TryAdd(key, Scalar($"\"{Printable.Shorten(key)}\" in {what}")))
            {
                throw Refuse($"{what} has \"{Printable.Shorten(key)}\" twice: remove one");
            }
        }

        return map.ToImmutable();
    }

    private readonly string Text()
    {
        try
        {
            return _json.GetString()!;
        }
        catch (InvalidOperationException)
        {
            throw Refuse("a \\u escape here is half of a surrogate pair: write the character itself");
        }
    }

    private readonly string Found() => _json.TokenType switch
    {
        JsonTokenType.StartObject => "an object",
        JsonTokenType.StartArray => "a list",
        JsonTokenType.String => $"\"{Printable.Shorten(Text())}\"",
        _ => Printable.Shorten(Encoding.UTF8.GetString(_json.ValueSpan)),
    };

    private readonly CliException Refuse(string why, long? position = null) =>
        new($"{source}:{bytes.AsSpan(0, (int)(position ?? _json.TokenStartIndex)).Count((byte)'\n') + 1}: {why}");
}
