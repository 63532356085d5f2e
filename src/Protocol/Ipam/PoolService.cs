using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Ipam;

/// <summary>Docker's pools: provisional until a network binds them, and harmless to release (R14, R15).</summary>
public sealed class PoolService(
    MeshContext context, Subnets subnets, Ipv6Subnets ipv6, ExpectedMirrors mirrors, NetworkBindings bindings,
    WithheldMirrors withheld)
{
    /// <summary>Docker holds an automatic subnet that overlaps a route, and asks again until it is refused.</summary>
    /// <limit of="Networks" beyond="refused">Automatic subnets of networks that a host is creating</limit>
    private const int AutomaticPoolsMax = 256;

    private readonly SortedDictionary<NetworkId, (ProvisionalPool Pool, TimeSpan MadeAt)> _pools = [];

    /// <summary>Docker's requests that wait for another host to grant an automatic subnet.</summary>
    private int _obtaining;

    public FormerSubnets Former { get; } = new(context, subnets, ipv6);

    public void Load(ProvisionalPool pool)
    {
        _pools[pool.Id] = (pool, context.Now);
        subnets.Load(pool.Subnets);
        AddressAllocator allocator = context.Allocators.Open(pool.Id, pool.Subnet, pool.Gateway, context.Now);
        allocator.Range = pool.Range ?? pool.Subnet;
        allocator.Extend(pool.Further);
    }

    public void Request(long request, RequestPool asked)
    {
        if (!asked.V6)
        {
            mirrors.Races.End();
        }

        if (asked.Options.ContainsKey(RequestPool.NetworkOption))
        {
            context.Outbox.Refuse(request, $"--ipam-opt {RequestPool.NetworkOption} is not possible: meshnet's IPAM driver has no options, leave it out", RefusalCode.Unsupported);
            return;
        }

        if (asked.V6 && asked.SubPool.Length > 0)
        {
            context.Outbox.Refuse(
                request, $"--ip-range {asked.SubPool} is not possible: IPv6 addresses are derived from IPv4 addresses, so give an IPv4 range, or leave it out",
                RefusalCode.Unsupported);
            return;
        }

        if (asked.V6)
        {
            NetworkView? likely = withheld.Missing.FirstOrDefault(
                one => !one.Record.HasIpv4 || FindBySubnet(one.Record.Subnet) is not null);
            ipv6.Request(request, asked, likely?.Record.Ipv6 ?? FormerIpv6());
            return;
        }

        if (FindRange(asked.Pool, asked.SubPool, out Block? range) is { } wrong)
        {
            context.Outbox.Refuse(request, wrong, RefusalCode.BadArgument);
            return;
        }

        if (Block.TryParse(asked.Pool, out Block wanted) && wanted.Start != 0 && mirrors.Find(wanted) is { } mirrored)
        {
            mirrors.NoteGrant(mirrored.Id);
            Grant(request, mirrored.Id, wanted, mirrored.Record.Parts.First(part => part.Subnet == wanted).Gateway);
            return;
        }

        if (wanted.Start != 0 && context.Table.IpamOnly(wanted) is { } ipamOnlyNetwork)
        {
            Grant(request, ipamOnlyNetwork.Id, wanted, ipamOnlyNetwork.Record.Gateway);
            return;
        }

        RequestNew(request, asked, range);
    }

    private void RequestNew(long request, RequestPool asked, Block? range)
    {
        if (asked.Pool.Length == 0 && _pools.Count >= AutomaticPoolsMax)
        {
            string reason = $"Docker has taken {AutomaticPoolsMax} subnets without creating a network. It rejects an "
                + "automatic subnet that any route covers, such as 0.0.0.0/1 of a VPN ('ip route' shows them): "
                + "give --subnet, or use 'meshnet network create'";
            context.Outbox.Refuse(request, reason, RefusalCode.SubnetUnavailable);
            return;
        }

        byte? size = SizeOf(asked.Pool);
        _obtaining++;
        Make(LikelySubnet(size) ?? Former.Guess(size, Unpublished)?.ToString() ?? asked.Pool, Made, isUnnamed: true);

        void Made(ProvisionalPool? pool, string reason)
        {
            _obtaining--;
            if (pool is null)
            {
                context.Outbox.Refuse(request, reason, RefusalCode.SubnetUnavailable);
            }
            else
            {
                Limit(pool, range);
                _pools[pool.Id] = (Find(pool.Id)! with { IsAutomatic = size is not null }, context.Now);
                Grant(request, pool.Id, pool.Subnet, pool.Gateway);
            }
        }
    }

    /// <summary>Whether Docker is creating a network whose name is not known yet.</summary>
    public bool IsCreating => mirrors.Races.HasBegunCreation
        || _obtaining + _pools.Count > 0
        || bindings.Drafts.Any(binding => binding.Draft!.Name.Length == 0);

    private IEnumerable<Block> Unpublished => _pools.Values.SelectMany(made => made.Pool.Subnets.All)
        .Concat(bindings.Drafts.SelectMany(binding => binding.Draft!.Ipv4Subnets.All));

    /// <summary>
    /// A creation straight after a refused removal most likely has that network's name, and Docker then shows the
    /// right subnet. After a wrong guess, the network gets another subnet along with its name.
    /// </summary>
    private string? LikelySubnet(byte? size) => (
        from network in withheld.Missing
        let subnet = network.Record.Subnet
        where network.Record.HasIpv4 && subnet.PrefixLength == size && !Unpublished.Any(subnet.Overlaps)
        where network.Record.FromPool || network.Record.Traits.HasFlag(NetworkTraits.AnySubnet)
        where (subnets.Error(subnet) ?? subnets.Overlap(subnet, withheld)) is null
        select subnet.ToString()).FirstOrDefault();

    /// <summary>The subnet to ask for: in place of an automatic one, the name's former one if that is free.</summary>
    public string PreferFormer(string name, string wanted) =>
        Former.Of(name, SizeOf(wanted)) is { } subnet && Former.IsOwn(subnet) && !Unpublished.Any(subnet.Overlaps)
            ? subnet.ToString()
            : wanted;

    /// <returns>Null for a fixed subnet.</returns>
    private byte? SizeOf(string wanted) =>
        wanted.Length == 0 ? context.Settings.AutomaticPrefix : Subnets.SizeAlone(wanted);

    /// <summary>Docker asks for IPv4 first, so only an IPv6-only network has no pool yet.</summary>
    private Ipv6Subnet? FormerIpv6() =>
        Former.GuessIpv6(ipv4 => _pools.Count == 0 ? ipv4.Start == 0 : FindBySubnet(ipv4) is not null) is { } subnet
        && !ipv6.IsGranted(subnet)
        && bindings.Drafts.All(binding => binding.Draft!.Ipv6 != subnet)
            ? subnet
            : null;

    /// <summary>Parses <c>--ip-range</c>: the part of a subnet that dynamic addresses come from.</summary>
    /// <param name="text">CIDR notation, or empty for all of it.</param>
    /// <returns>Null, or what is wrong, as a sentence.</returns>
    public static string? FindRange(string subnetText, string text, out Block? range)
    {
        range = null;
        if (text.Length == 0)
        {
            return null;
        }

        if (!Block.TryParse(text, out Block part))
        {
            return $"--ip-range {text} is not a part of an IPv4 subnet in CIDR notation: write it like 10.50.0.64/26{AddressText.Hint(text)}";
        }

        bool isAutomatic = subnetText.Length == 0 || Subnets.SizeAlone(subnetText) is not null;
        if (isAutomatic || !Block.TryParse(subnetText, out Block subnet) || !subnet.Contains(part))
        {
            return $"--ip-range {part} is not in {(isAutomatic ? "an explicit subnet: add --subnet" : subnetText)}";
        }

        range = part == subnet ? null : part;
        return null;
    }

    /// <summary>Gives a pool its range.</summary>
    public ProvisionalPool Limit(ProvisionalPool pool, Block? range)
    {
        if (range is not { } part)
        {
            return pool;
        }

        context.Allocators.Find(pool.Id)!.Range = part;
        ProvisionalPool limited = pool with { Range = part };
        Keep(limited);
        return limited;
    }

    /// <summary>Creates a pool with a random id, which becomes its network's. This host initially owns all its addresses.</summary>
    /// <param name="isUnnamed">It may turn out to be for a network that the mesh has.</param>
    public void Make(string subnetText, Action<ProvisionalPool?, string> done, bool isUnnamed = false)
    {
        if (Block.TryParse(subnetText, out Block wanted) && wanted.Start != 0
            && Unpublished.Where(wanted.Overlaps).ToArray() is [var other, ..])
        {
            done(null, $"subnet {wanted} overlaps {other}, for which this host is creating a network right now");
            return;
        }

        subnets.Obtain(subnetText, (subnet, reason) =>
        {
            if (subnet is not { } block)
            {
                done(null, reason);
                return;
            }

            done(Found(block, block.Start + 1), "");
        },
        isUnnamed ? withheld : null);
    }

    /// <summary>Creates one pool from several subnets, sorted by address.</summary>
    /// <param name="range">Limits the subnet that it is in.</param>
    public void MakeAll(ImmutableArray<string> subnetTexts, Block? range, Action<ProvisionalPool?, string> done) => MakeNext(
        [.. subnetTexts.OrderBy(text => Block.TryParse(text, out Block subnet) ? subnet : default)], [], range, done);

    private void MakeNext(
        ImmutableArray<string> subnetTexts, ImmutableArray<ProvisionalPool> made, Block? range, Action<ProvisionalPool?, string> done) =>
        Make(subnetTexts[made.Length], (pool, reason) =>
        {
            if (pool is null)
            {
                foreach (ProvisionalPool other in made)
                {
                    Drop(other);
                }

                done(null, reason);
                return;
            }

            ImmutableArray<ProvisionalPool> all = [.. made, Limit(pool, range is { } part && pool.Subnet.Contains(part) ? part : null)];
            if (all.Length < subnetTexts.Length)
            {
                MakeNext(subnetTexts, all, range, done);
                return;
            }

            // The place of an automatic subnet is known only now.
            all = [.. all.OrderBy(one => one.Subnet)];
            ProvisionalPool whole = WithAll(all[0], [.. all.Skip(1).Select(other => new NetworkSubnet(other.Subnet, other.Gateway))]);
            Join(whole);
            done(whole, "");
        });

    /// <summary>Creates a pool on a block that no other host can have: one from <see cref="Make"/>, or an IPv6 subnet's offsets.</summary>
    public ProvisionalPool Found(Block block, uint gateway)
    {
        ProvisionalPool pool = new(new NetworkId(context.Random.NextUInt128()), block, gateway, context.Settings.AutomaticPool.Contains(block));
        context.Ledger.Found(SpaceId.Of(pool.Id), block);
        context.Allocators.Open(pool.Id, block, pool.Gateway, context.Now);
        Keep(pool);
        return pool;
    }

    public void Release(long request, ReleasePool asked)
    {
        bool isName = PoolName.TryParse(asked.PoolId, out PoolName name);
        mirrors.NoteRelease(name.Network);
        if (isName && _pools.TryGetValue(name.Network, out (ProvisionalPool Pool, TimeSpan MadeAt) made))
        {
            Drop(made.Pool);
        }
        else if (context.Settings.Sabotage == Sabotage.LateReleaseCounts)
        {
            context.Allocators.Close(name.Network);
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    /// <summary>Whether no network has bound the pool yet.</summary>
    public bool IsProvisional(string poolId) => PoolName.TryParse(poolId, out PoolName name) && Find(name.Network) is not null;

    public ProvisionalPool? Find(NetworkId id) =>
        _pools.TryGetValue(id, out (ProvisionalPool Pool, TimeSpan MadeAt) made) ? made.Pool : null;

    public ProvisionalPool? FindBySubnet(Block subnet) => _pools.Values.FirstOrDefault(made => made.Pool.Subnet == subnet).Pool;

    /// <summary>The pool as it will be after merging the pools that Docker requested for the network's additional subnets.</summary>
    /// <param name="further">With the gateways that Docker chose; each gets the range requested for its pool.</param>
    public ProvisionalPool WithAll(ProvisionalPool pool, ImmutableArray<NetworkSubnet> further) => pool.Further.Length == further.Length
        ? pool
        : pool with { Further = [.. further.Select(part => part with { Range = FindBySubnet(part.Subnet)?.Range })] };

    /// <summary>Merges the additional subnets' pools into this one: a network has one address space.</summary>
    public void Join(ProvisionalPool whole)
    {
        if (whole.Further.IsEmpty)
        {
            return;
        }

        foreach (ProvisionalPool other in whole.Further.Select(part => FindBySubnet(part.Subnet)).OfType<ProvisionalPool>())
        {
            Bind(other);
            context.Allocators.Close(other.Id);
            context.Ledger.Found(SpaceId.Of(whole.Id), other.Subnet);
        }

        context.Allocators.Find(whole.Id)!.Extend(whole.Further);
        Keep(whole);
    }

    public void MoveGateway(ProvisionalPool pool, uint gateway)
    {
        context.Allocators.Find(pool.Id)!.MoveGateway(gateway);
        Keep(pool with { Gateway = gateway });
    }

    /// <summary>A network takes the pool over.</summary>
    public void Bind(ProvisionalPool pool)
    {
        _pools.Remove(pool.Id);
        context.Outbox.Write(Buckets.Pool, Key(pool.Id), null);
    }

    public void Drop(ProvisionalPool pool)
    {
        Bind(pool);
        context.Allocators.Close(pool.Id);
        subnets.GiveBack(pool.Subnets);
    }

    /// <summary>Docker can leak pools, so those not bound in time are released (R15).</summary>
    public void DropStale()
    {
        foreach ((ProvisionalPool pool, TimeSpan madeAt) in _pools.Values.ToArray())
        {
            if (context.Now - madeAt >= context.Settings.ReservationTimeout && context.Settings.Sabotage != Sabotage.LeakPools)
            {
                Drop(pool);
            }
        }
    }

    public static byte[] Key(NetworkId id)
    {
        WireWriter writer = new(16);
        writer.Network(id);
        return writer.ToArray();
    }

    private void Keep(ProvisionalPool pool)
    {
        TimeSpan madeAt = _pools.TryGetValue(pool.Id, out (ProvisionalPool Pool, TimeSpan MadeAt) made) ? made.MadeAt : context.Now;
        _pools[pool.Id] = (pool, madeAt);
        context.Outbox.Write(Buckets.Pool, Key(pool.Id), pool.Encode());
    }

    private void Grant(long request, NetworkId id, Block subnet, uint gateway) =>
        context.Outbox.Reply(request, new PoolGranted(new PoolName(id, subnet).ToString(), subnet, gateway));
}
