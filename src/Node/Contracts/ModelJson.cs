using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using MeshNet.Node.Doctor;

namespace MeshNet.Node.Contracts;

/// <summary>Generated readers and writers of the management API's answers: reflection is switched off in this program.</summary>
[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.Unspecified)]
[JsonSerializable(typeof(StatusReport))]
[JsonSerializable(typeof(NodeRow[]))]
[JsonSerializable(typeof(EpochRow))]
[JsonSerializable(typeof(KeyStatus))]
[JsonSerializable(typeof(NetworkRow[]))]
[JsonSerializable(typeof(EndpointRow[]))]
[JsonSerializable(typeof(BlockRow[]))]
[JsonSerializable(typeof(NetworkInspection[]))]
[JsonSerializable(typeof(PathRow[]))]
[JsonSerializable(typeof(EventRow[]))]
[JsonSerializable(typeof(VitalsRow))]
[JsonSerializable(typeof(SettingRow[]))]
[JsonSerializable(typeof(Diagnosis[]))]
[JsonSerializable(typeof(TraceEnds))]
[JsonSerializable(typeof(TraceHalf))]
[JsonSerializable(typeof(TraceReport))]
[JsonSerializable(typeof(PolicyRow[]))]
[JsonSerializable(typeof(PolicyAnswer))]
[JsonSerializable(typeof(IngressRow[]))]
[JsonSerializable(typeof(BridgeRow[]))]
[JsonSerializable(typeof(ProblemRow[]))]
[JsonSerializable(typeof(Answer))]
[JsonSerializable(typeof(Failure))]
public sealed partial class ModelJson : JsonSerializerContext
{
    private static ModelJson? s_sentences;

    /// <summary>For sentences that somebody reads as they come.</summary>
    public static ModelJson Sentences => s_sentences ??= new(Plain(Default.Options));

    /// <summary>Leaves quotation marks in sentences as people write them; nothing of it ends up in a page of HTML.</summary>
    internal static JsonSerializerOptions Plain(JsonSerializerOptions options) =>
        new(options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
}

/// <summary>The same for streams, which have one object on each line.</summary>
[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(HostLine))]
public sealed partial class LineJson : JsonSerializerContext
{
    private static LineJson? s_sentences;

    public static LineJson Sentences => s_sentences ??= new(ModelJson.Plain(Default.Options));
}

/// <summary>The same for requests. A field that is unknown, there twice or missing is a mistake, and the caller is told.</summary>
[JsonSourceGenerationOptions(
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    AllowDuplicateProperties = false,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(InitRequest))]
[JsonSerializable(typeof(BridgeRequest))]
[JsonSerializable(typeof(JoinCommand))]
[JsonSerializable(typeof(RemoveNodes))]
[JsonSerializable(typeof(NetworkRequest))]
[JsonSerializable(typeof(LogLevelRequest))]
public sealed partial class RequestJson : JsonSerializerContext;
