using MeshNet.Actors.Gossip;

namespace MeshNet.Actors.Identity;

/// <summary>Stores the last start epoch outside the database, to detect a database restored from an older copy (R9).</summary>
public interface IStartWitness : IBlockingAdapter
{
    /// <summary>The last number written, or 0.</summary>
    uint Read();

    /// <summary>Durable (fsync) on return.</summary>
    /// <exception cref="StoreException">It could not be written.</exception>
    void Write(uint epoch);
}
