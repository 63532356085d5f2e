using System.Collections.Concurrent;
using MeshNet.Node.Underlay;

namespace MeshNet.Node.Tests.Underlay;

/// <summary>What is known of the paths to the others, whose width the test says.</summary>
public sealed class PathMtusTests
{
    private readonly ConcurrentDictionary<IPAddress, int> _paths = new();
    private readonly ConcurrentBag<int> _tried = [];
    private MtuTarget[] _peers = [Peer(2)];

    [Fact]
    public async Task One_narrow_path_leaves_the_others_wide_at_every_step()
    {
        PathMtus sizes = Sizes(before: null, 1400, 1500, 1500);

        for (int turn = 0; turn < 6; turn++)
        {
            Assert.Equal(Mtus(1500, (2, 1400)), await Next(sizes));
        }
    }

    [Fact]
    public async Task A_host_with_one_peer_has_that_paths_MTU_until_a_wider_one_is_measured()
    {
        PathMtus sizes = Sizes(before: null, 1400);
        Assert.Equal(Mtus(1400), await Next(sizes));

        Paths(1400, 1500);

        Assert.Equal(Mtus(1500, (2, 1400)), await Next(sizes));
    }

    [Fact]
    public async Task An_uplink_that_shrinks_is_known_for_all_paths_after_two_of_them()
    {
        PathMtus sizes = Sizes(before: null, [.. Enumerable.Repeat(1500, 20)]);
        await Next(sizes, turns: 20);

        Paths([.. Enumerable.Repeat(1400, 20)]);

        Assert.Equal(Mtus(1400), await Next(sizes, turns: 2));
    }

    [Fact]
    public async Task New_hosts_are_measured_first_and_two_narrow_ones_are_no_narrow_uplink()
    {
        PathMtus sizes = Sizes(before: null, 1500, 1500, 1500, 1500);
        await Next(sizes, turns: 5);

        Paths(1500, 1500, 1500, 1500, 1400, 1380);

        Assert.Equal(Mtus(1500, (6, 1400)), await Next(sizes, turns: 2));
        Assert.Equal(Mtus(1500, (6, 1400), (7, 1380)), await Next(sizes));
    }

    [Fact]
    public async Task After_a_restart_each_path_keeps_its_MTU_until_it_is_measured()
    {
        PathMtus sizes = Sizes(Mtus(1500, (3, 1400)), 1500, 1500);

        Assert.Equal(Mtus(1500, (3, 1400)), await Next(sizes));
        Assert.Equal(Mtus(1500), await Next(sizes));
    }

    [Fact]
    public async Task A_host_that_answers_nothing_is_no_narrow_path() => Assert.Equal(Mtus(1500), await Next(Sizes(Mtus(1400), 0, 1500), turns: 2));

    [Fact]
    public async Task A_host_that_comes_back_while_it_is_tried_is_no_narrow_path()
    {
        int asked = 0;
        PathMtus sizes = new((_, bytes, _) => Task.FromResult(++asked > 3 && bytes <= 1500), before: null);

        Assert.Equal(1500, await sizes.MeasureAsync(_peers[0].Address, 1500, 1500, default));
    }

    [Fact]
    public async Task A_host_that_falls_silent_or_dies_keeps_what_its_path_carried_until_it_leaves()
    {
        PathMtus sizes = Sizes(before: null, 1400, 1500);
        await Next(sizes, turns: 2);

        Paths(0, 1500);
        Assert.Equal(Mtus(1500, (2, 1400)), await Next(sizes, turns: 2));
        _peers[0] = _peers[0] with { IsReachable = false };
        Assert.Equal(Mtus(1500, (2, 1400)), await Next(sizes, turns: 2));
        _peers = _peers[1..];
        Assert.Equal(Mtus(1500), await Next(sizes));
    }

    [Fact]
    public async Task No_packet_is_tried_that_cannot_be_sent()
    {
        PathMtus sizes = Sizes(before: null, ushort.MaxValue, ushort.MaxValue);

        await sizes.TryNextAsync(_peers, ushort.MaxValue, default);

        Assert.Equal([UnfragmentedPing.BytesMax], _tried);
        Assert.Equal(Mtus(ushort.MaxValue), sizes.Known.Within(ushort.MaxValue));
    }

    [Theory]
    [InlineData(1500, 0.3)]
    [InlineData(1500, 0.6)]
    [InlineData(1500, 0.9)]
    [InlineData(1400, 0.1)]
    [InlineData(1281, 0.3)]
    public async Task Loss_is_never_taken_for_a_narrow_path_and_does_not_hide_one(int width, double loss)
    {
        Random random = new(1);
        PathMtus sizes = new((_, bytes, _) => Task.FromResult(random.NextDouble() >= loss && bytes <= width), before: null);

        Assert.Equal([width], await Verdicts(sizes));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(9)]
    [InlineData(25)]
    public async Task A_path_that_passes_every_nth_packet_is_not_narrow(int nth)
    {
        int sent = 0;
        PathMtus sizes = new((_, _, _) => Task.FromResult(++sent % nth == 0), before: null);

        Assert.Equal([1500], await Verdicts(sizes));
    }

    /// <summary>A token bucket of bytes lets small packets through long before it has room for a large one.</summary>
    [Theory]
    [InlineData(50)]
    [InlineData(150)]
    [InlineData(400)]
    public async Task A_limit_on_bytes_is_not_a_narrow_path(int bytesPerPacket)
    {
        int tokens = 0;
        PathMtus sizes = new(
            (_, bytes, _) =>
            {
                tokens += bytesPerPacket;
                bool passes = tokens >= bytes;
                tokens -= passes ? bytes : 0;
                return Task.FromResult(passes);
            },
            before: null);

        Assert.DoesNotContain(await Verdicts(sizes), found => found < 1500);
    }

    private async Task<SortedSet<int>> Verdicts(PathMtus sizes)
    {
        SortedSet<int> verdicts = [];
        for (int turn = 0; turn < 2000; turn++)
        {
            if (await sizes.MeasureAsync(_peers[0].Address, 1500, 1500, default) is { } found)
            {
                verdicts.Add(found);
            }
        }

        return verdicts;
    }

    private PathMtus Sizes(MeasuredMtus? before, params int[] widths)
    {
        Paths(widths);
        return new((address, bytes, _) =>
        {
            _tried.Add(bytes);
            return Task.FromResult(bytes <= _paths[address]);
        }, before);
    }

    /// <summary>The peers are numbered from 2.</summary>
    private void Paths(params int[] widths)
    {
        _peers = [.. widths.Select((_, index) => Peer((byte)(index + 2)))];
        foreach ((MtuTarget peer, int width) in _peers.Zip(widths))
        {
            _paths[peer.Address] = width;
        }
    }

    private async Task<MeasuredMtus> Next(PathMtus sizes, int turns = 1)
    {
        for (int turn = 0; turn < turns; turn++)
        {
            await sizes.TryNextAsync(_peers, 1500, default);
        }

        return sizes.Known.Within(1500);
    }

    private static MeasuredMtus Mtus(int widest, params (byte Peer, int Mtu)[] narrow) =>
        MeasuredMtus.Of(widest, narrow.ToDictionary(path => new NodeId(path.Peer), path => path.Mtu));

    private static MtuTarget Peer(byte number) => new(new NodeId(number), new IPAddress([192, 0, 2, number]), IsReachable: true);
}
