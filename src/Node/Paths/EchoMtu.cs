using MeshNet.Linux.Paths;
using MeshNet.Protocol.Paths;

namespace MeshNet.Node.Paths;

/// <summary>Runs the daemon's MTU search on demand and with pings, for doctor and trace. They must also tell about a host whose daemon is down.</summary>
internal static class EchoMtu
{
    /// <param name="wanted">The size that should fit, including the IP header.</param>
    /// <returns>That size, or the largest that does; null if the host answers nothing, or too little to tell.</returns>
    public static async Task<int?> MeasureAsync(Echo echo, IPAddress to, int wanted, CancellationToken cancellation)
    {
        int top = Math.Min(wanted, MtuSearch.BytesMax);
        MtuSearch search = new(top, known: top);
        foreach (MtuRound round in search.Rounds())
        {
            TimeSpan?[] replies = await echo.SendAsync(to, round.Sizes, cancellation).ConfigureAwait(false);
            round.Answered.AddRange(round.Sizes.Where((_, index) => replies[index] is not null));
        }

        return search.Result == top ? wanted : search.Result;
    }
}
