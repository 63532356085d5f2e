using MeshNet.Protocol.Endpoints;

namespace MeshNet.Protocol.Policy;

/// <summary>The label that has a container's connections recorded, and the names that its records use.</summary>
public static class WatchLabel
{
    public const string Name = "meshnet.watch";

    /// <returns>Null if the value is invalid.</returns>
    public static bool? Read(ImmutableSortedDictionary<string, string> labels) => SwitchLabel.Read(labels, Name);

    public static bool IsOn(EndpointView? endpoint) =>
        endpoint?.Record.Labels is { IsEmpty: false } labels && Read(labels.Decode()) == true;

    /// <summary>The name by which an allow rule admits the endpoint and its replicas.</summary>
    public static string ServiceOf(EndpointView endpoint)
    {
        EndpointRecord record = endpoint.Record;
        string composed = record.Labels.Decode().GetValueOrDefault(ComposeNames.ServiceLabel, "");
        return record.Aliases.Where(alias => alias != EndpointRecord.ShortId(record.ContainerId))
            .OrderBy(alias => !NameComparer.AreOne(alias, composed))
            .FirstOrDefault(record.Name);
    }
}
