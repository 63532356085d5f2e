namespace MeshNet.Protocol.Networks;

/// <summary>
/// Networks that recently vanished from the engine's list. dockerd hides a network before it notifies the driver of its removal, and retries for a while if the
/// driver does not answer. Without this record the removal would not reach the mesh, and the network would come back.
/// </summary>
internal sealed class LostNetworks
{
    /// <summary>dockerd gives up a call after three attempts of 15 s.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, (NetworkId Network, TimeSpan Until)> _lost = new(StringComparer.Ordinal);

    public void Add(NetworkBinding binding, TimeSpan now)
    {
        foreach (string old in _lost.Where(entry => entry.Value.Until < now).Select(entry => entry.Key).ToArray())
        {
            _lost.Remove(old);
        }

        _lost[binding.EngineNetworkId] = (binding.Network, now + Memory);
    }

    /// <summary>Takes the mesh network that a vanished engine network was bound to; null if unknown or expired.</summary>
    public NetworkId? Take(string engineNetworkId, TimeSpan now) =>
        _lost.Remove(engineNetworkId, out (NetworkId Network, TimeSpan Until) lost) && now <= lost.Until ? lost.Network : null;
}
