using MeshNet.Protocol.Edges;

namespace MeshNet.Protocol.Tests.Edges;

public sealed class EdgeHealthTests
{
    private static readonly EdgeRecord s_edge = new("cloud", "203.0.113.7", 7951, new(new byte[WireGuardKey.Length]));

    private readonly EdgeHealth _health = new();

    public EdgeHealthTests() => _health.Follow(s_edge);

    [Theory]
    [InlineData("x..x..x", 0, 0, 0, 0, 0, 0, 0)]
    [InlineData("....", 500, 600, 700, 800)]
    [InlineData("...x..", 500, 600, 600, 600, 92, 156)]
    public void Only_a_tunnel_that_receives_nothing_is_dialled(string dials, params int[] received) =>
        Assert.Equal(dials, string.Concat(received.Select(bytes => _health.Tick(bytes, canDial: true) ? 'x' : '.')));

    [Fact]
    public void Only_the_newest_files_address_counts_as_connected()
    {
        Assert.Equal(EdgeState.Connecting, _health.State);
        Assert.Equal(EdgeState.Unreachable, After());
        Assert.Equal(EdgeState.Outdated, After(EdgeAddresses.Server));
        Assert.Equal(EdgeState.Connected, After(EdgeAddresses.Server, EdgeAddresses.OfFile(s_edge)));
        Assert.Single(_health.Targets);

        _health.Follow(s_edge with { Hosts = [new(new(1), s_edge.Key, 1)] });

        Assert.Equal(EdgeState.Outdated, After(EdgeAddresses.Server, EdgeAddresses.OfFile(s_edge)));
    }

    [Theory]
    [InlineData(true, EdgeState.Blocked)]
    [InlineData(false, EdgeState.Connected)]
    public void A_server_that_returns_no_ping_is_blocked_unless_its_file_is_too_old(bool isNew, EdgeState state)
    {
        IPAddress[] answering = [EdgeAddresses.OfFile(s_edge), isNew ? EdgeAddresses.HasLoop : EdgeAddresses.Server];
        EdgeState[] states = [.. Enumerable.Range(0, 5).Select(_ => After(answering))];
        Assert.Equal([EdgeState.Connected, state, state], states[2..]);
        _health.Looped();
        Assert.Equal(EdgeState.Connected, _health.State);
    }

    private EdgeState After(params IPAddress[] answering)
    {
        for (int tick = 0; tick < 6; tick++)
        {
            _health.Tick(0, canDial: true);
            _health.Targets.Intersect(answering).ToList().ForEach(_health.Answered);
        }

        return _health.State;
    }
}
