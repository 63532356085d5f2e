using Akka.Actor;
using Akka.Event;
using MeshNet.Actors;
using MeshNet.Daemon.AdminCluster;
using MeshNet.Daemon.Api;
using MeshNet.Node.Tests.Api;

namespace MeshNet.Node.Tests.AdminCluster;

/// <summary>A host with its management API and its admin system.</summary>
internal sealed class AdminHost(FakeControl control, ManagementServer server, AdminSystem admin) : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    public FakeControl Control => control;

    public AdminSystem Admin => admin;

    public static async Task<AdminHost> StartAsync(ActorSystem rim, AdminWires wires, NodeId self, string directory)
    {
        string socketPath = Path.Combine(directory, $"{self.ToString()[^4..]}.sock");
        FakeControl control = new() { Journal = new(Path.Combine(directory, Path.GetRandomFileName()), self.ToString(), TimeProvider.System, NoLogger.Instance) };
        ManagementServer server = await ManagementServer.StartAsync(socketPath, null, control, (_, _, _) => { });
        wires.Join(self);
        IActorRef transport = rim.ActorOf(PropsFactory.Create(() => new WireActor(self, wires)));
        IActorRef membership = rim.ActorOf(PropsFactory.Create(() => new SightActor(self, wires)));
        return new(control, server, AdminSystem.Start(rim, self, transport, membership, socketPath, control.Events));
    }

    /// <summary>Waits until <c>meshnet status</c> says so.</summary>
    public async Task ShowsAsync(string state)
    {
        using CancellationTokenSource limit = new(Timeout);
        string? shown = null;
        while (shown != state)
        {
            Assert.False(limit.IsCancellationRequested, $"after {Timeout} the admin system still says: {shown}");
            await Task.Delay(50);
            shown = (await admin.StatusAsync(Timeout, default)).ToString();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await admin.DisposeAsync();
        await server.DisposeAsync();
    }
}
