using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace MeshNet.Protocol.Alerts;

/// <summary>A post's JSON, which ntfy, Slack, Discord and Mattermost all show as plain text.</summary>
public static class WebhookBody
{
    /// <limit of="Management" beyond="the other lines follow in the next post">Bytes of a webhook's post</limit>
    public const int BytesMax = 4096;

    /// <summary>Discord's limit, as <see cref="BytesMax"/> is ntfy's.</summary>
    private const int CharactersMax = 2000;

    public static bool Fits(string text) => ForChat(text).Length <= CharactersMax && Encode(text).Length <= BytesMax;

    public static byte[] Encode(string text)
    {
        ArrayBufferWriter<byte> bytes = new();
        using (Utf8JsonWriter json = new(bytes, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            json.WriteStartObject();
            json.WriteString("text", ForChat(text));
            json.WriteString("message", WithoutLinks(text));
            json.WriteEndObject();
        }

        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>ntfy's apps make a link of any URL, and so does Slack, even in code.</summary>
    private static string WithoutLinks(string text) => text.Replace("://", "[:]//", StringComparison.Ordinal);

    private static string ForChat(string text) => string.Join('\n', WithoutLinks(text).Split('\n').Select(AsCode));

    /// <summary>
    /// In code, no chat finds a mention or Markdown, except for Slack's three characters. The words before the first
    /// colon stay outside if they cannot be markup.
    /// </summary>
    private static string AsCode(string line)
    {
        string[] parts = line.Split(": ", 2);
        bool hasLead = parts.Length == 2
            && parts[0].All(one => char.IsAsciiLetterOrDigit(one) || one is ' ' or ',' or '-');
        string code = (hasLead ? parts[1] : line)
            .Replace('`', '\'').Replace("&", "&amp;").Replace("<", "&lt;").Replace(">", "&gt;");
        return hasLead ? $"{parts[0]}: `{code}`" : $"`{code}`";
    }
}
