using MeshNet.Protocol.Containers;

namespace MeshNet.Actors;

public static class ContainerSubscription
{
    /// <summary>Has an actor sent the current <see cref="LocalContainers"/>, and every change.</summary>
    public static void SubscribeToContainers(this IActorContext subscriber)
    {
        subscriber.System.EventStream.Subscribe<LocalContainers>(subscriber.Self);
        subscriber.System.EventStream.Publish(new LocalContainersWanted());
    }
}

/// <summary>On the event stream: an actor that has just started asks for the next publication.</summary>
public sealed record LocalContainersWanted;
