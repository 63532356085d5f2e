using System.Collections.Concurrent;
using System.Text;
using Akka.Actor;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.AdminCluster;

/// <summary>When a peer restarts, Akka can lose track of a link that is open: it neither reads nor closes it.</summary>
public sealed class UnreadLinkTests
{
    private static readonly NodeId First = new(1);
    private static readonly NodeId Second = new(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_host_joins_and_is_answered_though_its_links_are_not_read()
    {
        using TemporaryDirectory directory = new();
        using ActorSystem rim = ActorSystem.Create("rim");
        ConcurrentDictionary<ulong, bool> links = [];
        ulong? firstJoin = null;
        AdminWires wires = new(rim)
        {
            Tap = (_, frame) => links[frame.Link] = true,
            IsUnread = frame => IsJoin(frame) && (firstJoin ??= frame.Link) == frame.Link,
        };

        await using AdminHost first = await AdminHost.StartAsync(rim, wires, First, directory.Path);
        await using AdminHost second = await AdminHost.StartAsync(rim, wires, Second, directory.Path);
        await Task.WhenAll(first.ShowsAsync("2 of 2 hosts together"), second.ShowsAsync("2 of 2 hosts together"));
        Assert.NotNull(firstJoin);

        HashSet<ulong> unread = [.. links.Keys];
        wires.IsUnread = frame => frame.Kind == ClusterFrameKind.Data && unread.Contains(frame.Link);
        Assert.Equal(200, (await first.Admin.AskAsync(Second, HostQuestion.Get("/meshnet/status"), Timeout, default)).Status);
    }

    /// <summary>The cluster's gossip opens new links after each reset, and a lookup that directly follows the next reset is lost.</summary>
    [Fact]
    public async Task Resetting_the_links_does_not_lose_every_later_lookup()
    {
        using TemporaryDirectory directory = new();
        using ActorSystem rim = ActorSystem.Create("rim");
        AdminWires wires = new(rim);
        await using AdminHost first = await AdminHost.StartAsync(rim, wires, First, directory.Path);
        await using AdminHost second = await AdminHost.StartAsync(rim, wires, Second, directory.Path);
        await Task.WhenAll(first.ShowsAsync("2 of 2 hosts together"), second.ShowsAsync("2 of 2 hosts together"));

        // A host that never joins keeps the cluster from slowing its gossip down.
        NodeId absent = new(3);
        wires.Join(absent);
        wires.Move(absent, AdminPosition.None with { Start = 1 });
        int lookups = 0;
        wires.IsUnread = frame => frame.Bytes.Span.IndexOf("/temp/"u8) >= 0 && ++lookups <= 4;

        Assert.Equal(200, (await first.Admin.AskAsync(Second, HostQuestion.Get("/meshnet/status"), Timeout, default)).Status);
        Assert.True(lookups > 4);
    }

    private static bool IsJoin(ClusterFrame frame) => Encoding.Latin1.GetString(frame.Bytes.Span).Contains("InternalClusterAction+Join", StringComparison.Ordinal);
}
