using System.Text;
using MeshNet.Actors.Gossip;
using MeshNet.Hosting.Addresses;
using MeshNet.Protocol;
using MeshNet.Protocol.Lifecycle.Procedures;

namespace MeshNet.Daemon.Mesh;

/// <summary>The state that the daemon persists so that a restart needs no arguments.</summary>
public sealed class NodeRows(IDurableStore store)
{
    /// <limit of="Hosts" beyond="the oldest are forgotten">Names and addresses given to <c>join</c> that a host remembers</limit>
    private const int ContactsMax = 16;

    private const string Bucket = LifeRows.Bucket;

    private static readonly byte[] AdvertiseKey = "advertise"u8.ToArray();
    private static readonly byte[] UnderlayKey = "underlay"u8.ToArray();
    private static readonly byte[] JoinedKey = "underlay-joined"u8.ToArray();
    private static readonly byte[] JoinedOverKey = "underlay-joined-over"u8.ToArray();
    private static readonly byte[] SecondariesKey = "underlay-secondaries"u8.ToArray();
    private static readonly byte[] PathsKey = "underlay-paths"u8.ToArray();
    private static readonly byte[] FollowsRouteKey = "underlay-follows-route"u8.ToArray();
    private static readonly byte[] ExternalFlagKey = "external"u8.ToArray();
    private static readonly byte[] ExternalKey = "external-resolved"u8.ToArray();
    private static readonly byte[] ContactsKey = "contacts"u8.ToArray();

    /// <summary>The address given to <c>--advertise</c>, or empty.</summary>
    public string Advertise => Read(AdvertiseKey) ?? "";

    /// <summary>The last underlay address; null in rows written by an earlier version.</summary>
    public LastUnderlay? Underlay => Read(UnderlayKey) is { } text && LastUnderlay.Parse(text) is { } last
        ? last with
        {
            Joined = ReadAddresses(JoinedKey).FirstOrDefault(),
            JoinedOver = ReadJoinedOver(),
            Secondaries = [.. ReadAddresses(SecondariesKey)],
            Paths = ReadPaths(last.Paths),
            FollowsRoute = Read(FollowsRouteKey) is not null,
        }
        : null;

    /// <summary>The address or name given to <c>--advertise-external</c>; null for none.</summary>
    public string? ExternalFlag => Read(ExternalFlagKey);

    /// <summary>The last look-up of this host's public name; null for none.</summary>
    public ExternalAddress? External => Read(ExternalKey)?.Split(' ') is [var given, var text] && IPAddress.TryParse(text, out IPAddress? address) ? new(given, address) : null;

    /// <summary>The hosts given to <c>join</c>, newest first.</summary>
    public ImmutableArray<SeedName> Contacts => [.. (Read(ContactsKey) ?? "").Split(' ').Select(SeedName.Parse).OfType<SeedName>()];

    /// <summary>Records an init or join before its identity is created.</summary>
    public void Begin(
        ImmutableArray<StoreWrite> life, string advertise, LastUnderlay underlay, ExternalAddress? flag) =>
        store.Commit(
    [
        .. flag is null ? [] : (StoreWrite[])[new(Bucket, ExternalFlagKey, Encoding.UTF8.GetBytes(flag.Given)), Row(flag)],
        new StoreWrite(Bucket, UnderlayKey, Encoding.UTF8.GetBytes(underlay.ToString())),
        .. JoinedOverRow(underlay),
        new StoreWrite(Bucket, AdvertiseKey, Encoding.UTF8.GetBytes(advertise)),
        .. life,
    ]);

    /// <summary>Stores the current underlay address.</summary>
    public void Remember(LastUnderlay underlay) => store.Commit(
    [
        new StoreWrite(Bucket, UnderlayKey, Encoding.UTF8.GetBytes(underlay.ToString())),
        new StoreWrite(Bucket, JoinedKey, Encoding.UTF8.GetBytes($"{underlay.Joined}")),
        .. JoinedOverRow(underlay),
        new StoreWrite(Bucket, SecondariesKey, Encoding.UTF8.GetBytes(string.Join(' ', underlay.Secondaries))),
        new StoreWrite(Bucket, PathsKey, underlay.Paths is { } paths ? Encode(paths) : null),
        new StoreWrite(Bucket, FollowsRouteKey, underlay.FollowsRoute ? [1] : null),
    ]);

    public void Remember(ExternalAddress external) => store.Commit([Row(external)]);

    public void ForgetExternal() => store.Commit([new(Bucket, ExternalFlagKey, null), new(Bucket, ExternalKey, null)]);

    /// <returns>False if all of them were known.</returns>
    public bool Remember(ImmutableArray<SeedName> contacts)
    {
        ImmutableArray<SeedName> known = Contacts;
        if (contacts.Take(ContactsMax).All(known.Contains))
        {
            return false;
        }

        store.Commit([new StoreWrite(Bucket, ContactsKey, Encoding.UTF8.GetBytes(string.Join(' ', contacts.Union(known).Take(ContactsMax).Select(name => name.Text))))]);
        return true;
    }

    private static StoreWrite Row(ExternalAddress external) => new(Bucket, ExternalKey, Encoding.UTF8.GetBytes($"{external.Given} {external.Address}"));

    private static StoreWrite[] JoinedOverRow(LastUnderlay underlay)
    {
        if (underlay.JoinedOver is not { } subnets)
        {
            return [];
        }

        WireWriter writer = new();
        SubnetList.Write(writer, subnets);
        return [new(Bucket, JoinedOverKey, writer.ToArray())];
    }

    private ValueArray<IPNetwork>? ReadJoinedOver()
    {
        if (ReadBytes(JoinedOverKey) is not { } bytes)
        {
            return null;
        }

        WireReader reader = new(bytes);
        return SubnetList.Read(ref reader);
    }

    private static byte[] Encode(MeasuredMtus paths)
    {
        WireWriter writer = new();
        paths.Write(writer);
        return writer.ToArray();
    }

    /// <param name="smallest">From the row of the address; null if no path is narrow.</param>
    private MeasuredMtus? ReadPaths(MeasuredMtus? smallest)
    {
        if (smallest is null || ReadBytes(PathsKey) is not { } bytes)
        {
            return smallest;
        }

        WireReader reader = new(bytes);
        return MeasuredMtus.Read(ref reader);
    }

    private IEnumerable<IPAddress> ReadAddresses(byte[] key) =>
        (Read(key) ?? "").Split(' ').Select(text => IPAddress.TryParse(text, out IPAddress? address) ? address : null).OfType<IPAddress>();

    private string? Read(byte[] key) => ReadBytes(key) is { } value ? Encoding.UTF8.GetString(value) : null;

    private byte[]? ReadBytes(byte[] key)
    {
        foreach ((byte[] found, byte[] value) in store.Read(Bucket))
        {
            if (found.AsSpan().SequenceEqual(key))
            {
                return value;
            }
        }

        return null;
    }
}
