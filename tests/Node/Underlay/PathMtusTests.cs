using System.Collections.Concurrent;
using MeshNet.Node.Underlay;

namespace MeshNet.Node.Tests.Underlay;

/// <summary>What is known of the paths to the others, whose width the test says.</summary>
public sealed class PathMtusTests
{
    private readonly ConcurrentDictionary<IPAddress, int> _paths = new();
    private readonly ConcurrentBag<int> _tried = [];
    private readonly Member[] _peers = [Peer(2), Peer(3)];

    [Fact]
    public async Task After_a_restart_nothing_larger_is_told_until_every_path_has_been_tried()
    {
        PathMtus sizes = Sizes(before: 1400, 1500, 1380);
        Assert.Equal(1400, Smallest(sizes));
        Assert.Equal(1400, sizes.Smallest([], 1500));

        Assert.False(await Next(sizes, told: 1400));
        Assert.Equal(1400, Smallest(sizes));

        Assert.True(await Next(sizes, told: 1400));
        Assert.Equal(1380, Smallest(sizes));
        Assert.False(await Next(sizes, told: 1380));

        // One that comes later is not known to be narrow.
        Assert.Equal(1380, sizes.Smallest([.. _peers.Append(Peer(4)).Select(peer => peer.Address.Address)], 1500));
    }

    [Fact]
    public async Task What_has_widened_since_the_last_start_is_told_although_nothing_had_been_measured_yet()
    {
        PathMtus sizes = Sizes(before: 1400, 1500, 1500);

        Assert.False(await Next(sizes, told: 1400));
        Assert.True(await Next(sizes, told: 1400));

        Assert.Equal(1500, Smallest(sizes));
    }

    [Fact]
    public async Task A_host_that_answers_nothing_is_no_narrow_path()
    {
        PathMtus sizes = Sizes(before: 1400, 0, 1500);

        await Next(sizes, told: 1400);
        await Next(sizes, told: 1400);

        Assert.Equal(1500, Smallest(sizes));
    }

    [Fact]
    public async Task A_host_that_comes_back_while_it_is_tried_is_no_narrow_path()
    {
        int asked = 0;
        PathMtus sizes = new((_, bytes, _) => Task.FromResult(++asked > 3 && bytes <= 1500), before: null);

        Assert.Equal(1500, await sizes.MeasureAsync(_peers[0].Address.Address, 1500, 1500, default));
    }

    [Fact]
    public async Task A_host_that_falls_silent_keeps_what_its_path_carried()
    {
        PathMtus sizes = Sizes(before: null, 1400, 1500);
        await Next(sizes, told: 1500);
        _paths[_peers[0].Address.Address] = 0;
        await Next(sizes, told: 1400);
        await Next(sizes, told: 1400);

        Assert.Equal(1400, Smallest(sizes));
    }

    [Fact]
    public async Task No_packet_is_tried_that_cannot_be_sent()
    {
        PathMtus sizes = Sizes(before: null, ushort.MaxValue, ushort.MaxValue);

        await sizes.TryNextAsync(_peers, ushort.MaxValue, ushort.MaxValue, default);

        Assert.Equal([UnfragmentedPing.BytesMax], _tried);
        Assert.Equal(ushort.MaxValue, sizes.Smallest(_peers.Select(peer => peer.Address.Address), ushort.MaxValue));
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
            if (await sizes.MeasureAsync(_peers[0].Address.Address, 1500, 1500, default) is { } found)
            {
                verdicts.Add(found);
            }
        }

        return verdicts;
    }

    private PathMtus Sizes(int? before, params int[] widths)
    {
        for (int index = 0; index < widths.Length; index++)
        {
            _paths[_peers[index].Address.Address] = widths[index];
        }

        return new((address, bytes, _) =>
        {
            _tried.Add(bytes);
            return Task.FromResult(bytes <= _paths[address]);
        }, before);
    }

    private int Smallest(PathMtus sizes) => sizes.Smallest(_peers.Select(peer => peer.Address.Address), 1500);

    private Task<bool> Next(PathMtus sizes, int told) => sizes.TryNextAsync(_peers, 1500, told, default);

    private static Member Peer(byte number)
    {
        IPEndPoint address = new(new IPAddress([192, 0, 2, number]), 7946);
        return new(new NodeId(number), $"n{number}", address, new Incarnation(1, 0), 1, MemberStatus.Alive);
    }
}
