namespace MeshNet.Actors.GatewayBridge;

/// <summary>Docker lists no ports on a single-interface network. This finds where that does harm.</summary>
public static class UnlistedPorts
{
    public static IEnumerable<Problem> NoticesOf(EngineContainerDetails container, string network)
    {
        // With two interfaces, Docker would list no ports for a container that is attached by label either.
        if (container.ListsPorts || container.NetworkMode == "none")
        {
            yield break;
        }

        if (HasRandomPort(container))
        {
            yield return GatewayProblems.RandomPortUnlisted.Raise(container.Name, (container.Name, network));
        }

        if (LacksTraefikPort(container.Labels))
        {
            yield return GatewayProblems.TraefikPortUnlisted.Raise(container.Name, (container.Name, network));
        }
    }

    public static bool HasRandomPort(EngineContainerDetails container)
    {
        bool publishesExposed = container.PublishesAll
            && container.ExposedPorts.Except(container.Ports.Select(port => port.ContainerPort)).Any();
        return publishesExposed || container.Ports.Any(port => port.IsRandom);
    }

    /// <summary>Traefik ignores the case of its labels.</summary>
    public static bool LacksTraefikPort(ImmutableSortedDictionary<string, string> labels)
    {
        string[] own =
        [
            .. labels.Where(label => label.Key.StartsWith("traefik.", StringComparison.OrdinalIgnoreCase))
                .Select(label => $"{label.Key}={label.Value}".ToLowerInvariant()),
        ];
        string[] cures = ["traefik.enable=false", ".loadbalancer.server.port=", ".loadbalancer.server.url="];
        return own.Length > 0 && !own.Any(label => cures.Any(label.Contains));
    }
}
