namespace MeshNet.Actors;

/// <summary>The dispatchers that a system which runs these actors must define, beside Akka's default one.</summary>
public static class Dispatchers
{
    /// <summary>Its threads may wait: for the disk, for netlink, for a command. Those of the default dispatcher are there to answer others.</summary>
    public const string Blocking = "meshnet.blocking-dispatcher";

    /// <summary>One thread for the replicated state, which waits only for the store. Every call of Docker's and all gossip wait for it in turn.</summary>
    public const string State = "meshnet.state-dispatcher";
}

/// <summary>A way to the disk or to Linux whose calls return when it is done. Only an actor that <see cref="IBlocks"/> may keep one.</summary>
public interface IBlockingAdapter;

/// <summary>An actor whose handlers wait for the disk or for Linux. It runs on <see cref="Dispatchers.Blocking"/>.</summary>
public interface IBlocks;

/// <summary>The actor of the replicated state. It runs on <see cref="Dispatchers.State"/>.</summary>
public interface IHoldsState : IBlocks;
