using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Ipam;

/// <summary>Single addresses for this host's containers, out of blocks that this host owns.</summary>
public sealed class AddressService(MeshContext context, PoolService pools, NetworkService networks)
{
    private readonly FirstAddresses _firsts = new(context);
    private readonly Exhaustion _exhaustion = new(context);

    /// <summary>At start, when all networks are loaded.</summary>
    public void Load() => _firsts.Load();

    public void Request(long request, RequestAddress asked)
    {
        NetworkId id = PoolName.TryParse(asked.PoolId, out PoolName name) ? Resolve(name) : default;
        if (id == default || OpenAllocator(id) is not { } book)
        {
            context.Outbox.Refuse(request, $"meshnet does not know the pool {asked.PoolId}: its network was removed, or this host has not heard of it yet; try again");
        }
        else if (asked.ForGateway)
        {
            RequestGateway(request, id, book, name.Subnet ?? book.Subnet, asked.Address);
        }
        else if (asked.Address is { } auxiliary && IsMirroring(id, auxiliary))
        {
            context.Outbox.Reply(request, new AddressGranted(auxiliary, SubnetOf(book, auxiliary)));
        }
        else
        {
            Reserve(id, book, asked.Address, new(asked.Container, ByLabel: false), (address, reason) =>
            {
                if (address is { } found)
                {
                    context.Outbox.Reply(request, new AddressGranted(found, SubnetOf(book, found)) { IsIpamOnly = context.Table.Network(id)?.IsIpamOnly == true });
                }
                else
                {
                    context.Outbox.Refuse(request, reason);
                }
            });
        }
    }

    public void Former(long request, GetFormerContainers asked)
    {
        NetworkId id = PoolName.TryParse(asked.PoolId, out PoolName name) ? Resolve(name) : default;
        if (context.Allocators.Find(id) is not { } book)
        {
            context.Outbox.Reply(request, new FormerContainers([]));
            return;
        }

        KeepFixed(id, book);
        (string Container, uint Address, bool ByLabel, string Name)[] former = [.. book.Former().Where(one => !one.ByLabel)];
        context.Outbox.Reply(request, new FormerContainers([.. former.Select(one => one.Container)])
        {
            Named = former.Where(one => asked.Name.Length > 0 && one.Name == asked.Name).Select(one => one.Container).FirstOrDefault(""),
            EngineNetworkId = networks.Bound.FirstOrDefault(binding => binding.Network == id)?.EngineNetworkId ?? "",
        });
    }

