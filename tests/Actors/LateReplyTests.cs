namespace MeshNet.Actors.Tests;

/// <summary>An errand goes on after a timeout, and the reply that it gave up on may still come.</summary>
public sealed class LateReplyTests : ActorTestKit
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_late_reply_is_not_taken_for_that_to_the_next_request(bool isRefusal)
    {
        List<IActorRef> askers = [];
        TestProbe peer = CreateTestProbe("peer");
        peer.SetAutoPilot((sender, _) => askers.Add(sender));
        Do(() => Sys.ActorOf(PropsFactory.Create(() => new TwoRequests(peer.Ref, TestActor))));
        Advance(Timeout + TimeSpan.FromSeconds(1));

        Do(() => askers[0].Tell(isRefusal ? new Refused("first", RefusalCode.StepFailed) : "first", peer.Ref));
        Do(() => askers[1].Tell("second", peer.Ref));

        Assert.Equal("second", ExpectMsg<string>());
    }

    private sealed class TwoRequests(IActorRef peer, IActorRef caller) : RequestActor(Timeout)
    {
        protected override void Begin() => Ask<string>(peer, 1, Fail, _ => Ask<string>(peer, 2, Fail));

        protected override void Fail(string reason)
        {
            caller.Tell(reason);
            Finish();
        }
    }
}
