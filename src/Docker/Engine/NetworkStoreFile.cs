using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using MeshNet.Linux.Files;
using Microsoft.Win32.SafeHandles;

namespace MeshNet.Docker.Engine;

/// <summary>
/// Reads Docker's store of networks and sandboxes. While Docker starts containers after a boot, its API is silent, and
/// nothing else tells whose sandbox a join is for. The file is a Bolt database that dockerd keeps locked. Each value
/// follows its key there, and the fields read here never change, so an outdated copy of a value is as good as any.
/// </summary>
public sealed partial class NetworkStoreFile(byte[] bytes)
{
    private const long BytesMax = 64 << 20;

    private const int IdLength = 64;

    /// <summary>A sandbox's file is named by this many digits of its id.</summary>
    private const int ShortIdLength = 12;

    /// <exception cref="IOException">The file cannot be read, or is too large.</exception>
    public static NetworkStoreFile Read(string engineRoot)
    {
        string path = $"{engineRoot}/network/files/local-kv.db";
        using SafeFileHandle file = LinuxFile.OpenToRead(path);
        long length = RandomAccess.GetLength(file);
        if (length > BytesMax)
        {
            throw new IOException($"{path} has more than {BytesMax >> 20} MB");
        }

        byte[] bytes = new byte[length];
        _ = RandomAccess.Read(file, bytes, fileOffset: 0);
        return new(bytes);
    }

    public string? FindContainerId(string sandboxPath) =>
        Find("sandbox", Path.GetFileName(sandboxPath), RowJson.Default.Sandbox)?.Cid;

    public NetworkKind? FindNetwork(string id) =>
        Find("network", id, RowJson.Default.Network) is { NetworkType: { } driver } network
            ? new(id, driver, network.Internal)
            : null;

    private T? Find<T>(string kind, string id, JsonTypeInfo<T> type)
        where T : class, IRow
    {
        if (id.Length is not (ShortIdLength or IdLength))
        {
            return null;
        }

        byte[] key = Encoding.UTF8.GetBytes($"docker/network/v1.0/{kind}/{id}");

        // The rest of the id, a slash and the value's version come before its JSON.
        int gap = IdLength - id.Length + 1 + sizeof(ulong);
        ReadOnlySpan<byte> rest = bytes;
        for (int at = rest.IndexOf(key); at >= 0; at = rest.IndexOf(key))
        {
            rest = rest[(at + key.Length)..];
            T? row = Parse(rest[Math.Min(gap, rest.Length)..], type);
            if (row?.Id?.StartsWith(id, StringComparison.Ordinal) == true)
            {
                return row;
            }
        }

        return null;
    }

    private static T? Parse<T>(ReadOnlySpan<byte> json, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            Utf8JsonReader reader = new(json);
            return JsonSerializer.Deserialize(ref reader, type);
        }
        catch (JsonException)
        {
            // An index page has keys without values, and a free page may be partly overwritten.
            return null;
        }
    }

    private interface IRow
    {
        string? Id { get; }
    }

    private sealed record Sandbox(string? Id, string? Cid) : IRow;

    private sealed record Network(string? Id, string? NetworkType, bool Internal) : IRow;

    [JsonSourceGenerationOptions(PropertyNameCaseInsensitive = true)]
    [JsonSerializable(typeof(Sandbox))]
    [JsonSerializable(typeof(Network))]
    private sealed partial class RowJson : JsonSerializerContext;
}
