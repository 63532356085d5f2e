namespace MeshNet.Actors;

/// <summary>The dispatchers that the actor system must define in addition to Akka's default one.</summary>
public static class Dispatchers
{
    /// <summary>For actors that block on the disk, netlink or a command, so that the default dispatcher stays responsive.</summary>
    public const string Blocking = "meshnet.blocking-dispatcher";

    /// <summary>One thread for the replicated state, which blocks only on the store. All Docker calls and all gossip are serialized on it.</summary>
    public const string State = "meshnet.state-dispatcher";

    /// <summary>One thread for the transport and membership, so that a probe is answered without waking a second one.</summary>
    public const string Packets = "meshnet.packet-dispatcher";
}

/// <summary>An adapter whose calls block on the disk or the kernel. Only an <see cref="IBlocks"/> actor may hold one.</summary>
public interface IBlockingAdapter;

/// <summary>An actor whose handlers block on the disk or the kernel. It runs on <see cref="Dispatchers.Blocking"/>.</summary>
public interface IBlocks;

/// <summary>The actor of the replicated state. It runs on <see cref="Dispatchers.State"/>.</summary>
public interface IHoldsState : IBlocks;

/// <summary>An actor that every probe passes, and that never blocks. It runs on <see cref="Dispatchers.Packets"/>.</summary>
public interface IAnswersProbes;
