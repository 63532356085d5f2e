using MeshNet.Protocol.Paths;

namespace MeshNet.Protocol.Tests.Paths;

public sealed class TunnelMoveTests
{
    private static readonly IPEndPoint s_public = IPEndPoint.Parse("192.0.2.10:7949");
    private static readonly IPEndPoint s_private = IPEndPoint.Parse("10.0.0.10:7949");

    [Theory]
    [InlineData(0, 1, true)]
    [InlineData(10, 2, true)]
    [InlineData(int.MaxValue, 3, false)]
    public void A_tunnel_moves_despite_lost_pings_but_gives_up_a_closed_port(int silentSeconds, int tries, bool moves)
    {
        TunnelMove move = new();
        ProbeSeries pings = new();
        IPEndPoint current = s_public;
        List<IPEndPoint> dialled = [];
        for (int second = 1; second < 600; second++)
        {
            TimeSpan now = TimeSpan.FromSeconds(second);
            pings.Probed(now);
            if (current.Equals(s_public) || second > silentSeconds)
            {
                pings.Answered(now, roundTrip: null);
            }

            if (move.Next(now, s_private, current, pings) is { } next)
            {
                current = next;
                dialled.Add(next);
            }
        }

        Assert.Equal(tries, dialled.Count(s_private.Equals));
        Assert.Equal(moves ? s_private : s_public, current);
    }
}
