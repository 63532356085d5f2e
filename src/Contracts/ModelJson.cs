using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace MeshNet.Contracts;

/// <summary>Source-generated serializers for the management API's responses: reflection is disabled in this program.</summary>
[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.Unspecified)]
[JsonSerializable(typeof(StatusReport))]
[JsonSerializable(typeof(DrainStatus))]
[JsonSerializable(typeof(ReadinessRow))]
[JsonSerializable(typeof(NodeRow[]))]
[JsonSerializable(typeof(EpochRow))]
[JsonSerializable(typeof(KeyStatus))]
[JsonSerializable(typeof(NetworkRow[]))]
[JsonSerializable(typeof(EndpointRow[]))]
[JsonSerializable(typeof(BlockRow[]))]
[JsonSerializable(typeof(NetworkInspection[]))]
[JsonSerializable(typeof(PathRow[]))]
[JsonSerializable(typeof(PingRow[]))]
[JsonSerializable(typeof(EventRow[]))]
[JsonSerializable(typeof(VitalsRow))]
[JsonSerializable(typeof(SettingRow[]))]
[JsonSerializable(typeof(Diagnosis[]))]
[JsonSerializable(typeof(TraceEnds))]
[JsonSerializable(typeof(TraceHalf))]
[JsonSerializable(typeof(TraceConnection))]
[JsonSerializable(typeof(TraceReport))]
[JsonSerializable(typeof(PolicyRow[]))]
[JsonSerializable(typeof(PolicyAnswer))]
[JsonSerializable(typeof(RefusalReport))]
[JsonSerializable(typeof(ContainerAccess[]))]
[JsonSerializable(typeof(ConnectionReport))]
[JsonSerializable(typeof(SuggestedLabels[]))]
[JsonSerializable(typeof(IngressConnections))]
[JsonSerializable(typeof(IngressRow[]))]
[JsonSerializable(typeof(MeshIngressRow[]))]
[JsonSerializable(typeof(ServiceRow[]))]
[JsonSerializable(typeof(ServiceInspection[]))]
[JsonSerializable(typeof(TrafficReport))]
[JsonSerializable(typeof(BridgeRow[]))]
[JsonSerializable(typeof(MeshUsage))]
[JsonSerializable(typeof(ConversionPlan[]))]
[JsonSerializable(typeof(ConversionProgress[]))]
[JsonSerializable(typeof(ExposeResult))]
[JsonSerializable(typeof(ClientConfiguration))]
[JsonSerializable(typeof(ClientRow[]))]
[JsonSerializable(typeof(EdgeFile))]
[JsonSerializable(typeof(EdgeRow[]))]
[JsonSerializable(typeof(ProblemRow[]))]
[JsonSerializable(typeof(JoinLine))]
[JsonSerializable(typeof(NewInvitation))]
[JsonSerializable(typeof(InvitationRow[]))]
[JsonSerializable(typeof(Answer))]
[JsonSerializable(typeof(RemovedNetwork))]
[JsonSerializable(typeof(Failure))]
public sealed partial class ModelJson : JsonSerializerContext
{
    private static ModelJson? s_sentences;

    /// <summary>For messages that people read as raw JSON.</summary>
    public static ModelJson Sentences => s_sentences ??= new(Plain(Default.Options));

    /// <summary>Leaves quotation marks unescaped, which is safe because the output is never embedded in HTML.</summary>
    public static JsonSerializerOptions Plain(JsonSerializerOptions options) =>
        new(options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
}

/// <summary>Serializers for streams, which have one object per line.</summary>
[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(HostLine))]
public sealed partial class LineJson : JsonSerializerContext
{
    private static LineJson? s_sentences;

    public static LineJson Sentences => s_sentences ??= new(ModelJson.Plain(Default.Options));
}

/// <summary>Serializers for requests. An unknown, duplicate or missing field is an error.</summary>
[JsonSourceGenerationOptions(
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    AllowDuplicateProperties = false,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(InitRequest))]
[JsonSerializable(typeof(BridgeRequest))]
[JsonSerializable(typeof(ExposeRequest))]
[JsonSerializable(typeof(ConversionRequest))]
[JsonSerializable(typeof(ClientRequest))]
[JsonSerializable(typeof(EdgeRequest))]
[JsonSerializable(typeof(EdgeRenewal))]
[JsonSerializable(typeof(ServiceChoiceRequest))]
[JsonSerializable(typeof(DrainRequest))]
[JsonSerializable(typeof(JoinCommand))]
[JsonSerializable(typeof(InvitationRequest))]
[JsonSerializable(typeof(RemoveNodes))]
[JsonSerializable(typeof(NetworkRequest))]
[JsonSerializable(typeof(LogLevelRequest))]
public sealed partial class RequestJson : JsonSerializerContext;
