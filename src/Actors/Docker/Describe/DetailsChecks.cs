using MeshNet.Actors.Docker.Labels;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>The problems of a running container that follow from its details.</summary>
internal static class DetailsChecks
{
    /// <summary>Parts of the names of sandboxed runtimes, of their programs and of their containerd shims.</summary>
    private static readonly ImmutableArray<string> s_sandboxed = ["runsc", "gvisor", "kata"];

    public static bool IsOnMesh(EngineContainerDetails container, MeshView view) =>
        container.Labels.ContainsKey(EngineNames.NetworkLabel)
        || container.Endpoints.Any(endpoint => view.Bindings.ContainsKey(endpoint.NetworkId));

    /// <param name="stackOwner">The container whose network stack it shares; null if it has its own.</param>
    public static Problem[] Of(
        EngineContainerDetails container,
        LabelSelection labels,
        string? stackOwner,
        EngineDescription engine,
        MeshView view)
    {
        string name = container.Name;
        string limit = $"{LabelSelection.BytesMax}";
        bool isOnMesh = IsOnMesh(container, view);
        Problem?[] found =
        [
            .. LabelChecks.Of(container, isOnMesh, stackOwner),
            LabelChecks.FindIgnored(container, NetworksOf(container, view)),
            Summary(labels.Omitted) is { } cut ? ContainerProblems.LabelsOmitted.Raise(name, (name, limit, cut)) : null,
            Summary(labels.Secret) is { } keys ? ContainerProblems.SecretReplicated.Raise(name, (name, keys)) : null,
            isOnMesh && IsSandboxed(container, engine)
                ? RuntimeProblems.Unsupported.Raise(name, (name, container.Runtime))
                : null,
        ];
        return [.. found.OfType<Problem>()];
    }

    /// <summary>Whether its OCI runtime does not use the host's network stack.</summary>
    private static bool IsSandboxed(EngineContainerDetails container, EngineDescription engine)
    {
        string names = $"{container.Runtime} {Path.GetFileName(engine.Runtimes.GetValueOrDefault(container.Runtime))}";
        return s_sandboxed.Any(name => names.Contains(name, StringComparison.OrdinalIgnoreCase));
    }

    private static NetworkRecord[] NetworksOf(EngineContainerDetails container, MeshView view)
    {
        IEnumerable<EndpointId> attached =
            LabelRequest.Read(EngineNames.NoneMode, container.Labels)?.EndpointsOf(container.Id) ?? [];
        return
        [
            .. from network in view.Networks.Values
               where container.Endpoints.Any(one => view.Bindings.GetValueOrDefault(one.NetworkId) == network.Id)
                   || attached.Any(network.Endpoints.ContainsKey)
               select network.Record,
        ];
    }

    /// <summary>Values may be secrets, so the problems name only keys.</summary>
    private static string? Summary(ImmutableArray<string> keys) =>
        keys.IsEmpty ? null : Printable.Of(keys[0]) + (keys.Length > 1 ? $" and {keys.Length - 1} more" : "");
}
