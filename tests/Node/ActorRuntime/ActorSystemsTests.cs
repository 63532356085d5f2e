using System.Collections.Concurrent;
using System.Reflection;
using System.Text;
using Akka.Actor;
using Akka.Event;
using MeshNet.Actors;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Hosting.Logging;

namespace MeshNet.Node.Tests.ActorRuntime;

public sealed class ActorSystemsTests : IAsyncLifetime
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly DaemonLog _log = new(LogLevel.InfoLevel, new LogLayout(LogFormat.Text, IsJournal: false), TextWriter.Null);
    private readonly ActorSystem _system;

    public ActorSystemsTests() => _system = ActorSystems.Create("test", _log);

    public static TheoryData<Type> Actors =>
        [.. typeof(MeshNodeActor).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(ActorBase)) && !type.IsAbstract)];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _system.Terminate();
        _log.Dispose();
    }

    [Fact]
    public void Timers_are_as_exact_as_the_settings_reckon_with() =>
        Assert.Equal(ActorSystems.TimerTick, _system.Settings.Config.GetTimeSpan("akka.scheduler.tick-duration"));

    [Fact]
    public void No_object_becomes_bytes_or_comes_from_them_by_the_name_of_its_type()
    {
        Akka.Serialization.Serializer serializer = _system.Serialization.FindSerializerForType(typeof(object));

        Assert.Contains("System.Text.StringBuilder", Assert.Throws<NotSupportedException>(() => serializer.ToBinary(new StringBuilder())).Message);
        Assert.Contains("deserialization by type name", Assert.Throws<NotSupportedException>(() => serializer.FromBinary<StringBuilder>([])).Message);
    }

    [Fact]
    public async Task An_actor_that_waits_runs_on_a_thread_that_is_not_the_pool_s()
    {
        using ManualResetEventSlim open = new(initialState: true);
        Assert.False(await _system.ActorOf(PropsFactory.Create(() => new Waiting(open))).Ask<bool>("wait", Timeout));
        Assert.True(await _system.ActorOf(PropsFactory.Create(() => new Doing(context => context.Sender.Tell(Thread.CurrentThread.IsThreadPoolThread))))
            .Ask<bool>("answer", Timeout));
    }

    [Fact]
    public async Task As_many_actors_wait_at_once_as_there_are_threads_and_the_others_have_their_turn_later()
    {
        // The first time starts the threads, and the others wake them.
        for (int time = 0; time < 20; time++)
        {
            await BlockAllThreadsAsync();
        }
    }

    private async Task BlockAllThreadsAsync()
    {
        const int Threads = 8;
        using CountdownEvent waiting = new(Threads);
        using ManualResetEventSlim release = new();
        ConcurrentDictionary<int, string?> threads = new();
        Task<bool>[] answers =
        [
            .. Enumerable.Range(0, 5 * Threads).Select(_ => _system.ActorOf(PropsFactory.Create(() => new Held(() =>
            {
                threads[Environment.CurrentManagedThreadId] = Thread.CurrentThread.Name;
                if (!release.IsSet)
                {
                    waiting.Signal();
                    release.Wait(Timeout);
                }
            }))).Ask<bool>("wait", Timeout)),
        ];
        Assert.True(waiting.Wait(Timeout));
        Assert.DoesNotContain(answers, answer => answer.IsCompleted);
        release.Set();
        Assert.All(await Task.WhenAll(answers), Assert.True);
        Assert.Equal(Threads, threads.Count);
        Assert.All(threads.Values, name => Assert.Equal(Dispatchers.Blocking, name));
    }

    [Fact]
    public async Task The_state_actor_runs_while_all_threads_for_blocking_actors_wait()
    {
        using ManualResetEventSlim release = new();
        Task<bool>[] blocked = [.. Enumerable.Range(0, 20).Select(_ => _system.ActorOf(PropsFactory.Create(() => new Waiting(release))).Ask<bool>("wait", Timeout))];
        string dispatcher = PropsFactory.Create<GossipActor>(() => throw new InvalidOperationException("only its dispatcher is wanted")).Dispatcher;
        IActorRef state = _system.ActorOf(PropsFactory.Create(() => new Doing(context => context.Sender.Tell(true))).WithDispatcher(dispatcher));

        Assert.True(await state.Ask<bool>("answer", Timeout / 3));
        Assert.DoesNotContain(blocked, answer => answer.IsCompleted);
        release.Set();
        await Task.WhenAll(blocked);
    }

    [Theory]
    [MemberData(nameof(Actors))]
    public void An_actor_that_keeps_a_blocking_edge_runs_where_it_may_wait(Type actor)
    {
        ArgumentNullException.ThrowIfNull(actor);
        Assert.True(
            actor.IsAssignableTo(typeof(IBlocks)) == Keeps(actor, []),
            $"{actor.Name} is to be {nameof(IBlocks)} if and only if it keeps an {nameof(IBlockingAdapter)}");
    }

    /// <summary>Whether a field of the type, or of a type of ours that it keeps, is a blocking edge.</summary>
    private static bool Keeps(Type type, HashSet<Type> seen) =>
        seen.Add(type) && (type.IsAssignableTo(typeof(IBlockingAdapter)) || Fields(type)
            .Where(field => field.Assembly == typeof(IBlockingAdapter).Assembly)
            .Any(field => Keeps(field, seen)));

    private static IEnumerable<Type> Fields(Type type) =>
        type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).Select(field => field.FieldType);

    private sealed class Doing(Action<IActorContext> action) : UntypedActor
    {
        protected override void OnReceive(object message) => action(Context);
    }

    private sealed class Held(Action wait) : UntypedActor, IBlocks
    {
        protected override void OnReceive(object message)
        {
            wait();
            Sender.Tell(true);
        }
    }

    private sealed class Waiting(ManualResetEventSlim until) : UntypedActor, IBlocks
    {
        protected override void OnReceive(object message)
        {
            until.Wait(Timeout);
            Sender.Tell(Thread.CurrentThread.IsThreadPoolThread);
        }
    }
}
