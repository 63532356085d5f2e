using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace MeshNet.Node.Tests.AdminCluster;

public sealed class HeartbeatTests
{
    [Fact]
    public void Of_Akka_s_control_frames_only_the_heartbeat_is_a_datagram()
    {
        using ActorSystem system = ActorSystem.Create("codec");
        Type type = typeof(AssociationHandle).Assembly.GetType("Akka.Remote.Transport.AkkaPduProtobuffCodec", throwOnError: true)!;
        object codec = Activator.CreateInstance(type, system)!;

        Assert.False(Frame("ConstructHeartbeat").NeedsStream);
        Assert.All(Enum.GetValues<DisassociateInfo>(), reason => Assert.True(Frame("ConstructDisassociate", reason).NeedsStream));

        ClusterFrame Frame(string method, params object[] arguments) =>
            new(1, ClusterFrameKind.Data, ((ByteString)type.GetMethod(method)!.Invoke(codec, arguments)!).Memory);
    }
}
