namespace MeshNet.Actors.Membership;

/// <summary>Passes the newest membership view to a callback, now and after changes, and null once the membership actor has stopped.</summary>
public sealed class MemberWatch : CoalescingActor
{
    public MemberWatch(IActorRef membership, Action<MembershipView?> changed)
    {
        ReceiveNewest<MembershipView>(changed);

        // Queued behind the last view, which says whether this host has left.
        ReceiveNewest<Terminated>(_ =>
        {
            changed(null);
            Context.Stop(Self);
        });
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        Context.Watch(membership);
        membership.Tell(new GetMembershipView());
    }
}
