using MeshNet.Protocol.Paths;

namespace MeshNet.Protocol.Tests.Paths;

public sealed class PlainProbesTests
{
    private static readonly NodeId s_peer = new(2);

    private readonly ProbeContext _context = new(firstProbeId: 0);
    private readonly PlainProbes _probes;
    private bool _hasArrived;

    public PlainProbesTests() => _probes = new(_context);

    [Fact]
    public void A_thousand_paths_are_all_probed_in_turn_at_a_bounded_rate()
    {
        Follow(1000);
        (NodeId Peer, PathAsk Offer)[][] ticks = [.. Enumerable.Range(0, 334).Select(_ => Tick())];

        Assert.All(ticks, due => Assert.Equal(PlainProbes.RoutineProbesMax, due.Length));
        Assert.Equal(1000, ticks.SelectMany(due => due).DistinctBy(offer => offer.Peer).Count());
    }

    /// <summary>Every path loses, or only the one that is probed last.</summary>
    [Theory]
    [InlineData(1000, 2)]
    [InlineData(50, 51)]
    public void A_loss_is_confirmed_within_twenty_five_seconds(int paths, ulong firstLosing)
    {
        Follow(paths);
        for (int tick = 0; tick < 23; tick++)
        {
            (NodeId Peer, PathAsk Offer)[] due = Tick();
            Assert.InRange(due.Length, 0, PlainProbes.RoutineProbesMax + PlainProbes.RechecksMax);
            foreach ((NodeId peer, PathAsk offer) in due)
            {
                _probes.Receive(peer, offer with { Stage = peer < new NodeId(firstLosing) ? PathStage.Arrived : PathStage.Lost });
            }
        }

        Assert.NotEmpty(_probes.Blocked);
    }

    [Fact]
    public void Only_consecutive_losses_count_and_one_arrival_ends_them()
    {
        Follow(1);
        Record(false, false, true, false, false);
        Assert.Empty(_probes.Blocked);
        Record(false);
        Assert.Equal(new BlockedPath(s_peer, ProbePath.Vxlan, IsInbound: true, IsOutbound: false), Assert.Single(_probes.Blocked));
        Record(true);
        Assert.Empty(_probes.Blocked);
    }

    [Fact]
    public void A_loss_that_nobody_confirms_any_more_is_forgotten()
    {
        Follow(1);
        Record(false, false, false);
        for (int tick = 0; tick < 30; tick++)
        {
            Assert.Single(_probes.Blocked);
            Tick();
        }

        Assert.Empty(_probes.Blocked);
    }

    private void Follow(int count) =>
        _probes.Follow(new NodeId(1), Enumerable.Range(2, count).Select(peer => new ProbeTarget(new NodeId((ulong)peer), ProbePath.Vxlan, IPAddress.Loopback)));

    private (NodeId Peer, PathAsk Offer)[] Tick()
    {
        _context.Now += TimeSpan.FromSeconds(1);
        _probes.Tick();
        List<PathEffect> effects = _context.TakeEffects();
        foreach (PathEffect.ReadListener read in effects.OfType<PathEffect.ReadListener>())
        {
            _probes.Take(new(read, _hasArrived, []));
        }

        return [.. effects.Where(effect => effect.Then?.Message is PathAsk { Stage: PathStage.Offer }).Select(effect => (effect.Then!.Value.Peer, (PathAsk)effect.Then.Value.Message))];
    }

    /// <summary>The peer probes this host.</summary>
    private void Record(params bool[] arrivals)
    {
        foreach (bool hasArrived in arrivals)
        {
            _hasArrived = hasArrived;
            _probes.Receive(s_peer, new(7, PathStage.Offer));
            _probes.Receive(s_peer, new(7, PathStage.Sent));
            Tick();
        }
    }
}
