namespace MeshNet.Protocol;

/// <summary>Exponential back-off: the delay doubles with each consecutive failure, up to a limit.</summary>
public sealed record BackOff(TimeSpan First, TimeSpan Limit)
{
    /// <param name="failures">1 or more.</param>
    /// <param name="jitter">Shortens the delay by up to a quarter, so that those who failed together do not retry together.</param>
    public TimeSpan After(int failures, IRandomSource? jitter = null)
    {
        TimeSpan delay = First;
        for (int doubled = 1; doubled < failures && delay < Limit; doubled++)
        {
            delay *= 2;
        }

        return (delay < Limit ? delay : Limit) * (1 - ((jitter?.NextFraction() ?? 0) / 4));
    }
}
