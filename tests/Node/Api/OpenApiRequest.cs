using System.Text;
using System.Text.Json.Nodes;

namespace MeshNet.Node.Tests.Api;

/// <summary>A request as an OpenAPI document describes it, made of its examples.</summary>
internal static class OpenApiRequest
{
    public static HttpRequestMessage Of(string verb, string path, JsonNode operation)
    {
        List<string> query = [];
        foreach (JsonNode? parameter in operation["parameters"]?.AsArray() ?? [])
        {
            string name = parameter!["name"]!.ToString();
            JsonNode example = parameter["example"] ?? throw new InvalidOperationException($"{verb} {path}: parameter '{name}' has no example");
            if (parameter["in"]!.ToString() == "path")
            {
                path = path.Replace($"{{{name}}}", example.ToString(), StringComparison.Ordinal);
            }
            else
            {
                query.AddRange((example as JsonArray ?? [example.DeepClone()]).Select(value => $"{name}={Uri.EscapeDataString(value!.ToString())}"));
            }
        }

        return new(new HttpMethod(verb), query.Count == 0 ? path : $"{path}?{string.Join('&', query)}")
        {
            Content = operation["requestBody"]?["content"]?.AsObject() is { } body ? Content(body.First().Key, body.First().Value!["example"]!) : null,
        };
    }

    private static HttpContent Content(string type, JsonNode example) => type == "application/json"
        ? new StringContent(example.ToJsonString(), Encoding.UTF8, type)
        : new FormUrlEncodedContent(example.AsObject().Select(field => KeyValuePair.Create(field.Key, field.Value!.ToString())));
}
