using System.Diagnostics;
using MeshNet.Actors.Gossip;
using MeshNet.Hosting.Service;
using MeshNet.Protocol;

namespace MeshNet.Hosting.Storage;

/// <summary>A store whose writes are measured.</summary>
public sealed class MeasuredStore(IDurableStore store) : IDurableStore
{
    public IEnumerable<KeyValuePair<byte[], byte[]>> Read(string bucket) => store.Read(bucket);

    public void Commit(IReadOnlyCollection<StoreWrite> writes) => Measure("synced", () => store.Commit(writes));

    public void Write(IReadOnlyCollection<StoreWrite> writes) => Measure("written", () => store.Write(writes));

    public string? CheckSpace() => store.CheckSpace();

    public void Scrub() => store.Scrub();

    private static void Measure(string done, Action write)
    {
        long since = Stopwatch.GetTimestamp();
        string result = "refused";
        try
        {
            write();
            result = done;
        }
        finally
        {
            Latencies.Committed(result, since);
        }
    }
}
