using Akka.TestKit.Xunit2;

namespace MeshNet.Actors.Tests;

public sealed class RequestActorTests : TestKit
{
    [Fact]
    public void A_defect_is_told_as_a_failure_and_nothing_is_begun_again()
    {
        Akka.TestKit.TestProbe peer = CreateTestProbe("peer");
        IActorRef requestActor = Sys.ActorOf(PropsFactory.Create(() => new Clumsy(peer.Ref, TestActor)));
        Watch(requestActor);
        peer.ExpectMsg("a question");

        requestActor.Tell(Acknowledged.Instance);

        Assert.Contains("the sky fell", ExpectMsg<string>(), StringComparison.Ordinal);
        ExpectMsg<Terminated>();
        peer.ExpectNoMsg(TimeSpan.Zero);
    }

    private sealed class Clumsy(IActorRef peer, IActorRef caller) : RequestActor(TimeSpan.FromSeconds(5))
    {
        protected override void Begin() =>
            Ask<Acknowledged>(peer, "a question", _ => throw new InvalidOperationException("the sky fell"));

        protected override void Fail(string reason)
        {
            caller.Tell(reason);
            Finish();
        }
    }
}
