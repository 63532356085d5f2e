namespace MeshNet.Actors.Membership;

/// <summary>Passes the current and every later membership view to a callback, and null once the membership actor has stopped.</summary>
public sealed class MemberWatch : ReceiveActor
{
    public MemberWatch(IActorRef membership, Action<MembershipView?> changed)
    {
        Receive<MembershipView>(changed);
        Receive<Terminated>(_ =>
        {
            changed(null);
            Context.Stop(Self);
        });
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        Context.Watch(membership);
        membership.Tell(new GetMembershipView());
    }
}
