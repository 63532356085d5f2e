using System.Text;
using Akka.Actor;
using Akka.Event;
using MeshNet.Actors;
using MeshNet.Actors.Events;
using MeshNet.Hosting.Service;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Daemon;

/// <summary>What systemd hears from the daemon, on a socket of the test's own.</summary>
public sealed class ServiceManagerTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly Socket _heard = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
    private readonly ActorSystem _system = ActorSystem.Create("service-manager");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Being_ready_is_told_to_the_socket_that_the_manager_named(bool isAbstract)
    {
        Listen(isAbstract).NotifyReady();
        Assert.Equal("READY=1", Heard());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("vsock:2:1234")]
    [InlineData("/there/is/no/such/socket")]
    public void A_daemon_without_a_manager_that_listens_goes_on(string? socket) => new ServiceManager(_ => socket, NoLogger.Instance).NotifyReady();

    [Fact]
    public async Task The_daemon_lives_when_all_of_its_parts_answer_and_the_plugin_does()
    {
        IActorRef plugin = _system.ActorOf(PropsFactory.Create(() => new QuietActor()));
        ServiceManager manager = Listen(isAbstract: false);
        IActorRef watchdog = _system.ActorOf(PropsFactory.Create(() => new WatchdogActor(manager, plugin)));

        await Look(watchdog, plugin, isAnswered: false);
        Assert.Equal(0, _heard.Available);

        await Look(watchdog, plugin, isAnswered: true);
        Assert.Equal("WATCHDOG=1", Heard());

        await plugin.GracefulStop(TimeSpan.FromSeconds(10));
        await Look(watchdog, plugin, isAnswered: true);
        Assert.Equal(0, _heard.Available);
    }

    public void Dispose()
    {
        _system.Dispose();
        _heard.Dispose();
        _directory.Dispose();
    }

    private ServiceManager Listen(bool isAbstract)
    {
        string path = Path.Combine(_directory.Path, "notify");
        _heard.Bind(new UnixDomainSocketEndPoint(isAbstract ? $"\0{path}" : path));
        _heard.ReceiveTimeout = 10_000;
        return new(name => name == "NOTIFY_SOCKET" ? (isAbstract ? $"@{path}" : path) : null, NoLogger.Instance);
    }

    private string Heard()
    {
        byte[] state = new byte[64];
        return Encoding.ASCII.GetString(state, 0, _heard.Receive(state));
    }

    /// <summary>Every actor answers the question who it is.</summary>
    private sealed class QuietActor : ReceiveActor;

    /// <summary>One look, and all that follows from it: each answer comes after everything that was sent before.</summary>
    private async Task Look(IActorRef watchdog, IActorRef plugin, bool isAnswered)
    {
        _ = await watchdog.Ask<ActorIdentity>(new Identify(null));
        _system.EventStream.Publish(new HostSnapshot([], null) { IsAnswered = isAnswered });
        foreach (IActorRef actor in (IActorRef[])[watchdog, plugin, watchdog])
        {
            _ = await actor.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(10));
        }
    }
}
