using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace MeshNet.Protocol.Containers;

/// <summary>The endpoint of a labelled container, for which the engine has no id.</summary>
public static class LabelEndpoint
{
    /// <summary>
    /// Derived from the container id and the network name in the label, which are immutable, so retries, restarts and
    /// upgrades get the same id.
    /// </summary>
    public static EndpointId Of(string containerId, string networkName) => new(BinaryPrimitives.ReadUInt128BigEndian(
        SHA256.HashData(Encoding.UTF8.GetBytes($"{containerId} {networkName}"))));
}
