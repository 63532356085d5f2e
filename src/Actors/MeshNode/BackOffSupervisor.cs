namespace MeshNet.Actors.MeshNode;

/// <summary>Supervises one actor in place of Akka's guardian, which restarts at once and for ever: restarts it with back-off.</summary>
internal sealed class BackOffSupervisor : ReceiveActor
{
    private BackOffSupervisor(Props child) => ReceiveAny(Context.ActorOf(child, "supervised").Forward);

    public static Props Create<TActor>(Func<TActor> make)
        where TActor : ActorBase
    {
        Props child = PropsFactory.Create(make);
        return PropsFactory.Create(() => new BackOffSupervisor(child));
    }

    protected override SupervisorStrategy SupervisorStrategy() => new RestartWithBackOff();
}
