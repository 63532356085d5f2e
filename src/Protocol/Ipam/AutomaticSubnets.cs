using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Ipam;

/// <summary>Chooses the subnet of a network that was given none, or only a size.</summary>
/// <param name="obstacle">What a subnet overlaps, if anything.</param>
internal sealed class AutomaticSubnets(MeshContext context, Func<Block, SubnetObstacle?> obstacle)
{
    /// <summary>Bounds a search. Each attempt skips a whole obstacle.</summary>
    private const int AttemptsMax = 4096;

    /// <summary>
    /// For meshes in which a host's routes take the default pool, as a corporate VPN's often do: the part of 172.16.0.0/12 that Docker leaves alone, then the
    /// benchmarking range (RFC 2544), which the internet does not route. They have no owners, so they are treated like explicit subnets (R16).
    /// </summary>
    private static readonly ImmutableArray<Block> s_fallbacks = [new(0xAC100000, 16), new(0xC6120000, 15)];

    /// <summary>The first sixteenth of the pool is used last: Swarm has the same default pool, starts at its first address, and ignores other users of it.</summary>
    private uint _cursor = context.Settings.AutomaticPool.Start + (uint)(context.Settings.AutomaticPool.Size / 16);

    private Block Whole => context.Settings.AutomaticPool;

    private FreeSpace Pool => context.Ledger.Space(SpaceId.AutomaticPool);

    /// <summary>The search for the next subnet continues after this one, unless it is already further on.</summary>
    public void ResumeAfter(Block subnet) => _cursor = Math.Max(_cursor, subnet.Last + 1);

    public bool MayChoose(Block subnet) =>
        Whole.Contains(subnet) || (Whole == MeshSettings.DefaultPool && s_fallbacks.Any(pool => pool.Contains(subnet)));

    public void Obtain(byte prefix, Action<Block?, string> done)
    {
        // Asks about one address, because the whole pool overlaps every network in it.
        if (obstacle(Block.Single(Whole.Last)) is { } all && all.Subnet.Contains(Whole))
        {
            FallBack(prefix, all, done);
            return;
        }

        context.Requester.Acquire(SpaceId.AutomaticPool, null, prefix, context.Now, refusal =>
        {
            if (refusal is not null)
            {
                done(null, $"no /{prefix} is free in the automatic pool {Whole} ({refusal}): choose a subnet with --subnet");
            }
            else if (Search(Pool, prefix, _cursor, out SubnetObstacle? largest) is { } subnet)
            {
                _cursor = subnet.Last + 1;
                Pool.Use(subnet);
                done(subnet, "");
            }
            else
            {
                FallBack(prefix, largest!, done);
            }
        });
    }

    private void FallBack(byte prefix, SubnetObstacle cause, Action<Block?, string> done)
    {
        List<string> reasons = [$"the automatic pool {Whole} overlaps {cause.Description}"];
        // An operator who has chosen a pool expects no subnets outside of it.
        foreach (Block fallback in s_fallbacks.Where(fallback => Whole == MeshSettings.DefaultPool && fallback.PrefixLength <= prefix))
        {
            FreeSpace space = new();
            space.Own(fallback, version: 0);
            foreach (Block used in Pool.Used.Where(fallback.Overlaps))
            {
                space.Use(used);
            }

            // A random start, so that hosts that create networks at the same time rarely choose alike.
            if (Search(space, prefix, fallback.Start + (uint)(context.Random.NextUInt128() % fallback.Size), out SubnetObstacle? largest) is { } subnet)
            {
                // Marked, because the mesh does not list the subnet until its network is published.
                Pool.Use(subnet);
                done(subnet, "");
                return;
            }

            reasons.Add($"the fallback pool {fallback} {(largest is null ? "is full" : $"overlaps {largest.Description}")}");
        }

        done(null, $"no /{prefix} is free: {string.Join("; ", reasons)}: choose a subnet with --subnet");
    }

    /// <summary>The next free subnet that overlaps nothing, in one lap around the space.</summary>
    /// <param name="largest">The largest obstacle that was met.</param>
    private Block? Search(FreeSpace space, byte prefix, uint from, out SubnetObstacle? largest)
    {
        largest = null;
        SortedSet<Block> tried = [];
        while (tried.Count < AttemptsMax && space.FindFree(prefix, from) is { } subnet && tried.Add(subnet))
        {
            if (obstacle(subnet) is not { } found)
            {
                return subnet;
            }

            largest = largest?.Subnet.Size >= found.Subnet.Size ? largest : found;
            from = Math.Max(subnet.Last, found.Subnet.Last) + 1;
        }

        return null;
    }
}

/// <summary>Addresses that a network's subnet must not overlap.</summary>
/// <param name="Description">What has them, and on which host.</param>
internal sealed record SubnetObstacle(Block Subnet, string Description);
