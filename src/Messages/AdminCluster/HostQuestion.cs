namespace MeshNet.Messages;

/// <summary>A request to another host's management API. Answer: <see cref="HostAnswer"/>.</summary>
/// <param name="Method">GET or POST.</param>
/// <param name="Path">With its query, for example <c>/meshnet/status</c>.</param>
/// <param name="Body">JSON, or empty.</param>
public sealed record HostQuestion(string Method, string Path, ReadOnlyMemory<byte> Body)
{
    private const int MethodBytesMax = 16;

    /// <summary>The correlation id of the request that caused this one; empty if there is none.</summary>
    public string RequestId { get; init; } = "";

    public static HostQuestion Get(string path) => new("GET", path, default);

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Text(Method);
        writer.Text(Path);
        writer.Bytes(Body.Span);
        writer.Text(RequestId);
        return writer.ToArray();
    }

    /// <summary>Skips fields that a later version appended.</summary>
    public static HostQuestion Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(reader.Text(MethodBytesMax), reader.Text(), reader.Bytes().ToArray()) { RequestId = reader.Text() };
    }
}

/// <summary>The response of a host's management API.</summary>
/// <param name="Status">The HTTP status code.</param>
/// <param name="Body">JSON.</param>
public sealed record HostAnswer(int Status, ReadOnlyMemory<byte> Body)
{
    /// <summary>Leaves room in a <see cref="ClusterFrame"/> for what Akka.Remote adds.</summary>
    public const int BodyBytesMax = ClusterFrame.BytesMax - (64 * 1024);

    public byte[] Encode()
    {
        WireWriter writer = new(Body.Length + 16);
        writer.Varint((ulong)Status);
        writer.Bytes(Body.Span);
        return writer.ToArray();
    }

    /// <summary>Skips fields that a later version appended.</summary>
    public static HostAnswer Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(reader.Int32(), reader.Bytes().ToArray());
    }
}
