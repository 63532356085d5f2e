using System.Text;
using MeshNet.Actors.Gossip;
using MeshNet.Node.Underlay;
using MeshNet.Protocol;

namespace MeshNet.Node.Lifecycle;

/// <summary>What the daemon itself remembers between starts, so that a restart needs no arguments.</summary>
public sealed class NodeRows(IDurableStore store)
{
    private const string Bucket = "node";

    private static readonly byte[] AdvertiseKey = "advertise"u8.ToArray();
    private static readonly byte[] UnderlayKey = "underlay"u8.ToArray();
    private static readonly byte[] JoinedKey = "underlay-joined"u8.ToArray();
    private static readonly byte[] SecondariesKey = "underlay-secondaries"u8.ToArray();
    private static readonly byte[] FoundsKey = "founds"u8.ToArray();
    private static readonly byte[] ErasableKey = "erasable"u8.ToArray();

    /// <summary>The address given to <c>--advertise</c>, or empty.</summary>
    public string Advertise => Read(AdvertiseKey) ?? "";

    /// <summary>Where this host was reached last; null for an earlier version's rows.</summary>
    public LastUnderlay? Underlay => Read(UnderlayKey) is { } text && LastUnderlay.Parse(text) is { } last
        ? last with { Joined = ReadAddresses(JoinedKey).FirstOrDefault(), Secondaries = [.. ReadAddresses(SecondariesKey)] }
        : null;

    /// <summary>This node founded its mesh.</summary>
    public bool Founds => Read(FoundsKey) is not null;

    /// <summary>An init or join was begun that did not end, or a leave has ended: nothing on the disk counts, unless the others count on the joiner.</summary>
    public bool IsErasable => Read(ErasableKey) is not null;

    /// <summary>Before an identity is made.</summary>
    public void Begin(string advertise, bool founds, LastUnderlay underlay) => store.Commit(
    [
        new StoreWrite(Bucket, UnderlayKey, Encoding.UTF8.GetBytes(underlay.ToString())),
        new StoreWrite(Bucket, AdvertiseKey, Encoding.UTF8.GetBytes(advertise)),
        new StoreWrite(Bucket, FoundsKey, founds ? [1] : null),
        new StoreWrite(Bucket, ErasableKey, [1]),
    ]);

    /// <summary>This host is reached there from now on.</summary>
    public void Remember(LastUnderlay underlay) => store.Commit(
    [
        new StoreWrite(Bucket, UnderlayKey, Encoding.UTF8.GetBytes(underlay.ToString())),
        new StoreWrite(Bucket, JoinedKey, Encoding.UTF8.GetBytes($"{underlay.Joined}")),
        new StoreWrite(Bucket, SecondariesKey, Encoding.UTF8.GetBytes(string.Join(' ', underlay.Secondaries))),
    ]);

    /// <summary>From here on this host is in its mesh, even after a restart.</summary>
    public void Settle() => store.Commit([new StoreWrite(Bucket, ErasableKey, null)]);

    /// <summary>From here on it is not.</summary>
    public void Forsake() => store.Commit([new StoreWrite(Bucket, ErasableKey, [1])]);

    private IEnumerable<IPAddress> ReadAddresses(byte[] key) =>
        (Read(key) ?? "").Split(' ').Select(text => IPAddress.TryParse(text, out IPAddress? address) ? address : null).OfType<IPAddress>();

    private string? Read(byte[] key)
    {
        foreach ((byte[] found, byte[] value) in store.Read(Bucket))
        {
            if (found.AsSpan().SequenceEqual(key))
            {
                return Encoding.UTF8.GetString(value);
            }
        }

        return null;
    }
}
