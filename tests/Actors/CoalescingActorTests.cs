using MeshNet.Actors.Membership;

namespace MeshNet.Actors.Tests;

public sealed class CoalescingActorTests : ActorTestKit
{
    private readonly List<string> _seen = [];

    [Fact]
    public void Of_the_views_that_wait_together_only_the_newest_is_handled_and_none_is_lost_to_the_end_of_membership()
    {
        IActorRef membership = Sys.ActorOf(PropsFactory.Create(() => new Silent()));
        IActorRef watch = Sys.ActorOf(PropsFactory.Create(() => new MemberWatch(membership, view => _seen.Add(view?.Quarantine ?? "end"))));
        RunUntilIdle();

        Do(() => Send(watch, "1", "2", "3"));
        Assert.Equal(["3"], _seen);

        Do(() =>
        {
            Send(watch, "4", "5");
            Sys.Stop(membership);
        });
        Assert.Equal(["3", "5", "end"], _seen);
    }

    private static void Send(IActorRef to, params string[] marks) =>
        Array.ForEach(marks, mark => to.Tell(new MembershipView(new NodeId(1), ImmutableSortedDictionary<NodeId, Member>.Empty) { Quarantine = mark }));

    private sealed class Silent : ReceiveActor
    {
        public Silent() => Receive<GetMembershipView>(_ => { });
    }
}
