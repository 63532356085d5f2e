namespace MeshNet.Protocol.Membership;

/// <summary>Lifeguard's local health multiplier: to a slow or lossy node all others look dead. The score rises on signs of local loss, and falls with each acked probe.</summary>
public sealed class LocalHealth(int max)
{
    /// <summary>0 is healthy.</summary>
    public int Score { get; private set; }

    public void Worsen(int by) => Score = Math.Min(max, Score + by);

    public void Improve() => Score = Math.Max(0, Score - 1);

    public TimeSpan Stretch(TimeSpan time) => time * (1 + Score);
}
