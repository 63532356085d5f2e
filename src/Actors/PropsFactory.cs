namespace MeshNet.Actors;

/// <summary>
/// Creates actors from a delegate. Akka's <c>Props.Create</c> compiles an expression on each call and evaluates its arguments only once, so a restarted actor would reuse
/// its predecessor's state, such as a random generator.
/// </summary>
public static class PropsFactory
{
    /// <summary>The actor's type selects its dispatcher: see <see cref="IBlocks"/>, <see cref="IHoldsState"/> and <see cref="IAnswersProbes"/>.</summary>
    public static Props Create<TActor>(Func<TActor> make)
        where TActor : ActorBase
    {
        Props props = Props.CreateBy(new Producer<TActor>(make));
        return typeof(TActor).IsAssignableTo(typeof(IHoldsState)) ? props.WithDispatcher(Dispatchers.State)
            : typeof(TActor).IsAssignableTo(typeof(IBlocks)) ? props.WithDispatcher(Dispatchers.Blocking)
            : typeof(TActor).IsAssignableTo(typeof(IAnswersProbes)) ? props.WithDispatcher(Dispatchers.Packets)
            : props;
    }

    private sealed class Producer<TActor>(Func<TActor> make) : IIndirectActorProducer
        where TActor : ActorBase
    {
        public Type ActorType => typeof(TActor);

        public ActorBase Produce() => make();

        public void Release(ActorBase actor)
        {
        }
    }
}
