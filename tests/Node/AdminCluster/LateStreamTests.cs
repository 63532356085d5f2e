using Akka.Actor;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.AdminCluster;

/// <summary>
/// Akka gives up an opening after 3 s and begins another. When the stream between two hosts is there at last, all of them arrive at once, and Akka
/// could read one that was over instead of the one that was open: about every second time, so this is tried with some pairs of hosts.
/// </summary>
public sealed class LateStreamTests
{
    private static readonly NodeId First = new(1);
    private static readonly NodeId Second = new(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    [Fact]
    public Task Two_hosts_answer_each_other_as_soon_as_there_is_a_stream() =>
        Task.WhenAll(Enumerable.Range(0, 8).Select(_ => TryAsync()));

    private static async Task TryAsync()
    {
        using TemporaryDirectory directory = new();
        using ActorSystem rim = ActorSystem.Create("rim");
        AdminWires wires = new(rim);
        await using AdminHost first = await AdminHost.StartAsync(rim, wires, First, directory.Path);
        await using AdminHost second = await AdminHost.StartAsync(rim, wires, Second, directory.Path);
        await first.ShowsAsync("2 of 2 hosts together");

        Task opened = wires.Hold(openings: 3);
        await second.Admin.RestartAsync(Timeout, default);
        await opened.WaitAsync(Timeout);
        wires.Release();

        Assert.Equal(200, (await first.Admin.AskAsync(Second, HostQuestion.Get("/meshnet/status"), Timeout, default)).Status);
        Assert.Equal(200, (await second.Admin.AskAsync(First, HostQuestion.Get("/meshnet/status"), Timeout, default)).Status);
    }
}
