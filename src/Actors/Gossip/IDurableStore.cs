using MeshNet.Protocol;

namespace MeshNet.Actors.Gossip;

/// <summary>The node's disk: rows of bytes in named buckets. What is promised is committed first, what Docker hears written (R6).</summary>
public interface IDurableStore : IBlockingAdapter
{
    /// <summary>Every row of a bucket in the order of its keys.</summary>
    IEnumerable<KeyValuePair<byte[], byte[]>> Read(string bucket);

    /// <summary>All of the rows or none; when it returns, they and all before them survive a power cut.</summary>
    /// <exception cref="StoreException">Nothing was written: the disk is full, read-only or broken; the message says which and where.</exception>
    void Commit(IReadOnlyCollection<StoreWrite> writes);

    /// <summary>Writes all rows or none. They survive the daemon at once, a power cut only after the next <see cref="Commit"/>.</summary>
    /// <exception cref="StoreException">As for <see cref="Commit"/>.</exception>
    void Write(IReadOnlyCollection<StoreWrite> writes);
}

/// <summary>The store could not keep what it was given. The message is a sentence for the person who typed the command.</summary>
public sealed class StoreException(string message, Exception? cause = null) : Exception(message, cause);
