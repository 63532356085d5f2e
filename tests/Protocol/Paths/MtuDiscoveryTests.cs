using MeshNet.Protocol.Paths;

namespace MeshNet.Protocol.Tests.Paths;

/// <summary>What is known of the paths to the others, whose width the test says.</summary>
public sealed class MtuDiscoveryTests
{
    private readonly ProbeContext _context = new(firstProbeId: 0);
    private readonly Dictionary<NodeId, int> _paths = [];
    private readonly List<int> _tried = [];
    private MtuTarget[] _peers = [];

    [Fact]
    public void An_idle_paths_MTU_is_searched_again_after_half_an_hour_or_with_its_first_traffic()
    {
        MtuDiscovery sizes = Sizes(before: null, 1500);
        _peers[0] = _peers[0] with { IsIdle = true };

        Next(sizes, turns: (int)(MtuDiscovery.IdleInterval / MtuDiscovery.Interval));
        Assert.Single(_tried);
        Next(sizes, turns: 2);
        Assert.Equal(2, _tried.Count);

        Paths(1400);
        Assert.Equal(Mtus(1400), Next(sizes));
    }

    [Fact]
    public void One_narrow_path_leaves_the_others_wide_at_every_step()
    {
        MtuDiscovery sizes = Sizes(before: null, 1400, 1500, 1500);

        for (int turn = 0; turn < 6; turn++)
        {
            Assert.Equal(Mtus(1500, (2, 1400)), Next(sizes));
        }
    }

    [Fact]
    public void A_host_with_one_peer_has_that_paths_MTU_until_a_wider_one_is_measured()
    {
        MtuDiscovery sizes = Sizes(before: null, 1400);
        Assert.Equal(Mtus(1400), Next(sizes));

        Paths(1400, 1500);

        Assert.Equal(Mtus(1500, (2, 1400)), Next(sizes));
    }

    [Fact]
    public void An_uplink_that_shrinks_is_known_for_all_paths_after_two_of_them()
    {
        MtuDiscovery sizes = Sizes(before: null, [.. Enumerable.Repeat(1500, 20)]);
        Next(sizes, turns: 20);

        Paths([.. Enumerable.Repeat(1400, 20)]);

        Assert.Equal(Mtus(1400), Next(sizes, turns: 2));
    }

    [Fact]
    public void New_hosts_are_measured_first_and_two_narrow_ones_are_no_narrow_uplink()
    {
        MtuDiscovery sizes = Sizes(before: null, 1500, 1500, 1500, 1500);
        Next(sizes, turns: 5);

        Paths(1500, 1500, 1500, 1500, 1400, 1380);

        Assert.Equal(Mtus(1500, (6, 1400)), Next(sizes, turns: 2));
        Assert.Equal(Mtus(1500, (6, 1400), (7, 1380)), Next(sizes));
    }

    [Fact]
    public void After_a_restart_each_path_keeps_its_MTU_until_it_is_measured()
    {
        MtuDiscovery sizes = Sizes(Mtus(1500, (3, 1400)), 1500, 1500);

        Assert.Equal(Mtus(1500, (3, 1400)), Next(sizes));
        Assert.Equal(Mtus(1500), Next(sizes));
    }

    [Fact]
    public void A_host_that_answers_nothing_is_no_narrow_path() => Assert.Equal(Mtus(1500), Next(Sizes(Mtus(1400), 0, 1500), turns: 2));

    [Fact]
    public void A_host_that_comes_back_while_it_is_tried_is_no_narrow_path()
    {
        int asked = 0;
        Func<int, bool> passes = bytes => ++asked > 3 && bytes <= 1500;

        Assert.Equal(1500, Search(passes));
    }

    [Fact]
    public void A_host_that_falls_silent_or_dies_keeps_what_its_path_carried_until_it_leaves()
    {
        MtuDiscovery sizes = Sizes(before: null, 1400, 1500);
        Next(sizes, turns: 2);

        Paths(0, 1500);
        Assert.Equal(Mtus(1500, (2, 1400)), Next(sizes, turns: 2));
        _peers[0] = _peers[0] with { IsReachable = false };
        Assert.Equal(Mtus(1500, (2, 1400)), Next(sizes, turns: 2));
        _peers = _peers[1..];
        Assert.Equal(Mtus(1500), Next(sizes));
    }

