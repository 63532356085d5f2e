namespace MeshNet.Protocol.Paths;

/// <summary>A smoothed round-trip time and its retransmission timeout (RFC 6298).</summary>
internal sealed class RoundTrip
{
    /// <summary>The RFC's weight of a new sample.</summary>
    public const double DefaultGain = 1.0 / 8;

    private TimeSpan _variation;

    /// <summary>Null before the first sample.</summary>
    public TimeSpan? Smoothed { get; private set; }

    /// <inheritdoc cref="Smoothed"/>
    public TimeSpan? Timeout => Smoothed + (4 * _variation);

    public void Add(TimeSpan sample, double gain = DefaultGain)
    {
        _variation = Smoothed is { } former ? ((3 * _variation) + (former - sample).Duration()) / 4 : sample / 2;
        Smoothed = ((1 - gain) * (Smoothed ?? sample)) + (gain * sample);
    }
}
