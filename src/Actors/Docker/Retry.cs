namespace MeshNet.Actors.Docker;

/// <summary>Exponential back-off: the delay doubles with each consecutive failure, up to a limit.</summary>
public sealed record Retry(TimeSpan First, TimeSpan Limit)
{
    /// <param name="failures">1 or more.</param>
    public TimeSpan After(int failures)
    {
        TimeSpan delay = First;
        for (int doubled = 1; doubled < failures && delay < Limit; doubled++)
        {
            delay *= 2;
        }

        return delay < Limit ? delay : Limit;
    }
}