    public void Forget(long request, ForgetContainer asked)
    {
        foreach ((_, AddressAllocator book) in context.Allocators.All)
        {
            book.Forget(asked.Container);
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    public void Release(long request, ReleaseAddress asked)
    {
        if (PoolName.TryParse(asked.PoolId, out PoolName name)
            && new[] { name.Network, Resolve(name) }.Select(context.Allocators.Find)
                .FirstOrDefault(given => given?.State(asked.Address) is { Phase: AddressPhase.Reserved or AddressPhase.Bound }) is { } book
            && book.State(asked.Address) is { } state
            && (state.Phase == AddressPhase.Reserved || context.Settings.Sabotage == Sabotage.ReleaseBoundAddresses))
        {
            book.Hold(asked.Address, context.Now);
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    /// <summary>
    /// The network that a pool's addresses come from: the one that it was made for, or, where the engine's network has come to stand for
    /// another, the one that has its subnet now.
    /// </summary>
    private NetworkId Resolve(PoolName name) =>
        context.Table.Network(name.Network) is not null || context.Allocators.Find(name.Network) is not null || name.Subnet is not { } subnet
            ? name.Network
            : context.Table.Networks.FirstOrDefault(other => other is { Closing: false, NameLoses: false } && other.Record.Ipv4Subnets.All.Contains(subnet))?.Id
                ?? name.Network;

    /// <summary>Reserves an address, of another host's block if need be, and calls <paramref name="done"/> with it or with a reason.</summary>
    /// <param name="tenant">Whose former address it should be if nobody has taken that.</param>
    public void Reserve(NetworkId id, AddressAllocator book, uint? wanted, Tenant tenant, Action<uint?, string> done)
    {
        if (_firsts.Wait(id, () => ReserveLater(id, book, wanted, tenant, done)))
        {
            return;
        }

        KeepFixed(id, book);
        NetworkView? network = context.Table.Network(id);
        if (network is { IsIpamOnly: true })
        {
            IpamOnlyNetworks.KeepHostsOut(context, book);
        }

        string title = network is { IsIpamOnly: false } ? network.Title : $"subnet {book.Subnet}";
        if (network is { Closing: true })
        {
            done(null, $"network {network.Record.Name} is being removed: use another");
        }
        else if (network is { NameLoses: true })
        {
            done(null, $"{title} was made on two hosts at once, and the other one stays: remove this one and use the other");
        }
        else if (context.Table.SubnetWinner(id) is { } winner)
        {
            done(null, $"{title} overlaps {winner.Title}, made on "
                + $"{context.Table.NameOf(winner.Creator)} at the same time, which stays: remove one of the two");
        }
        else if (wanted is { } address)
        {
            ReserveWanted(id, book, title, address, tenant, done);
        }
        else if (book.FormerOf(tenant.Container) is { } former)
        {
            book.Reserve(former, context.Now, tenant.Container, tenant.ByLabel);
            done(former, "");
        }
        else if (book.FindFree() is { } free)
        {
            book.GoOnBehind(free);
            book.Reserve(free, context.Now, tenant.Container, tenant.ByLabel);
            done(free, "");
        }
        else
        {
            context.Requester.Acquire(
                SpaceId.Of(id),
                null,
                32,
                context.Now,
                refusal => ReserveFound(id, book, title, tenant, refusal, done),
                () => book.FindRecentlyReleased() is not null,
                book.Subnets.Further.IsEmpty && !book.IsLimited ? [] : [.. book.Ranges]);
        }
    }

    /// <summary>Says who has an address, as the donor's answer to a host that wants it.</summary>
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
        return context.Allocators.Find(id) is not { } book ? $"{self} does not own address {text}"
            : AuxiliaryName(id, address) is { } auxiliary
                ? $"address {text} is reserved for {auxiliary}, which is outside of Docker: the network was made with --aux-address {auxiliary}={text}"
            : address == book.GatewayFor(address) ? $"address {text} is reserved: it is the gateway of {Subnet(id, book, address)}"
            : book.IsSpecial(address) && HostAt(address) is { } host ? $"address {text} is that of host {host}: choose another --ip"
            : book.IsSpecial(address) ? $"address {text} is reserved in every subnet: it is the first or the last of {Subnet(id, book, address)}"
            : book.State(address)?.Phase switch
            {
                null => $"address {text} no longer belongs to {self}: try again",
                _ when pools.Find(id) is not null => $"address {text} is asked for twice: each --aux-address needs an address of its own",
                _ when context.Table.Network(id) is { IsIpamOnly: true } => $"address {text} is in use on {self}, on a network of another driver",
                _ => $"address {text} is reserved on {self} for a container that is starting",
            };
    }

    private void KeepFixed(NetworkId id, AddressAllocator book)
    {
        if (context.Table.Network(id) is { } network)
        {
            book.KeepFixed(network.Uses);
        }
    }

    private string Text(NetworkId id, uint address) => context.Table.Network(id)?.Record.TextOf(address) ?? Ipv4.ToText(address);

    private string Subnet(NetworkId id, AddressAllocator book, uint address) =>
        context.Table.Network(id)?.Record is { HasIpv4: false } record ? record.Subnets : SubnetOf(book, address).ToString();

    private static Block SubnetOf(AddressAllocator book, uint address) => book.Subnets.Holding(address) ?? book.Subnet;

    private string? HostAt(uint address) => context.Table.Nodes.Values
        .FirstOrDefault(host => host.Vtep.AddressFamily == System.Net.Sockets.AddressFamily.InterNetwork && Ipv4.ToUnit(host.Vtep) == address)?.Name;

    private string? AuxiliaryName(NetworkId id, uint address) =>
        context.Table.Network(id)?.Record.Excluded.Where(excluded => excluded.Address == address).Select(excluded => excluded.Name).FirstOrDefault();

    /// <summary>Docker takes the auxiliary addresses of each network that it makes, and so of each mirror, before it makes it.</summary>
    private bool IsMirroring(NetworkId id, uint address) => AuxiliaryName(id, address) is not null && !networks.IsBound(id);

    private AddressAllocator? OpenAllocator(NetworkId id) =>
        context.Allocators.Find(id)
        ?? (context.Table.Network(id) is { Closing: false } network
            ? context.Allocators.Open(id, network.Record, context.Now)
            : null);

    private void RequestGateway(long request, NetworkId id, AddressAllocator book, Block subnet, uint? wanted)
    {
        uint known = book.GatewayFor(subnet.Start);
        if (wanted is { } gateway && gateway != known)
        {
            if (pools.Find(id) is not { } pool || !subnet.Contains(gateway))
            {
                context.Outbox.Refuse(request, $"the gateway of {subnet} is {Ipv4.ToText(known)} on all hosts, not {Ipv4.ToText(gateway)}: leave out --gateway");
                return;
            }

            pools.MoveGateway(pool, gateway);
        }

        context.Outbox.Reply(request, new AddressGranted(wanted ?? known, subnet));
    }

    private void ReserveLater(NetworkId id, AddressAllocator book, uint? wanted, Tenant tenant, Action<uint?, string> done)
    {
        if (context.Allocators.Find(id) == book)
        {
            Reserve(id, book, wanted, tenant, done);
        }
        else
        {
            done(null, $"the network with the subnet {book.Subnet} was removed a moment ago");
        }
    }

    private void ReserveWanted(NetworkId id, AddressAllocator book, string title, uint address, Tenant tenant, Action<uint?, string> done)
    {
        if (book.Subnets.Holding(address) is null || book.IsSpecial(address))
        {
            done(null, book.IsSpecial(address)
                ? DescribeUse(id, address)
                : $"address {Text(id, address)} is outside of {title}: choose one in it");
            return;
        }

        bool ours = context.Ledger.Space(SpaceId.Of(id)).Covering(Block.Single(address)) is not null;
        if (book.IsVacant(address))
        {
            book.Reserve(address, context.Now, tenant.Container, tenant.ByLabel);
            done(address, "");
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
                    book.Reserve(address, context.Now, tenant.Container, tenant.ByLabel);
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

    /// <summary>What rests here comes before what rests elsewhere; both only when nobody that can be asked has a free one.</summary>
    private void ReserveFound(NetworkId id, AddressAllocator book, string title, Tenant tenant, string? refusal, Action<uint?, string> done)
    {
        if ((book.FindFree() ?? book.FindRecentlyReleased()) is { } found)
        {
            book.GoOnBehind(found);
            book.Reserve(found, context.Now, tenant.Container, tenant.ByLabel);
            done(found, "");
        }
        else
        {
            string where = book.IsLimited ? $" in its range {string.Join(", ", book.Ranges)}" : "";
            done(null, $"{title} has no free address{where}: {refusal ?? "another container took the last one"} ({_exhaustion.Describe(id, book)})");
        }
    }

    /// <summary>Whoever has it would be asked in vain. One that can be reached knows better than this host whether it still has it.</summary>
    private bool IsTakenOutOfReach(NetworkId id, uint address) =>
        context.Table.Endpoints(id).At(address).Any(endpoint => endpoint.Owner != context.Self && !context.Requester.Peers.Contains(endpoint.Owner));
}

/// <summary>The container that an address is for.</summary>
/// <param name="Container">The engine's id of it; empty when that is not known.</param>
public readonly record struct Tenant(string Container, bool ByLabel);
