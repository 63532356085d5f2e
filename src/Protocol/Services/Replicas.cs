namespace MeshNet.Protocol.Services;

/// <summary>Finds the containers that can take over a container's requests.</summary>
public static class Replicas
{
    public static IEnumerable<EndpointView> Of(NetworkView network, EndpointView one) =>
        With(network, NamesOf(one.Record), one.Record.Labels).Where(other => other.Id != one.Id);

    /// <summary>The endpoints that have one of these DNS names, or the same replicated labels.</summary>
    public static IEnumerable<EndpointView> With(NetworkView network, IEnumerable<string> names, ContainerLabels labels)
    {
        HashSet<string> shared = new(names, NameComparer.Instance);
        return from other in network.Endpoints.Values
               let record = other.Record
               where NamesOf(record).Any(shared.Contains) || (!labels.IsEmpty && record.Labels == labels)
               select other;
    }

    private static IEnumerable<string> NamesOf(EndpointRecord record) =>
        NameIndex.AliasesOf(record).Append(record.Name).Where(name => name.Length > 0);
}
