using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace MeshNet.Actors.Docker.Labels;

/// <summary>A labelled container as an errand needs to know it.</summary>
/// <param name="NetworkMode">Docker's own network mode of it: what it has besides our networks.</param>
internal sealed record LabelTarget(string Id, string Name, string NetworkMode, LabelRequest Request)
{
    public ImmutableArray<EndpointId> Endpoints { get; } = [.. Request.EndpointsOf(Id)];

    /// <summary>Docker has put nothing into it: no interface, no way out, no resolver.</summary>
    public bool IsBare => NetworkMode == EngineNames.NoneMode;

    /// <summary>Docker's own resolver serves containers of networks that users made.</summary>
    public bool HasEngineResolver => NetworkMode is not (EngineNames.NoneMode or "default" or "bridge");
}

/// <summary>The endpoint of a labelled container, for which the engine has no id.</summary>
public static class LabelEndpoint
{
    /// <summary>
    /// Derived from the container's id and the network's name as the label has it, which never changes: a retry, the daemon's next start and
    /// a later version find the same.
    /// </summary>
    public static EndpointId Of(string containerId, string networkName) => new(BinaryPrimitives.ReadUInt128BigEndian(
        SHA256.HashData(Encoding.UTF8.GetBytes($"{containerId} {networkName}"))));
}
