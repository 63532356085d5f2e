namespace MeshNet.Actors.HostSubnets;

/// <summary>
/// Keeps Docker from giving a mesh network's subnet to a new bridge, whose containers could not use both networks.
/// Docker's own IPAM does not know the mesh's subnets.
/// </summary>
public sealed class ReservedSubnetsActor : Reconciler<ReservedSubnets>
{
    private readonly ISubnetReserver _kernel;

    /// <summary>Null until Docker has named them.</summary>
    private ImmutableArray<Block>? _pools;

    public ReservedSubnetsActor(ISubnetReserver kernel, IActorRef mesh)
        : base(new("subnets", TimeSpan.FromSeconds(30)), mesh)
    {
        _kernel = kernel;
        Receive<EngineSubnets>(engine =>
        {
            _pools = engine.Pools;
            Reconcile(Pass.Change);
        });
    }

    protected override string Title => "reserved subnets";

    protected override bool IsReady => View is not null && _pools is not null;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<EngineSubnets>(Self);
        Context.System.EventStream.Publish(new EngineSubnetsWanted());
        base.PreStart();
    }

    /// <summary>A host that leaves the mesh first removes its own record.</summary>
    protected override ReservedSubnets? Desire()
    {
        Block[] subnets =
        [
            .. from network in View!.Networks.Values
               where network is { Closing: false, IsIpamOnly: false, Record.HasIpv4: true }
               from subnet in network.Record.Ipv4Subnets.All
               where _pools!.Value.Any(pool => pool.Contains(subnet) || subnet.Contains(pool))
               select subnet,
        ];
        return subnets.Length > 0 && View.Nodes.ContainsKey(View.Self) ? new([.. subnets]) : null;
    }

    protected override KernelResult Apply(ReservedSubnets desired) => _kernel.Reserve(desired.Subnets);

    protected override KernelResult Remove() => _kernel.Reserve([]);
}

public sealed record ReservedSubnets(ValueArray<Block> Subnets);

public interface ISubnetReserver : IBlockingAdapter
{
    /// <summary>Reserves these subnets and no others. Kernel errors are reported, not thrown.</summary>
    KernelResult Reserve(IEnumerable<Block> subnets);
}
