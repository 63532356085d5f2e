using System.Threading.Channels;
using Akka.Actor;
using MeshNet.Actors;
using MeshNet.Actors.Plugin;
using MeshNet.Docker.Plugin;

namespace MeshNet.Node.Tests.Plugin;

/// <summary>What becomes of an answer that comes when nobody waits for it any more.</summary>
public sealed class PluginCallsTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly RequestPool Question = new("10.9.0.0/24", "", ImmutableSortedDictionary<string, string>.Empty, V6: false);
    private static readonly PoolGranted Granted = new("pool", new Block(0x0a090000, 24), Gateway: 0x0a090001);

    private readonly ActorSystem _system = ActorSystem.Create("plugin");
    private readonly Channel<(object Message, IActorRef Sender)> _heard = Channel.CreateUnbounded<(object, IActorRef)>();
    private readonly IActorRef _plugin;

    public PluginCallsTests() => _plugin = _system.ActorOf(PropsFactory.Create(() => new Listener(_heard.Writer)));

    public void Dispose() => _system.Dispose();

    [Fact]
    public async Task A_pool_that_is_granted_after_dockerd_hung_up_goes_back_at_once()
    {
        using CancellationTokenSource connection = new();
        Task<PoolGranted> call = new PluginCalls(_plugin, Timeout).AskAsync<PoolGranted>(Question, connection.Token);
        (_, IActorRef asker) = await Next();
        await connection.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);

        asker.Tell(Granted);

        Assert.Equal(new ReleasePool("pool"), (await Next()).Message);
    }

    [Fact]
    public async Task A_pool_that_is_granted_after_the_timeout_goes_back_at_once()
    {
        Task<PoolGranted> call = new PluginCalls(_plugin, TimeSpan.Zero).AskAsync<PoolGranted>(Question, CancellationToken.None);
        PluginException refusal = await Assert.ThrowsAsync<PluginException>(() => call);
        Assert.Contains("did not answer RequestPool", refusal.Message, StringComparison.Ordinal);

        (await Next()).Sender.Tell(Granted);

        Assert.Equal(new ReleasePool("pool"), (await Next()).Message);
    }

    [Fact]
    public async Task A_pool_that_arrives_is_kept()
    {
        PluginCalls calls = new(_plugin, Timeout);
        Task<PoolGranted> call = calls.AskAsync<PoolGranted>(Question, CancellationToken.None);
        (await Next()).Sender.Tell(Granted);
        Assert.Equal(Granted, await call);

        Task<Acknowledged> next = calls.AskAsync<Acknowledged>(new DeleteEndpoint(new(1)), CancellationToken.None);

        (object message, IActorRef asker) = await Next();
        Assert.IsType<DeleteEndpoint>(message);
        asker.Tell(Acknowledged.Instance);
        await next;
    }

    [Fact]
    public async Task A_call_waits_for_as_long_as_others_succeed()
    {
        PluginCalls calls = new(_plugin, TimeSpan.FromSeconds(3));
        Task<PoolGranted> queued = calls.AskAsync<PoolGranted>(Question, CancellationToken.None);
        await Next();
        Task<PoolGranted> other = calls.AskAsync<PoolGranted>(Question, CancellationToken.None);
        (await Next()).Sender.Tell(Granted);
        await other;

        PluginException refusal = await Assert.ThrowsAsync<PluginException>(() => queued);
        Assert.Contains("within 6 s", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_join_waits_although_no_other_call_succeeds()
    {
        PluginCalls calls = new(_plugin, TimeSpan.FromMilliseconds(100));
        JoinSandbox join = new("demo", new(1), "1", "/run/netns/a", []);

        Task<SandboxJoined> call = calls.AskAsync<SandboxJoined>(join, CancellationToken.None);

        PluginException refusal = await Assert.ThrowsAsync<PluginException>(() => call);
        Assert.Contains("within 0.6 s", refusal.Message, StringComparison.Ordinal);
    }

    private async Task<(object Message, IActorRef Sender)> Next() => await _heard.Reader.ReadAsync().AsTask().WaitAsync(Timeout);

    private sealed class Listener : ReceiveActor
    {
        public Listener(ChannelWriter<(object Message, IActorRef Sender)> heard) => ReceiveAny(message => heard.TryWrite((message, Sender)));
    }
}
