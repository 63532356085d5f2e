using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Ipam;

/// <summary>Single addresses for this host's containers, out of blocks that this host owns.</summary>
public sealed class AddressService(
    MeshContext context, PoolService pools, NetworkService networks, NetworkBindings bindings)
{
    private const string FormerIdAdvice =
        "this host's former id keeps its addresses until you run 'meshnet rejoin' here";

    private readonly FirstAddresses _firsts = new(context);
    private readonly Exhaustion _exhaustion = new(context);

    private IEnumerable<NodeId> FormerIds => context.FormerIds.Present.Select(former => former.Id);

    /// <summary>At start, when all networks are loaded.</summary>
    public void Load() => _firsts.Load();

    /// <param name="again">Repeats the request, if its network has ended while it waited for other hosts.</param>
    public void Request(long request, RequestAddress asked, Action again)
    {
        NetworkId id = PoolName.TryParse(asked.PoolId, out PoolName name) ? Resolve(name) : default;
        if (id == default || OpenAllocator(id) is not { } allocator)
        {
            context.Outbox.Refuse(
                request, $"meshnet does not know the pool {asked.PoolId}: its network was removed, or this host has not received it yet; try again", RefusalCode.Missing);
        }
        else if (asked.ForGateway)
        {
            RequestGateway(request, id, allocator, name.Subnet ?? allocator.Subnet, asked.Address);
        }
        else if (asked.Address is { } auxiliary && IsMirroring(id, auxiliary))
        {
            context.Outbox.Reply(request, new AddressGranted(auxiliary, SubnetOf(allocator, auxiliary)));
        }
        else
        {
            bool wasOpen = IsOpen(id);
            if (wasOpen && bindings.OfPool(asked.PoolId) is { } binding && bindings.TakeFirstUse(binding))
            {
                networks.Uses.Claim(id);
                _firsts.Forget(id);
            }

            string likely = asked.Name.Length > 0 ? asked.Name : asked.LikelyName;
            Tenant tenant = new(asked.Container, ByLabel: false, likely) { Candidates = asked.Candidates };
            Reserve(id, allocator, asked.Address, tenant, (address, reason) =>
            {
                if (address is { } found)
                {
                    allocator.NameReservation(found, asked.Name);
                    context.Outbox.Reply(request, new AddressGranted(found, SubnetOf(allocator, found))
                    {
                        IsIpamOnly = context.Table.Network(id)?.IsIpamOnly == true,
                        Ipv6 = context.Table.Network(id)?.Record.Ipv6,
                    });
                }
                else if (wasOpen && !IsOpen(id))
                {
                    again();
                }
                else
                {
                    networks.Uses.EndClaim(id);
                    context.Outbox.Refuse(request, reason, RefusalCode.AddressUnavailable);
                }
            });
        }
    }

    public void Former(long request, GetFormerContainers asked)
    {
        NetworkId id = PoolName.TryParse(asked.PoolId, out PoolName name) ? Resolve(name) : default;
        if (context.Allocators.Find(id) is not { } allocator)
        {
            context.Outbox.Reply(request, new FormerContainers([]));
            return;
        }

        KeepFixed(id, allocator);
        (string Container, uint Address, bool ByLabel, string Name)[] former = [.. allocator.Former().Where(one => !one.ByLabel)];
        context.Outbox.Reply(request, new FormerContainers([.. former.Select(one => one.Container)])
        {
            Names = [.. allocator.Predecessors.Names],

            // Under a policy, the name alone must not pass a successor off as the same container.
            Named = former.Where(one => asked.Name.Length > 0 && one.Name == asked.Name && !PolicyHosts(id).Any())
                .Select(one => one.Container).FirstOrDefault(""),
            EngineNetworkId = networks.Bound.FirstOrDefault(binding => binding.Network == id)?.EngineNetworkId ?? "",
        });
    }

    public void Forget(long request, ForgetContainer asked)
    {
        foreach ((_, AddressAllocator allocator) in context.Allocators.All)
        {
            allocator.Forget(asked.Container);
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    public void Release(long request, ReleaseAddress asked)
    {
        if (PoolName.TryParse(asked.PoolId, out PoolName name)
            && new[] { name.Network, Resolve(name) }.Select(context.Allocators.Find)
                .FirstOrDefault(given => given?.State(asked.Address) is { Phase: AddressPhase.Reserved or AddressPhase.Bound }) is { } allocator
            && allocator.State(asked.Address) is { } state
            && (state.Phase == AddressPhase.Reserved || context.Settings.Sabotage == Sabotage.ReleaseBoundAddresses))
        {
            allocator.Hold(asked.Address, context.Now);
            networks.Uses.EndClaim(Resolve(name));
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    /// <summary>
    /// The network that a pool's addresses come from: that of its engine network or, without a binding, the one with its id or subnet.
    /// </summary>
    private NetworkId Resolve(PoolName name) => bindings.OfPool(name.ToString())?.Network ?? ResolveUnbound(name);

    private bool IsOpen(NetworkId id) =>
        context.Table.Network(id) is { Closing: false, NameLoses: false, IsIpamOnly: false };

    private NetworkId ResolveUnbound(PoolName name) =>
        context.Table.Network(name.Network) is not null || context.Allocators.Find(name.Network) is not null || name.Subnet is not { } subnet
            ? name.Network
            : context.Table.Networks.FirstOrDefault(other => other is { Closing: false, NameLoses: false } && other.Record.Ipv4Subnets.All.Contains(subnet))?.Id
                ?? name.Network;

    /// <summary>Reserves an address, of another host's block if need be, and calls <paramref name="done"/> with it or with a reason.</summary>
    /// <param name="tenant">The container, which gets its previous address back if that is still free.</param>
    public void Reserve(NetworkId id, AddressAllocator allocator, uint? wanted, Tenant tenant, Action<uint?, string> done)
    {
        if (_firsts.Wait(id, () => ReserveLater(id, allocator, wanted, tenant, done)))
        {
            return;
        }

        KeepFixed(id, allocator);
        NetworkView? network = context.Table.Network(id);
        if (network is { IsIpamOnly: true })
        {
            IpamOnlyNetworks.ExcludeHostAddresses(context, allocator);
        }

        string title = network is { IsIpamOnly: false } ? network.Title : $"subnet {allocator.Subnet}";
        if (network is { Closing: true })
        {
            done(null, $"network {network.Record.Name} is being removed: use another");
        }
        else if (network is { NameLoses: true })
        {
            done(null, $"{title} was created on two hosts at once, and the other one won: remove this one and use the other");
        }
        else if (context.Table.SubnetWinner(id) is { } winner)
        {
            done(null, $"{title} overlaps {winner.Title}, which was created on "
                + $"{context.Table.CreatedOn(winner)} at the same time and won: remove one of the two");
        }
        else if (wanted is { } address)
        {
            ReserveWanted(id, allocator, title, address, tenant, done);
        }
        else if (allocator.FormerOf(tenant.Container) is { } former)
        {
            allocator.Reserve(former, context.Now, tenant.Container, tenant.ByLabel);
            done(former, "");
        }
        else if (FindInheritance(allocator, tenant) is { } inherited)
        {
            Inherit(id, allocator, inherited, tenant, done);
        }
        else if (allocator.FindFree() is { } free)
        {
            allocator.ResumeAfter(free);
            allocator.Reserve(free, context.Now, tenant.Container, tenant.ByLabel);
            done(free, "");
        }
        else
        {
            context.Requester.Acquire(
                SpaceId.Of(id),
                null,
                32,
                context.Now,
                refusal => ReserveFound(id, allocator, title, tenant, refusal, done),
                () => allocator.FindRecentlyReleased() is not null,
                allocator.Subnets.Further.IsEmpty && !allocator.IsLimited ? [] : [.. allocator.Ranges]);
        }
    }

    /// <summary>Describes what uses an address, for the donor's refusal to a host that wants it.</summary>
    public string DescribeUse(NetworkId id, uint address)
    {
        string text = Text(id, address);
        EndpointView? endpoint = context.Table.Endpoints(id).At(address).FirstOrDefault();
        if (endpoint is not null)
        {
            string name = endpoint.Name.Length > 0 ? endpoint.Name : "a container";
            return $"address {text} is in use by {name} on {context.Table.NameOf(endpoint.Owner)}";
        }

        string self = context.Table.NameOf(context.Self);
        return context.Allocators.Find(id) is not { } allocator ? $"{self} does not own address {text}"
            : AuxiliaryName(id, address) is { } auxiliary
                ? $"address {text} is reserved for {auxiliary}, which is outside of Docker: the network was created with --aux-address {auxiliary}={text}"
            : address == allocator.GatewayFor(address) ? $"address {text} is reserved: it is the gateway of {Subnet(id, allocator, address)}"
            : allocator.IsSpecial(address) && HostAt(address) is { } host ? $"address {text} belongs to host {host}: choose another --ip"
            : allocator.IsSpecial(address) ? $"address {text} is reserved in every subnet: it is the first or the last of {Subnet(id, allocator, address)}"
            : allocator.State(address)?.Phase switch
            {
                null => $"address {text} no longer belongs to {self}: try again",
                _ when pools.Find(id) is not null => $"address {text} is requested twice: each --aux-address needs an address of its own",
                _ when context.Table.Network(id) is { IsIpamOnly: true } => $"address {text} is in use on {self}, on a network of another driver",
                _ => $"address {text} is reserved on {self} for a container that is starting",
            };
    }

    /// <summary>The address of an ended container that may not be the same as the one that asks.</summary>
    private static uint? FindInheritance(AddressAllocator allocator, Tenant tenant) =>
        allocator.PredecessorOf(tenant.Name ?? "")
        ?? tenant.Candidates.Select(allocator.FormerOf).FirstOrDefault(former => former is not null);

    /// <summary>
    /// A policy admits the predecessor's address until its host has heard of that container's end, and the successor
    /// may have other labels. If such a host does not confirm, the successor gets another address.
    /// </summary>
    private void Inherit(
        NetworkId id, AddressAllocator allocator, uint address, Tenant tenant, Action<uint?, string> done)
    {
        SortedSet<NodeId> unaware = [.. PolicyHosts(id)];
        if (unaware.Count == 0)
        {
            GoOn();
            return;
        }

        context.Acknowledgements.Await(context.Self, context.Replicas.Own.Watermark, context.Now, GoOn, holders =>
        {
            unaware.ExceptWith(holders);
            return true;
        });

        void GoOn()
        {
            if (unaware.Count == 0 && FindInheritance(allocator, tenant) != address)
            {
                // Another container has taken the address meanwhile.
                ReserveLater(id, allocator, null, tenant, done);
                return;
            }

            bool inherits = unaware.Count == 0 && context.Table.SetAside(id).All(vip => vip.Address != address);
            ReserveLater(id, allocator, inherits ? address : null, new(tenant.Container, tenant.ByLabel), done);
        }
    }

    /// <summary>The other hosts that admit containers of a network by name.</summary>
    private IEnumerable<NodeId> PolicyHosts(NetworkId id) =>
        from endpoint in context.Table.Endpoints(id).All.Values
        where endpoint.Owner != context.Self && endpoint.Record.Allow?.Any(rule => rule.From.Length > 0) == true
        select endpoint.Owner;

    private void KeepFixed(NetworkId id, AddressAllocator allocator)
    {
        if (context.Table.Network(id) is { } network)
        {
            allocator.KeepFixed(network.Uses);
        }
    }

    private string Text(NetworkId id, uint address) => context.Table.Network(id)?.Record.TextOf(address) ?? Ipv4.ToText(address);

    private string Subnet(NetworkId id, AddressAllocator allocator, uint address) =>
        context.Table.Network(id)?.Record is { HasIpv4: false } record ? record.Subnets : SubnetOf(allocator, address).ToString();

    private static Block SubnetOf(AddressAllocator allocator, uint address) => allocator.Subnets.Holding(address) ?? allocator.Subnet;

    private string? HostAt(uint address) => context.Table.Nodes.Values
        .FirstOrDefault(host => host.Vtep.AddressFamily == System.Net.Sockets.AddressFamily.InterNetwork && Ipv4.ToUnit(host.Vtep) == address)?.Name;

    private string? AuxiliaryName(NetworkId id, uint address) =>
        context.Table.Network(id)?.Record.Excluded.Where(excluded => excluded.Address == address).Select(excluded => excluded.Name).FirstOrDefault();

    /// <summary>Docker requests a network's auxiliary addresses before it creates the network, and so for each mirror too.</summary>
    private bool IsMirroring(NetworkId id, uint address) => AuxiliaryName(id, address) is not null && !networks.IsBound(id);

    private AddressAllocator? OpenAllocator(NetworkId id) =>
        context.Allocators.Find(id)
        ?? (context.Table.Network(id) is { Closing: false } network
            ? context.Allocators.Open(id, network.Record, context.Now)
            : null);

    private void RequestGateway(long request, NetworkId id, AddressAllocator allocator, Block subnet, uint? wanted)
    {
        uint known = allocator.GatewayFor(subnet.Start);
        if (wanted is { } gateway && gateway != known)
        {
            if (pools.Find(id) is not { } pool || !subnet.Contains(gateway))
            {
                context.Outbox.Refuse(
                    request, $"the gateway of {subnet} is {Ipv4.ToText(known)} on all hosts, not {Ipv4.ToText(gateway)}: leave out --gateway", RefusalCode.DefinitionDiffers);
                return;
            }

            pools.MoveGateway(pool, gateway);
        }

        context.Outbox.Reply(request, new AddressGranted(wanted ?? known, subnet));
    }

    private void ReserveLater(NetworkId id, AddressAllocator allocator, uint? wanted, Tenant tenant, Action<uint?, string> done)
    {
        if (context.Allocators.Find(id) == allocator)
        {
            Reserve(id, allocator, wanted, tenant, done);
        }
        else
        {
            done(null, $"the network with the subnet {allocator.Subnet} was removed a moment ago");
        }
    }

    private void ReserveWanted(NetworkId id, AddressAllocator allocator, string title, uint address, Tenant tenant, Action<uint?, string> done)
    {
        if (allocator.Subnets.Holding(address) is null || allocator.IsSpecial(address))
        {
            done(null, allocator.IsSpecial(address)
                ? DescribeUse(id, address)
                : $"address {Text(id, address)} is outside of {title}: choose one in it");
            return;
        }

        if (context.Table.SetAside(id).FirstOrDefault(vip => vip.Address == address) is { } service)
        {
            done(null, $"address {Text(id, address)} is the virtual IP of {service.Name}: choose another");
            return;
        }

        bool ours = context.Ledger.Space(SpaceId.Of(id)).Covering(Block.Single(address)) is not null;
        if (allocator.IsVacant(address))
        {
            allocator.Reserve(address, context.Now, tenant.Container, tenant.ByLabel);
            done(address, "");
        }
        else if (context.Table.Endpoints(id).At(address).Any(one => FormerIds.Contains(one.Owner)))
        {
            done(null, $"{DescribeUse(id, address)}: {FormerIdAdvice}");
        }
        else if (ours || IsTakenOutOfReach(id, address))
        {
            done(null, DescribeUse(id, address));
        }
        else
        {
            context.Requester.Acquire(SpaceId.Of(id), Block.Single(address), 32, context.Now, refusal =>
            {
                if (refusal is null)
                {
                    allocator.Reserve(address, context.Now, tenant.Container, tenant.ByLabel);
                    done(address, "");
                }
                else
                {
                    done(null, refusal.StartsWith("address ", StringComparison.Ordinal)
                        ? refusal
                        : $"address {Text(id, address)} of {title} is not available: {refusal}");
                }
            });
        }
    }

    /// <summary>Falls back on recently released addresses, local ones first, only if no reachable host has a free one.</summary>
    private void ReserveFound(NetworkId id, AddressAllocator allocator, string title, Tenant tenant, string? refusal, Action<uint?, string> done)
    {
        if ((allocator.FindFree() ?? allocator.FindRecentlyReleased()) is { } found)
        {
            allocator.ResumeAfter(found);
            allocator.Reserve(found, context.Now, tenant.Container, tenant.ByLabel);
            done(found, "");
        }
        else
        {
            string where = allocator.IsLimited ? $" in its range {string.Join(", ", allocator.Ranges)}" : "";
            string why = FormerIds.Any() ? FormerIdAdvice : refusal ?? "another container took the last one";
            done(null, $"{title} has no free address{where}: {why} ({_exhaustion.Describe(id, allocator)})");
        }
    }

    /// <summary>An unreachable host uses the address, so asking is pointless. A reachable one is asked, as the replica may be stale.</summary>
    private bool IsTakenOutOfReach(NetworkId id, uint address) =>
        context.Table.Endpoints(id).At(address).Any(endpoint => endpoint.Owner != context.Self && !context.Requester.Peers.Contains(endpoint.Owner));
}

/// <summary>The container that an address is for.</summary>
/// <param name="Container">Its id in the engine; empty if unknown.</param>
/// <param name="Name">Null or empty if unknown.</param>
public readonly record struct Tenant(string Container, bool ByLabel, string? Name = null)
{
    /// <inheritdoc cref="RequestAddress.Candidates"/>
    public ValueArray<string> Candidates { get; init; } = [];
}
