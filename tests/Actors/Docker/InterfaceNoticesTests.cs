using MeshNet.Actors.GatewayBridge;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Docker;

public sealed class InterfaceNoticesTests : EngineTestKit
{
    private readonly Sockets _sockets = new();

    [Fact]
    public void A_settled_container_is_read_rarely_and_a_late_server_is_still_reported()
    {
        string id = Mesh.EngineId('c');
        LocalContainer web = new(id, "web", [], [Mesh.Network(Mesh.Net(7), "demo").Record])
        {
            ProcessId = 41,
            Details = Mesh.Details('c', "web", 41) with { Ports = [new("80/tcp", "", "8080")] },
        };
        IActorRef notices = Sys.ActorOf(PropsFactory.Create(() => new InterfaceNoticesActor(_sockets)));
        Do(() => notices.Tell(new LocalContainers([web])));
        Advance(TimeSpan.FromHours(1));
        Assert.InRange(_sockets.Readings, 12, 20);

        _sockets.Server = "10.50.0.9:80";
        Advance(TimeSpan.FromMinutes(5));
        Assert.Equal(GatewayProblems.PortMissesServer, Assert.Single(Reported()).Type);

        _sockets.Server = "0.0.0.0:80";
        Advance(TimeSpan.FromSeconds(10));
        Assert.Empty(Reported());
    }

    private sealed class Sockets : IInterfaceReader
    {
        public string Server { get; set; } = "0.0.0.0:80";

        public int Readings { get; private set; }

        public ImmutableArray<IPEndPoint> Listeners(int processId, string protocol)
        {
            Readings++;
            return [IPEndPoint.Parse(Server)];
        }

        public bool LacksIpv6Forwarding() => false;

        public bool LacksIpv6Route(int processId) => false;
    }
}
