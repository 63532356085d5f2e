using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using MeshNet.Actors;
using MeshNet.Actors.AdminCluster;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.AdminCluster;

/// <summary>
/// A member whose admin system is not ours: it speaks the transport, has every serializer that Akka.Remote brings, and wants more than answers.
/// Messages on one link keep their order, so an answer proves that what was sent before it has been dealt with.
/// </summary>
public sealed class HostileMemberTests : IAsyncLifetime
{
    private const string Settings =
        """
        akka {
          loggers = []
          stdout-loglevel = OFF
          actor.provider = remote
          actor.serializers.meshnet = "MeshNet.Actors.AdminCluster.HostSerializer, MeshNet.Actors"
          actor.serialization-bindings {
            "MeshNet.Messages.HostQuestion, MeshNet.Messages" = meshnet
            "MeshNet.Messages.HostAnswer, MeshNet.Messages" = meshnet
          }
          remote.enabled-transports = ["akka.remote.mesh"]
          remote.mesh.transport-class = "MeshNet.Actors.AdminCluster.MeshTransport, MeshNet.Actors"
          remote.mesh.applied-adapters = []
          remote.retry-gate-closed-for = 100 ms
        }
        """;

    private static readonly NodeId Victim = new(1);
    private static readonly NodeId Hostile = new(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly TemporaryDirectory _directory = new();
    private readonly ActorSystem _rim = ActorSystem.Create("rim");
    private ActorSystem _hostile = null!;
    private AdminHost _victim = null!;
    private IActorRef _host = null!;

    public async Task InitializeAsync()
    {
        AdminWires wires = new(_rim);
        _victim = await AdminHost.StartAsync(_rim, wires, Victim, _directory.Path);
        IActorRef transport = _rim.ActorOf(PropsFactory.Create(() => new WireActor(Hostile, wires)));
        ClusterLinks links = new(Hostile, transport);
        _rim.ActorOf(PropsFactory.Create(() => new LinksActor(transport, links)));
        Config config = ConfigurationFactory.ParseString(Settings);
        _hostile = ActorSystem.Create(AdminAddress.SystemName, ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config), new LinksSetup(links)));
        _host = await FindHostAsync();
    }

    public async Task DisposeAsync()
    {
        await _hostile.Terminate();
        await _victim.DisposeAsync();
        _rim.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_hostile_members_actors_are_not_made_on_another_host()
    {
        Deploy there = new(new RemoteScope(AdminAddress.Of(Victim)));
        _hostile.ActorOf(Props.Create<Intruder>().WithDeploy(there), "intruder").Tell("begin");

        await AssertAnswersAsync();

        Assert.False(Intruder.WasMade);
    }

    [Fact]
    public async Task A_hostile_member_ends_stops_and_restarts_no_actor()
    {
        _host.Tell(PoisonPill.Instance);
        _host.Tell(Kill.Instance);
        Select("user/host").Tell(PoisonPill.Instance);
        Select("user/*").Tell(PoisonPill.Instance);
        await AssertAnswersAsync();
        ((IInternalActorRef)_host).Stop();
        ((IInternalActorRef)_host).Suspend();
        await AssertAnswersAsync();
    }

    [Theory]
    [InlineData("user")]
    [InlineData("user/island")]
    [InlineData("user/event-subscriber")]
    [InlineData("system")]
    [InlineData("system/cluster")]
    [InlineData("user/host/../island")]
    public async Task A_hostile_member_finds_no_actor_but_those_it_may_ask(string path)
    {
        Task<ActorIdentity> search = Select(path).Ask<ActorIdentity>(new Identify(path), Timeout);

        await AssertAnswersAsync();

        Assert.False(search.IsCompleted);
    }

    [Fact]
    public async Task A_hostile_members_objects_are_not_made_by_the_names_of_their_types()
    {
        _host.Tell(new Parcel("anything"));

        await AssertAnswersAsync();

        Assert.False(Parcel.WasMade);
    }

    /// <summary>Akka's orders to stop or to watch an actor break the link, and a question that follows too soon is lost with it.</summary>
    private async Task AssertAnswersAsync()
    {
        for (int tries = 1; ; tries++)
        {
            try
            {
                Assert.Equal(200, (await _host.Ask<HostAnswer>(HostQuestion.Get("/meshnet/status"), TimeSpan.FromSeconds(3))).Status);
                return;
            }
            catch (AskTimeoutException) when (tries < 10)
            {
                // Asked again, of the same actor: had it ended, nobody would answer under this reference.
            }
        }
    }

    private ActorSelection Select(string path) => _hostile.ActorSelection($"{AdminAddress.Of(Victim)}/{path}");

    private async Task<IActorRef> FindHostAsync()
    {
        for (int tries = 0; ; tries++)
        {
            try
            {
                return await Select("user/host").ResolveOne(TimeSpan.FromSeconds(1));
            }
            catch (ActorNotFoundException) when (tries < 100)
            {
                await Task.Delay(100);
            }
        }
    }

    private sealed class Intruder : ReceiveActor
    {
        public Intruder() => WasMade = true;

        public static bool WasMade { get; private set; }
    }

    public sealed class Parcel
    {
        /// <summary>As serializers make one.</summary>
        public Parcel() => WasMade = true;

        public Parcel(string content) => Content = content;

        public static bool WasMade { get; private set; }

        public string Content { get; set; } = "";
    }
}
