using MeshNet.Actors.Dns;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Dns;

/// <summary>A run directory that outlives the actor, and takes nothing while the test says so.</summary>
internal sealed class FakeSandboxMemory : ISandboxMemory
{
    public SortedDictionary<EndpointId, EndpointSandbox> Kept { get; } = [];

    public bool IsFull { get; set; }

    public RememberedSandboxes Read() => new([.. Kept.Values], []);

    public void Remember(EndpointSandbox request)
    {
        if (IsFull)
        {
            throw new IOException("no space left on the device");
        }

        Kept[request.Endpoint] = request with { IsPending = false };
    }

    public void Forget(EndpointId endpoint) => Kept.Remove(endpoint);
}
