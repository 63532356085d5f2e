using MeshNet.Actors.Dns;
using MeshNet.Actors.Identity;
using MeshNet.Protocol.Containers;

namespace MeshNet.Simulation.Adapters;

/// <summary>The run directory's record of served sandboxes: it outlives the daemon and not the boot.</summary>
internal sealed class SandboxMemory : ISandboxMemory
{
    private readonly SortedDictionary<EndpointId, EndpointSandbox> _sandboxes = [];

    public RememberedSandboxes Read() => new([.. _sandboxes.Values], []);

    public void Remember(EndpointSandbox sandbox) => _sandboxes[sandbox.Endpoint] = sandbox;

    public void Forget(EndpointId endpoint) => _sandboxes.Remove(endpoint);

    public void Clear() => _sandboxes.Clear();
}

/// <summary>The file beside the store that remembers the last start (R9).</summary>
/// <param name="isCut">Whether the daemon has died in a commit. Its code runs on here, but must change no file.</param>
internal sealed class StartWitness(Func<bool> isCut) : IStartWitness
{
    public uint Epoch { get; set; }

    public uint Read() => Epoch;

    public void Write(uint epoch) => Epoch = isCut() ? Epoch : epoch;
}
