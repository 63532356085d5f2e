using MeshNet.Protocol.Ipam;

namespace MeshNet.Protocol.Networks;

/// <summary>Creates, mirrors and closes networks.</summary>
public sealed class NetworkService(
    MeshContext context, PoolService pools, Subnets subnets, Ipv6Subnets ipv6, ExpectedMirrors mirrors, Encryption encryption,
    NetworkBindings bindings, WithheldMirrors withheld)
{
    /// <summary>Each is a route in every container of the network.</summary>
    /// <limit of="Networks" beyond="refused">IPv4 subnets of a network</limit>
    private const int SubnetsMax = 16;

    private readonly NetworkDrafts _drafts = new(context, pools, subnets, ipv6);
    private readonly NetworkBindings _bindings = bindings;
    private readonly LostNetworks _lost = new();

    public NetworkHandles Handles => field ??= new(context, _bindings, _drafts, mirrors, Uses, pools.Former);

    public FormerSubnets FormerSubnets => pools.Former;

    public OwnUses Uses { get; } = new(context);

    /// <inheritdoc cref="MeshView.Withheld"/>
    public ImmutableSortedSet<NetworkId> Withheld => withheld.All;

    /// <inheritdoc cref="NetworkBindings.Revision"/>
    public ulong Revision => _bindings.Revision + withheld.Revision;

    /// <inheritdoc cref="NetworkBindings.Named"/>
    public ImmutableSortedDictionary<string, NetworkId> Bindings => _bindings.Named;

    public IReadOnlyCollection<NetworkBinding> Bound => _bindings.All;

    public void Load(NetworkBinding binding)
    {
        _bindings.Load(binding);
        if (binding.Draft is { } draft)
        {
            _drafts.ResumeAfter(draft);
            context.Allocators.Open(binding.Network, draft, context.Now);
        }
    }

    /// <summary>A network of our own log, at start: its VNI and its subnet are in use.</summary>
    public void Load(NetworkRecord record) => _drafts.ResumeAfter(record);

    public void Advance(bool mayPublish)
    {
        withheld.Advance();
        mirrors.Races.Advance();
        Uses.Advance();
        if (mayPublish)
        {
            Handles.Advance();
        }
    }

    /// <summary>Takes over another node's network record, byte for byte, and the duty to delete it later.</summary>
    public void Inherit(LogEntry entry)
    {
        NetworkRecord record = NetworkRecord.Decode(entry.Value!);
        if (!record.Traits.HasFlag(NetworkTraits.IpamOnly))
        {
            context.Journal.Put(entry.Key, entry.Value!);
            _drafts.ResumeAfter(record);
        }
    }

    /// <summary>Binds another driver's engine network to the space that its addresses come from.</summary>
    public void BindIpamOnly(string engineNetworkId, NetworkId space) => _bindings.Keep(new NetworkBinding(engineNetworkId, space, Draft: null));

    public NetworkBinding? Find(string engineNetworkId) => _bindings.Find(engineNetworkId);

    public void Bind(long request, BindNetwork asked)
    {
        if (Find(asked.EngineNetworkId) is { } bound)
        {
            context.Outbox.Reply(request, new NetworkBound(bound.Network));
        }
        else if (MirroredBy(asked) is { } mirrored)
        {
            BindMirror(request, asked.EngineNetworkId, mirrored);
        }
        else if ((DriverOptionRules.Check(asked.Options, asked.Internal) ?? encryption.Error(asked.DriverOptions)) is { } wrong)
        {
            context.Outbox.Refuse(request, wrong, RefusalCode.BadArgument);
        }
        else if (asked.Subnet is not { } subnet)
        {
            BindIpv6Only(request, asked);
        }
        else if (TooMany(asked.Further.Length + 1) is { } excess)
        {
            context.Outbox.Refuse(request, excess, RefusalCode.LimitReached);
        }
        else if (pools.FindBySubnet(subnet) is not { } pool)
        {
            context.Outbox.Refuse(request, Unpooled(subnet), RefusalCode.Expired);
        }
        else if (asked.Further.Select(further => further.Subnet).FirstOrDefault(
            other => !pool.Subnets.All.Contains(other) && pools.FindBySubnet(other) is null) is { PrefixLength: > 0 } missing)
        {
            context.Outbox.Refuse(request, Unpooled(missing), RefusalCode.Expired);
        }
        else
        {
            BindNew(request, asked, pool);
        }
    }

    /// <summary>
    /// A creation with a pool of its own is a user's. Engines before 25 may create a mirror and a user's equal network
    /// at once, both with the mirror's pool.
    /// </summary>
    private NetworkView? MirroredBy(BindNetwork asked)
    {
        if (asked.Subnet is not { } subnet)
        {
            return mirrors.Find(asked);
        }

        return pools.FindBySubnet(subnet) is not null
            ? null
            : mirrors.Find(asked)
                ?? context.Table.Overlapping(subnet).OrderBy(one => one.Closing).FirstOrDefault(IsEqual);

        bool IsEqual(NetworkView network) => !network.IsIpamOnly
            && (network.Record.Subnet, network.Record.Internal) == (subnet, asked.Internal)
            && DriverOption.Normalize(network.Record.Options).SequenceEqual(asked.Options);
    }

    private static string? TooMany(int subnets) =>
        subnets > SubnetsMax ? $"the network would have {subnets} IPv4 subnets: choose at most {SubnetsMax}, and larger ones" : null;

    private string Unpooled(Block subnet) => context.Table.OpenOverlapping(subnet) is { IsIpamOnly: true } ipamOnlyNetwork
        ? $"subnet {subnet} is used by another driver's networks, such as one on {context.Table.NameOf(ipamOnlyNetwork.Owner)}: choose another --subnet"
        : $"the subnet {subnet} does not come from meshnet's IPAM driver: create the network with --ipam-driver meshnet";

    public void Name(long request, NameNetwork asked)
    {
        if (Find(asked.EngineNetworkId) is not { } binding)
        {
            context.Outbox.Refuse(
                request,
                $"this host has no record of network {asked.Name}. After a restore, wait until all hosts answer. "
                    + "Otherwise it was removed while this host was out of the mesh, or is from an earlier mesh",
                RefusalCode.Unsupported);
        }
        else if (binding.Draft is null)
        {
            context.Outbox.Reply(request, new NetworkBound(binding.Network));
        }
        else if (context.Table.OpenByName(asked.Name)?.Record.Name != asked.Name && NameTaken(asked.Name) is { } reason)
        {
            context.Outbox.Refuse(request, reason, RefusalCode.NameTaken);
        }
        else
        {
            NetworkTraits traits = asked.Traits | binding.Draft.Traits;
            NetworkRecord named = binding.Draft with { Name = asked.Name, Labels = asked.Labels, Traits = traits };
            context.Outbox.Reply(request, Handles.Name(binding with { Draft = named }));
        }
    }

    /// <summary>Binds an engine network to the equal mesh network. Its draft is dropped, which is safe: no address is allocated before a network has its name.</summary>
    public void Adopt(long request, AdoptNetwork asked)
    {
        if (Find(asked.EngineNetworkId) is { } bound && bound.Network == asked.Network)
        {
            context.Outbox.Reply(request, new NetworkBound(bound.Network));
        }
        else if (Find(asked.EngineNetworkId) is not null && asked.Named is { } named)
        {
            Name(request, named);
        }
        else if (context.Table.Network(asked.Network) is not { Closing: false } network)
        {
            context.Outbox.Refuse(request, "the network was removed from the mesh a moment ago", RefusalCode.Missing);
        }
        else if (Find(asked.EngineNetworkId) is { Draft: null } other)
        {
            context.Outbox.Refuse(request, $"it is already bound to network {context.Table.Network(other.Network)?.Record.Name ?? other.Network.ToString()}", RefusalCode.InUse);
        }
        else
        {
            if (Find(asked.EngineNetworkId) is { } draft)
            {
                Handles.Forget(draft);
            }

            BindMirror(request, asked.EngineNetworkId, network);
        }
    }

    public void Unbind(long request, UnbindNetwork asked)
    {
        if (Find(asked.EngineNetworkId)?.Draft is { } draft && context.Table.OpenByName(draft.Name) is { } redefined)
        {
            Withhold(redefined.Id, asked);
        }

        bool isWithdrawn = mirrors.Races.Remove(asked.EngineNetworkId);
        if (Release(asked.EngineNetworkId) is not { } released || isWithdrawn)
        {
            context.Outbox.Reply(request, Acknowledged.Instance);
            return;
        }

        if (asked.IsReplacement)
        {
            Uses.EndClaim(released);
            Withhold(released, asked);
            context.Outbox.Reply(request, Acknowledged.Instance);
            return;
        }

        NetworkView? network = context.Table.Network(released);
        if (asked.IsPrune && network is { Closing: false } && !KeepLabel.MayPrune(context.Self, network))
        {
            Withhold(released, asked);
            context.Outbox.Refuse(request, $"network {network.Record.Name} outlives a prune here", RefusalCode.InUse);
            return;
        }

        string? refusal = network is { Closing: false } ? TryClose(network) : null;
        if (refusal is not null && !network!.NameLoses)
        {
            Withhold(released, asked);
        }

        // A network that lost its name is removed from an engine without a user's request, and lives on where it has containers (R16).
        context.Outbox.Reply(request, refusal is null || network!.NameLoses ? Acknowledged.Instance : new Refused(refusal, RefusalCode.InUse));
    }

    public void Create(long request, CreateNetwork asked)
    {
        string? invalid = NetworkName.Check(asked.Name) ?? DriverOptionRules.Check(asked.Options, asked.Internal);
        if ((invalid ?? NameTaken(asked.Name) ?? encryption.Error(asked.DriverOptions)) is { } reason)
        {
            context.Outbox.Refuse(request, reason, invalid is null ? RefusalCode.NameTaken : RefusalCode.Invalid);
            return;
        }

        if (asked.Ipv6 == "" || asked is { Ipv6: null, LeavesOutIpv4: true })
        {
            asked = asked with { Ipv6 = ipv6.ChooseAutomatic(pools.Former.Ipv6Of(asked.Name)).ToString() };
        }

        if (asked.LeavesOutIpv4)
        {
            string? refusal = ipv6.FindIpv6Only(asked.Ipv6!, gateway: null, out Ipv6Subnet subnet, out uint gateway);
            CreateIn(refusal is null ? pools.Found(subnet.Offsets, gateway) : null, refusal ?? "", request, asked with { Ipv6 = subnet.ToString() });
        }
        else
        {
            ImmutableArray<string> wanted = [asked.Subnet, .. asked.Further];
            string ranged = wanted.FirstOrDefault(subnet => PoolService.FindRange(subnet, asked.Range, out _) is null, asked.Subnet);
            if ((PoolService.FindRange(ranged, asked.Range, out Block? range) ?? TooMany(wanted.Length)) is { } wrong)
            {
                context.Outbox.Refuse(request, wrong, RefusalCode.Invalid);
                return;
            }

            wanted = wanted is [string only] ? [pools.PreferFormer(asked.Name, only)] : wanted;
            pools.MakeAll(wanted, range, (pool, refusal) => CreateIn(pool, refusal, request, asked));
        }
    }

    private void CreateIn(ProvisionalPool? pool, string refusal, long request, CreateNetwork asked)
    {
        if (pool is null)
        {
            context.Outbox.Refuse(request, refusal, RefusalCode.SubnetUnavailable);
            return;
        }

        // A host cannot have both the network and a bridge of its name, so that bridge may have the same subnets.
        string bridge = TakenSubnet.HolderOf(asked.Name, "bridge");
        string? ipv6Fault = ipv6.Find(
            asked.Ipv6, pool, gateway: null, asked.DriverOptions.Mtu, out Ipv6Subnet? ipv6Subnet, yielding: bridge);
        if ((subnets.Error(pool.Subnets, bridge)
            ?? AuxiliaryAddresses.FindFault(pool, asked.Auxiliary) ?? ipv6Fault) is { } error)
        {
            pools.Drop(pool);
            context.Outbox.Refuse(request, error, RefusalCode.SubnetUnavailable);
            return;
        }

        pool = pool with { IsAutomatic = !asked.LeavesOutIpv4 && Subnets.IsAutomatic(asked.Subnet) };
        Draft(request, pool, asked.Internal, asked.Options, asked.Auxiliary, draft =>
        {
            NetworkTraits traits = asked.Subnet.Length > 0 ? NetworkTraits.GatewayLeftOut : NetworkTraits.None;
            traits |= ipv6.TakeTraits(ipv6Subnet);
            _drafts.Publish(pool.Id, draft with { Name = asked.Name, Labels = asked.Labels, Traits = traits | draft.Traits, Ipv6 = ipv6Subnet });
            context.Outbox.Reply(request, new NetworkBound(pool.Id));
        });
    }

    public void Close(long request, CloseNetwork asked)
    {
        if (context.Table.OpenByNameOrId(asked.Name) is not { } network)
        {
            context.Outbox.Reply(request, new Refused($"network {asked.Name} not found: see 'meshnet network ls'", RefusalCode.NotFound));
            return;
        }

        string? refusal = TryClose(network, isDeliberate: true);
        context.Outbox.Reply(request, refusal is null ? Acknowledged.Instance : new Refused(refusal, RefusalCode.InUse));
    }

    /// <summary>Publishes which networks this engine's containers refer to, and deletes stale references (R13).</summary>
    public void Report(long request, ReportNetworkUses asked)
    {
        IEnumerable<NetworkView?> redefined = Handles.Waiting.Select(one => context.Table.OpenByName(one.Draft!.Name));
        IEnumerable<NetworkId> replaced = redefined.OfType<NetworkView>().Select(network => network.Id);
        Uses.Report(asked with { Uses = asked.Uses.RemoveRange(replaced) });
        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    /// <summary>Drops an engine network's binding and returns its mesh network; null if the engine still has that under another id.</summary>
    private NetworkId? Release(string engineNetworkId)
    {
        if (Find(engineNetworkId) is not { } binding)
        {
            return _lost.Take(engineNetworkId, context.Now);
        }

        Handles.Forget(binding);
        return IsBound(binding.Network) ? null : binding.Network;
    }

    /// <summary>Drops bindings that the engine no longer has.</summary>
    public void Reconcile(ImmutableSortedSet<string> engineNetworks, TimeSpan listedAt)
    {
        foreach (NetworkBinding binding in _bindings.MissingIn(engineNetworks, listedAt))
        {
            Handles.Forget(binding);
            if (!IsBound(binding.Network))
            {
                _lost.Add(binding, context.Now);
                withheld.Add(binding.Network);
            }
        }

        mirrors.DropStale();
    }

    public bool IsBound(NetworkId network) => _bindings.IsBound(network);

    /// <summary>Releases the VNI and subnets that a network's creator holds.</summary>
    public void Vacate(NetworkRecord record) => _drafts.Vacate(record);

    public string? NameTaken(string name)
    {
        if (NetworkName.Check(name) is { } wrong)
        {
            return wrong;
        }

        return context.Table.OpenByName(name) is { } other
            ? $"network with name {name} already exists in the mesh ({CaseHint(name, other)}created on {context.Table.CreatedOn(other)})"
            : null;
    }

    private static string CaseHint(string name, NetworkView other) =>
        other.Record.Name == name ? "" : $"as {other.Record.Name}, since names are case-insensitive; ";

    private void BindMirror(long request, string engineNetworkId, NetworkView network)
    {
        mirrors.End(network.Id);
        mirrors.Races.NoteBinding(network.Id, engineNetworkId);
        context.Allocators.Open(network.Id, network.Record, context.Now);
        _bindings.Keep(new NetworkBinding(engineNetworkId, network.Id, Draft: null));
        context.Outbox.Reply(request, new NetworkBound(network.Id));
    }

    /// <summary>Binds an IPv6-only network, for which Docker requested no pool to bind. If it is refused, its pool expires.</summary>
    private void BindIpv6Only(long request, BindNetwork asked)
    {
        if (ipv6.FindIpv6Only(asked.Ipv6 ?? "", asked.Ipv6Gateway, out Ipv6Subnet subnet, out uint gateway) is { } reason)
        {
            context.Outbox.Refuse(request, reason, RefusalCode.SubnetUnavailable);
            return;
        }

        BindNew(request, asked with { Ipv6 = subnet.ToString(), Gateway = gateway }, pools.Found(subnet.Offsets, gateway));
    }

    private void BindNew(long request, BindNetwork asked, ProvisionalPool pool)
    {
        if (subnets.Error(pools.WithAll(pool, asked.Further).Subnets) is { } error)
        {
            context.Outbox.Refuse(request, error, RefusalCode.SubnetUnavailable);
            return;
        }

        if (asked.Gateway != pool.Gateway && pool.Subnet.Contains(asked.Gateway))
        {
            pools.MoveGateway(pool, asked.Gateway);
            pool = pool with { Gateway = asked.Gateway };
        }

        ProvisionalPool whole = pools.WithAll(pool, asked.Further);
        string? ipv6Fault = ipv6.Find(asked.Ipv6, whole, asked.Ipv6Gateway, asked.DriverOptions.Mtu, out Ipv6Subnet? ipv6Subnet, withheld);
        if ((AuxiliaryAddresses.FindFault(whole, asked.Auxiliary) ?? ipv6Fault) is { } fault)
        {
            context.Outbox.Refuse(request, fault, RefusalCode.BadArgument);
            return;
        }

        pools.Join(whole);
        Draft(request, whole, asked.Internal, asked.Options, asked.Auxiliary, draft =>
        {
            NetworkRecord both = draft with { Ipv6 = ipv6Subnet, Traits = draft.Traits | ipv6.TakeTraits(ipv6Subnet) };
            _bindings.Keep(new NetworkBinding(asked.EngineNetworkId, pool.Id, both));
            context.Outbox.Reply(request, new NetworkBound(pool.Id));
        });
    }

    private void Draft(
        long request,
        ProvisionalPool pool,
        bool isInternal,
        ImmutableSortedDictionary<string, string> options,
        ImmutableSortedDictionary<string, string> auxiliary,
        Action<NetworkRecord> done) => _drafts.Make(pool, isInternal, options, auxiliary, (draft, reason) =>
    {
        if (draft is not null)
        {
            bool isAutomatic = pool is { IsAutomatic: true, Further.IsEmpty: true };
            done(draft with { Traits = encryption.TraitsOf(draft.DriverOptions) | (isAutomatic ? NetworkTraits.AnySubnet : NetworkTraits.None) });
        }
        else
        {
            // A retry of this call may have finished first: dockerd resends a call when it misses the reply.
            context.Outbox.Reply(request, IsBound(pool.Id) ? new NetworkBound(pool.Id) : new Refused(reason, RefusalCode.SubnetUnavailable));
        }
    });

    private string? TryClose(NetworkView network, bool isDeliberate = false)
    {
        if (Uses.EndClaim(network.Id))
        {
            network = network with { Uses = network.Uses.Remove(context.Self) };
        }

        string? refusal = ClosingService.TryClose(context, network, isDeliberate);
        if (refusal is null)
        {
            Handles.NoteRemoval(network.Id);
        }

        return refusal;
    }

    private void Withhold(NetworkId network, UnbindNetwork asked)
    {
        if (asked.IsPrune)
        {
            withheld.Remove(network);
        }
        else
        {
            mirrors.End(network);
            withheld.Add(network);
        }
    }
}