    [Fact]
    public void No_packet_is_tried_that_cannot_be_sent()
    {
        MtuDiscovery sizes = Sizes(before: null, ushort.MaxValue, ushort.MaxValue);

        Next(sizes, link: ushort.MaxValue);

        Assert.Equal([MtuSearch.BytesMax], _tried);
        Assert.Equal(Mtus(ushort.MaxValue), sizes.Known.Within(ushort.MaxValue));
    }

    [Theory]
    [InlineData(1500, 0.3)]
    [InlineData(1500, 0.6)]
    [InlineData(1500, 0.9)]
    [InlineData(1400, 0.1)]
    [InlineData(1281, 0.3)]
    public void Loss_is_never_taken_for_a_narrow_path_and_does_not_hide_one(int width, double loss)
    {
        System.Random random = new(1);
        Func<int, bool> passes = bytes => random.NextDouble() >= loss && bytes <= width;

        Assert.Equal([width], Verdicts(passes));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(9)]
    [InlineData(25)]
    public void A_path_that_passes_every_nth_packet_is_not_narrow(int nth)
    {
        int sent = 0;
        Func<int, bool> passes = _ => ++sent % nth == 0;

        Assert.Equal([1500], Verdicts(passes));
    }

    /// <summary>A token bucket of bytes lets small packets through long before it has room for a large one.</summary>
    [Theory]
    [InlineData(50)]
    [InlineData(150)]
    [InlineData(400)]
    public void A_limit_on_bytes_is_not_a_narrow_path(int bytesPerPacket)
    {
        int tokens = 0;
        Func<int, bool> passes = bytes =>
        {
            tokens += bytesPerPacket;
            bool fits = tokens >= bytes;
            tokens -= fits ? bytes : 0;
            return fits;
        };

        Assert.DoesNotContain(Verdicts(passes), found => found < 1500);
    }

    private static int? Search(Func<int, bool> passes)
    {
        MtuSearch search = new(1500, 1500);
        foreach (MtuRound round in search.Rounds())
        {
            round.Answered.AddRange(round.Sizes.Where(passes));
        }

        return search.Result;
    }

    private static SortedSet<int> Verdicts(Func<int, bool> passes) => [.. Enumerable.Range(0, 2000).Select(_ => Search(passes)).OfType<int>()];

    private static MeasuredMtus Mtus(int widest, params (byte Peer, int Mtu)[] narrow) =>
        MeasuredMtus.Of(widest, narrow.ToDictionary(path => new NodeId(path.Peer), path => path.Mtu));

    private MtuDiscovery Sizes(MeasuredMtus? before, params int[] widths)
    {
        Paths(widths);
        return new(_context, overhead: 0, before ?? MeasuredMtus.Unlimited);
    }

    /// <summary>The peers are numbered from 2.</summary>
    private void Paths(params int[] widths)
    {
        NodeId[] ids = [.. widths.Select((_, index) => new NodeId((uint)index + 2))];
        _peers = [.. ids.Select(id => new MtuTarget(new(id, ProbePath.Gossip, IPAddress.Loopback), _context.StateOf(id).PlainMtu, IsReachable: true, IsIdle: false))];
        foreach ((NodeId peer, int width) in ids.Zip(widths))
        {
            _paths[peer] = width;
        }
    }

    /// <summary>Each turn is one whole search, if one is due.</summary>
    private MeasuredMtus Next(MtuDiscovery sizes, int turns = 1, int link = 1500)
    {
        for (int turn = 0; turn < turns; turn++)
        {
            _context.Now += MtuDiscovery.Interval;
            sizes.Begin(() => _peers, link);
            while (_context.TakeEffects() is [_, ..] round)
            {
                foreach (PathProbe probe in round.Cast<PathProbe>())
                {
                    _tried.Add(probe.Bytes);
                    if (probe.Bytes <= _paths[probe.Target.Peer])
                    {
                        _context.Answered(_context.Now, (uint)probe.Id);
                    }
                }

                sizes.Continue(() => _peers);
            }
        }

        return sizes.Known.Within(link);
    }
}
