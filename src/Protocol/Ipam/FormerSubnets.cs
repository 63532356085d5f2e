using System.Text;

namespace MeshNet.Protocol.Ipam;

/// <summary>
/// The automatic subnets of removed networks, by name, for the networks that replace them
/// (docs/internals/design/networks.md). These are hints only: they keep no subnet from being used.
/// </summary>
public sealed class FormerSubnets(MeshContext context, Subnets subnets, Ipv6Subnets ipv6)
{
    /// <limit of="Networks" beyond="the oldest get a new subnet">Removed networks whose subnets are remembered</limit>
    private const int NamesMax = 256;

    private static readonly TimeSpan s_batchGap = TimeSpan.FromMinutes(1);

    private readonly SortedDictionary<string, FormerSubnet> _byName = new(StringComparer.Ordinal);
    private readonly SortedSet<NetworkId> _noted = [];

    /// <summary>Null if this host has created a network since.</summary>
    private TimeSpan? _lastRemoval;

    /// <summary>
    /// Of the networks that were removed last, the one with the lowest subnet comes first, as on Docker's bridge.
    /// </summary>
    private IEnumerable<FormerSubnet> Likeliest =>
        from entry in _byName
        where context.Table.OpenByName(entry.Key) is null
        orderby entry.Value.Batch descending, entry.Value.Subnet
        select entry.Value;

    public void Load(byte[] key, byte[] row) => _byName[Encoding.UTF8.GetString(key)] = FormerSubnet.Decode(row);

    public void NoteRemoval(NetworkView network)
    {
        NetworkRecord record = network.Record;
        bool isAutomatic = record.Traits.HasFlag(NetworkTraits.AnySubnet);
        Ipv6Subnet? automaticIpv6 = record.Traits.HasFlag(NetworkTraits.AnyIpv6Subnet) ? record.Ipv6 : null;

        // Subnets outside of the automatic pool have no owner, so only their creator uses them again.
        bool mayReuse = (isAutomatic && record.FromPool) || network.Owner == context.Self;
        bool isWanted = mayReuse && (isAutomatic || automaticIpv6 is not null);
        if (!_noted.Add(network.Id) || !isWanted || context.Table.OpenByName(record.Name) is not null)
        {
            return;
        }

        _noted.RemoveWhere(id => context.Table.Network(id) is null);
        ulong last = _byName.Values.Select(former => former.Batch).DefaultIfEmpty().Max();
        ulong batch = context.Now < _lastRemoval + s_batchGap ? last : last + 1;
        _lastRemoval = context.Now;
        _byName[record.Name] = new(batch, record.Subnet, isAutomatic, automaticIpv6);
        Store(record.Name);
        if (_byName.Count > NamesMax)
        {
            string oldest = _byName.MinBy(entry => entry.Value.Batch).Key;
            _byName.Remove(oldest);
            Store(oldest);
        }
    }

    /// <summary>A subnet for a network whose name Docker has not told yet.</summary>
    /// <param name="unpublished">The subnets of the other networks that this host is creating.</param>
    public Block? Guess(byte? size, IEnumerable<Block> unpublished)
    {
        _lastRemoval = null;
        return Likeliest.Select(former => FreeSubnet(former, size))
            .FirstOrDefault(found => found is { } subnet && IsOwn(subnet) && !unpublished.Any(subnet.Overlaps));
    }

    /// <summary>A wrong IPv6 subnet cannot be corrected, so none is guessed if several were removed together.</summary>
    /// <param name="fits">Whether the new network has this IPv4 subnet, or these offsets if it is IPv6-only.</param>
    public Ipv6Subnet? GuessIpv6(Predicate<Block> fits)
    {
        FormerSubnet[] free = [.. Likeliest.Where(former => FreeIpv6(former) is not null)];
        FormerSubnet? likely = free.FirstOrDefault(former => fits(former.Subnet));
        return free.Count(former => former.Batch == likely?.Batch) == 1 ? likely!.Ipv6 : null;
    }

    /// <summary>The subnet that the last network of this name had, if it is free; another host may own it.</summary>
    public Block? Of(string name, byte? size) => FreeSubnet(_byName.GetValueOrDefault(name), size);

    public Ipv6Subnet? Ipv6Of(string name) => FreeIpv6(_byName.GetValueOrDefault(name));

    /// <summary>Whether no other host can give the subnet to a new network at the same time.</summary>
    public bool IsOwn(Block subnet) =>
        !context.Settings.AutomaticPool.Contains(subnet) || context.Ledger.Space(SpaceId.AutomaticPool).IsOwned(subnet);

    /// <summary>A draft with its name's former subnets in place of its automatic ones, where those are free.</summary>
    public NetworkRecord Restore(NetworkRecord draft)
    {
        if (draft.Traits.HasFlag(NetworkTraits.AnySubnet) && Of(draft.Name, draft.Subnet.PrefixLength) is { } subnet)
        {
            bool fromPool = context.Settings.AutomaticPool.Contains(subnet);
            draft = draft with { Subnet = subnet, Gateway = subnet.Start + 1, FromPool = fromPool };
        }

        // Docker names an IPv6 pool only by its subnet, so one that it shows must not pass to another network.
        bool isDrawn = draft.Traits.HasFlag(NetworkTraits.AnyIpv6Subnet)
            && _byName.Values.All(former => former.Ipv6 != draft.Ipv6);
        Ipv6Subnet? formerIpv6 = Ipv6Of(draft.Name);
        bool fits = formerIpv6?.PrefixLength == draft.Ipv6?.PrefixLength;
        return isDrawn && fits ? draft with { Ipv6 = formerIpv6 } : draft;
    }

    private Block? FreeSubnet(FormerSubnet? former, byte? size) =>
        former is { IsAutomatic: true, Subnet: var subnet }
        && subnet.PrefixLength == size
        && subnets.IsAvailable(subnet)
            ? subnet
            : null;

    private Ipv6Subnet? FreeIpv6(FormerSubnet? former) =>
        former?.Ipv6 is { } subnet && ipv6.Overlap(subnet) is null ? subnet : null;

    private void Store(string name) => context.Outbox.WriteLater(
        Buckets.FormerSubnet, Encoding.UTF8.GetBytes(name), _byName.GetValueOrDefault(name)?.Encode());
}

/// <param name="Batch">Counts up, but is the same for networks that were removed together.</param>
/// <param name="IsAutomatic">False if only the IPv6 subnet was.</param>
/// <param name="Ipv6">Null unless it was automatic.</param>
internal sealed record FormerSubnet(ulong Batch, Block Subnet, bool IsAutomatic, Ipv6Subnet? Ipv6)
{
    public static FormerSubnet Decode(ReadOnlySpan<byte> row)
    {
        WireReader reader = new(row);
        return new(reader.Varint(), reader.Block(), reader.Boolean(), reader.Boolean() ? reader.Ipv6Subnet() : null);
    }

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Varint(Batch);
        writer.Block(Subnet);
        writer.Boolean(IsAutomatic);
        writer.Boolean(Ipv6 is not null);
        if (Ipv6 is { } subnet)
        {
            writer.Ipv6Subnet(subnet);
        }

        return writer.ToArray();
    }
}
