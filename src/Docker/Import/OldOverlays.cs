using MeshNet.Contracts;
using MeshNet.Docker.Engine;

namespace MeshNet.Docker.Import;

/// <summary>Reads the networks that can be imported from this host's engine.</summary>
public sealed class OldOverlays(EngineAdapter engine)
{
    private const string ServiceLabel = "com.docker.swarm.service.name";
    private const int ShortIdLength = 12;

    /// <param name="newName">The network that takes the old one's place.</param>
    /// <returns>The old network, and whether the new one exists.</returns>
    /// <exception cref="CliException">There is no such network, or the new one's name is taken or the same.</exception>
    public async Task<(OldOverlay Old, bool NewExists)> ReadAsync(ImportSource source, string name, string newName, CancellationToken cancellation)
    {
        if (newName.Equals(name, StringComparison.OrdinalIgnoreCase))
        {
            throw new CliException("the new network needs a different name from the old one: choose one with --as");
        }

        ImmutableArray<EngineNetwork> all = await engine.ListNetworksAsync(cancellation);
        EngineNetwork network = Find(all, source, name);
        EngineNetwork? taken = all.FirstOrDefault(other => other.Name == newName);
        if (taken is not null && taken.Driver != EngineNames.Driver)
        {
            throw new CliException($"this engine has a network {newName} with driver {taken.Driver}: choose another name for the new one with --as");
        }

        ImmutableArray<OldContainer>.Builder containers = ImmutableArray.CreateBuilder<OldContainer>();
        foreach (EngineContainer container in (await engine.ListContainersAsync(cancellation))
            .Where(container => container.References.Any(reference => reference.NetworkName == name))
            .OrderBy(container => container.Name, StringComparer.Ordinal))
        {
            EngineEndpoint? endpoint = (await engine.InspectContainerAsync(container.Id, cancellation))?
                .Endpoints.FirstOrDefault(endpoint => endpoint.NetworkName == name);
            containers.Add(new(
                container.Name,
                container.Labels.GetValueOrDefault(ServiceLabel, ""),
                [.. (endpoint?.Aliases ?? []).Where(alias => alias != container.Id[..ShortIdLength])],
                // Swarm fills in the requested address even if the user did not ask for one.
                source == ImportSource.Swarm ? "" : endpoint?.RequestedAddress ?? "",
                container.References.Any(reference => reference.NetworkName == newName)));
        }

        return (new(network, containers.ToImmutable()), taken is not null);
    }

    private static EngineNetwork Find(ImmutableArray<EngineNetwork> all, ImportSource source, string name)
    {
        EngineNetwork[] candidates = [.. all.Where(network => network.Driver == source.Driver && network.Scope == source.Scope && !network.Ingress)];
        if (candidates.FirstOrDefault(network => network.Name == name) is { } found)
        {
            return found;
        }

        string known = candidates.Length == 0 ? "none" : string.Join(", ", candidates.Select(network => network.Name).Order(StringComparer.Ordinal));
        string reason = Reason(all.FirstOrDefault(network => network.Name == name), source);
        throw new CliException($"this engine has no network {name} of {source.Owner} ({reason}). It has: {known}");
    }

    private static string Reason(EngineNetwork? other, ImportSource source) => other switch
    {
        { Ingress: true } => "Swarm keeps it for the ports of its services, and no container needs it",
        not null => $"that name belongs to a network with driver {other.Driver} and scope {other.Scope}",
        null when source == ImportSource.Swarm => "a worker lists a Swarm network only while it has a container on it; a manager always does",
        null when source == ImportSource.Mesh => "'meshnet network ls' shows those of all hosts",
        _ => "Docker 23 and later have no such networks any more: see /usr/share/doc/meshnet/docs/guides/moving-from-swarm.md",
    };
}
