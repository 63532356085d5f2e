using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Actors.Docker.Labels;

/// <summary>What a request actor needs to know about a labelled container.</summary>
/// <param name="NetworkMode">Its Docker network mode, which applies in addition to the mesh networks.</param>
internal sealed record LabelTarget(string Id, string Name, string NetworkMode, LabelRequest Request)
{
    public ImmutableArray<EndpointId> Endpoints { get; } = [.. Request.EndpointsOf(Id)];

    /// <inheritdoc cref="JoinEndpoint.IsNameGenerated"/>
    public bool IsNameGenerated { get; init; }

    /// <inheritdoc cref="EngineContainer.IsFromFile"/>
    public bool IsFromFile { get; init; }

    /// <summary>Docker gave it no interface, egress or resolver.</summary>
    public bool IsBare => NetworkMode == EngineNames.NoneMode;

    /// <summary>Docker's embedded resolver serves containers on user-defined networks.</summary>
    public bool HasEngineResolver => NetworkMode is not (EngineNames.NoneMode or "default" or "bridge");

    /// <summary>Null for a container without a label of ours.</summary>
    public static LabelTarget? Of(EngineContainer container) => LabelRequest.Read(container.NetworkMode, container.Labels) is { } request
        ? new(container.Id, container.Name, container.NetworkMode, request)
        {
            IsNameGenerated = EndpointNames.IsGenerated(container.Name, container.Labels),
            IsFromFile = container.IsFromFile,
        }
        : null;
}
