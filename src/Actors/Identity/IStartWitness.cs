using MeshNet.Actors.Gossip;

namespace MeshNet.Actors.Identity;

/// <summary>Keeps the last start's number outside the database (R9), so that one restored from an older copy is found out.</summary>
public interface IStartWitness : IBlockingAdapter
{
    /// <summary>The last number written, or 0.</summary>
    uint Read();

    /// <summary>Synced when it returns.</summary>
    /// <exception cref="StoreException">It could not be written.</exception>
    void Write(uint epoch);
}
