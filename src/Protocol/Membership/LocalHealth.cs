namespace MeshNet.Protocol.Membership;

/// <summary>
/// Lifeguard's local health multiplier: to a slow or lossy node all others look dead. The score rises on signs of local loss, and falls with each acked probe. While
/// the node is behind, its lag sets a minimum.
/// </summary>
public sealed class LocalHealth(int max, Lag lag)
{
    private int _score;

    /// <summary>0 is healthy.</summary>
    public int Score => Math.Max(_score, (int)Math.Min(max, lag.Value / Lag.Noticeable));

    public void Worsen(int by) => _score = Math.Min(max, _score + by);

    public void Improve() => _score = Math.Max(0, _score - 1);

    public TimeSpan Stretch(TimeSpan time) => time * (1 + Score);
}
