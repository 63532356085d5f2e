using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Ipam;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Endpoints;

/// <summary>This host's endpoints: created with a reserved address, replicated from Join on, and deleted.</summary>
public sealed class EndpointService(MeshContext context, NetworkService networks, AddressService addresses)
{
    private readonly SortedDictionary<EndpointId, OwnEndpoint> _created = [];
    private readonly SortedDictionary<EndpointId, TimeSpan> _madeAt = [];

    /// <summary>The network of each endpoint in our log, to find its record key without a scan.</summary>
    private readonly SortedDictionary<EndpointId, NetworkId> _networkOf = [];
    private ulong _allocations;

    public void Load(OwnEndpoint endpoint) => _created[endpoint.Id] = endpoint;

    /// <summary>An endpoint of our own log, at start.</summary>
    public void Load(RecordKey key) => _networkOf[key.EndpointId] = key.NetworkId;

    /// <summary>Endpoints of ours on a network, created or joined.</summary>
    public bool HasAny(NetworkId network) =>
        _created.Values.Any(endpoint => endpoint.Network == network)
        || context.Journal.Log.OfKind(RecordKind.Endpoint, network).Any();

    public bool Has(EndpointId id) => Find(id) is not null;

    public void Create(long request, BindAddress asked)
    {
        if (Find(asked.Endpoint) is { } known)
        {
            Confirm(request, known);
        }
        else if (networks.Find(asked.EngineNetworkId) is not { } binding || context.Allocators.Find(binding.Network) is not { } allocator)
        {
            context.Outbox.Refuse(request, "this network was removed from the mesh: remove it here too with 'docker network rm', then create it again", RefusalCode.Missing);
        }
        else if (context.Table.Network(binding.Network) is { Closing: true } closing)
        {
            context.Outbox.Refuse(request, $"network {closing.Record.Name} is being removed: use another", RefusalCode.Missing);
        }
        else if ((asked.Address ?? PlaceOf(binding.Network, asked.Ipv6)) is not { } address)
        {
            context.Outbox.Refuse(request, $"'{asked.Ipv6}' is not an address of this network: leave out --ip6", RefusalCode.BadArgument);
        }
        else if (allocator.State(address) is not { Phase: AddressPhase.Reserved }
            && context.Settings.Sabotage != Sabotage.CreateWithoutReservation)
        {
            context.Outbox.Refuse(request, allocator.IsSpecial(address)
                ? addresses.DescribeUse(binding.Network, address)
                : $"the reservation of address {Ipv4.ToText(address)} on this host has expired: try again", RefusalCode.AddressUnavailable);
        }
        else if ((Ipv6Refusal(binding.Network, address, asked.Ipv6)
            ?? EndpointMacs.Refusal(context, binding.Network, asked.Mac, mayBeCopy: true)) is { } refusal)
        {
            context.Outbox.Refuse(request, refusal, RefusalCode.AddressUnavailable);
        }
        else
        {
            string containerName = allocator.State(address)?.Name ?? "";
            OwnEndpoint endpoint = Make(asked.Endpoint, binding.Network, allocator, address, asked.Mac);
            _created[endpoint.Id] = endpoint;
            context.Outbox.WriteForHost(Buckets.Endpoint, Key(endpoint.Id), endpoint.Encode());
            Confirm(request, endpoint, containerName);
        }
    }

    public void Join(long request, JoinEndpoint asked)
    {
        context.Copies.Note(asked.ContainerId);
        if (Find(asked.Endpoint) is not { } endpoint)
        {
            context.Outbox.Refuse(request, "meshnet does not know this endpoint, because it was created before meshnet's store was lost: try again", RefusalCode.Expired);
        }
        else if (endpoint.Record.Name.Length > 0 && (asked.Name.Length == 0 || asked.Name == endpoint.Record.Name)
            && endpoint.Record.ContainerId.Length > 0)
        {
            // It took its name at CreateEndpoint.
            if (asked.Allow is not null)
            {
                Publish(endpoint with { Record = endpoint.Record with { Allow = asked.Allow } });
            }

            Confirm(request, endpoint);
        }
        else if (EndpointNames.ContainerRefusal(context, endpoint.Network, endpoint.Id, asked.Name, KindOf(endpoint.Network, asked.IsNameGenerated)) is { } refusal)
        {
            context.Outbox.Refuse(request, refusal, RefusalCode.NameTaken);
        }
        else
        {
            EndpointRecord record = Named(endpoint, asked.Name, KindOf(endpoint.Network, asked.IsNameGenerated)) with { ContainerId = asked.ContainerId };
            record = record with { Allow = asked.Allow ?? record.Allow };
            if (record.Aliases.IsEmpty && asked.ContainerId.Length > 0)
            {
                // The short id is an alias of every container. The other aliases follow with DescribeEndpoint.
                record = record with { Aliases = [EndpointRecord.ShortId(asked.ContainerId)], Health = EndpointHealth.Joining };
            }

            Publish(endpoint with { Record = record });
            Confirm(request, endpoint);
        }
    }

    public void Restrict(long request, RestrictEndpoint asked)
    {
        if (Find(asked.Endpoint) is { Record.ContainerId.Length: 0 } endpoint)
        {
            Publish(endpoint with { Record = endpoint.Record with { Allow = asked.Allow } });
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    public void DescribeEgress(long request, DescribeEgress asked)
    {
        if (Find(asked.Endpoint) is { Record: var record } endpoint
            && record.Labels.Find(ContainerLabels.EgressToHosts) != asked.List)
        {
            Publish(endpoint with { Record = record with { Labels = record.Labels.WithEgress(asked.List) } });
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    public void Describe(long request, DescribeEndpoint asked)
    {
        context.Copies.Note(asked.ContainerId);
        if (Find(asked.Endpoint) is { } endpoint)
        {
            EndpointRecord record = endpoint.Record;
            EndpointKind kind = asked.IsJob ? EndpointKind.Job : KindOf(endpoint.Network, asked.IsNameGenerated);
            ulong lamport = asked.Name == record.Name ? record.Lamport
                : EndpointNames.TakeoverStamp(context, endpoint.Network, endpoint.Id, asked.Name, kind) ?? context.NextLamport();
            record = record with
            {
                Name = asked.Name,
                Kind = kind,
                Lamport = lamport,
                ContainerId = asked.ContainerId,
                Aliases = asked.Aliases,
                Health = asked.Health,
                Ports = asked.Ports,
                Allow = asked.Allow,
                Labels = asked.Labels.WithEgress(record.Labels.Find(ContainerLabels.EgressToHosts)),
            };
            Publish(endpoint with
            {
                Record = record with
                {
                    Ingress = IngressService.Claim(
                        context.Table.Network(endpoint.Network), endpoint.Id, record, asked.Ingress, context.NextLamport),
                },
            });
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    public void Describe(long request, DescribeSharers asked)
    {
        if (Find(asked.Endpoint) is { } endpoint)
        {
            Publish(endpoint with { Record = endpoint.Record with { Sharers = [.. asked.Sharers.Take(StackSharer.PerStackMax)] } });
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    /// <summary>The endpoints stay, with their addresses, until Docker confirms their end (R4).</summary>
    public void Report(long request, ReportExits asked)
    {
        foreach ((EndpointId id, string container) in asked.Exited)
        {
            if (Find(id) is { Record: var record } endpoint)
            {
                Publish(endpoint with
                {
                    Record = record.ContainerId == container
                        ? record with { Health = EndpointHealth.Exited }
                        : record with { Sharers = record.Sharers.RemoveAll(sharer => sharer.ContainerId == container) },
                });
            }
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    /// <summary>Publishes the multicast groups that this host's endpoints listen to.</summary>
    public void Describe(long request, DescribeListening asked)
    {
        if (asked.Groups.IsEmpty || !HasAny(asked.Network))
        {
            StopListening(asked.Network);
        }
        else
        {
            context.Journal.Put(RecordKey.Listening(asked.Network), new ListeningRecord([.. asked.Groups.Take(ListeningRecord.GroupsMax)]).Encode());
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    /// <summary>Publishes the ingress ports that this host has opened.</summary>
    public void Describe(long request, DescribeIngress asked)
    {
        context.Journal.Put(RecordKey.Ingress, asked.Ports.Encode());
        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    public void Delete(long request, DeleteEndpoint asked)
    {
        if (Find(asked.Endpoint) is { } endpoint)
        {
            End(endpoint);
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    public void Attach(long request, AttachContainer asked)
    {
        context.Copies.Note(asked.ContainerId);
        if (Find(asked.Endpoint) is { } known)
        {
            if (known.Record.Health == EndpointHealth.Exited)
            {
                // The container runs again, and may look up its own name before it is described.
                Publish(known with { Record = known.Record with { Health = EndpointHealth.Joining } });
            }

            Confirm(request, known);
            return;
        }

        if (context.Table.OpenByName(asked.NetworkName) is not { } network)
        {
            context.Outbox.Refuse(
                request,
                ShellCommand.Of($"network {asked.NetworkName} not found: see 'meshnet network ls', or make it with 'docker network create -d meshnet --ipam-driver meshnet ")
                    + $"{(asked.NetworkName.StartsWith('-') ? "-- " : "")}{ShellCommand.Word(asked.NetworkName)}'",
                RefusalCode.Missing);
            return;
        }

        EndpointKind kind = asked.IsJob ? EndpointKind.Job : KindOf(network.Id, asked.IsNameGenerated);
        if (AttachRefusal(network, asked, kind) is { } refusal)
        {
            context.Outbox.Refuse(request, refusal, RefusalCode.NameTaken);
            return;
        }

        AddressAllocator allocator = context.Allocators.Open(network.Id, network.Record, context.Now);
        addresses.Reserve(network.Id, allocator, asked.Address, new(asked.ContainerId, ByLabel: true, asked.Name), (address, reason) =>
        {
            if (address is not { } granted)
            {
                context.Outbox.Refuse(request, reason, RefusalCode.AddressUnavailable);
                return;
            }

            if (Find(asked.Endpoint) is { } faster)
            {
                // An earlier request for this endpoint was granted while this one waited for a block of addresses.
                allocator.Hold(granted, context.Now);
                allocator.Forget(asked.ContainerId);
                Confirm(request, faster);
                return;
            }

            OwnEndpoint endpoint = Make(asked.Endpoint, network.Id, allocator, granted, asked.Mac);
            endpoint = endpoint with
            {
                Record = Named(endpoint, asked.Name, kind) with { ContainerId = asked.ContainerId, Aliases = asked.Aliases, Allow = asked.Allow, Health = asked.Health },
            };
            Publish(endpoint);
            Confirm(request, endpoint);
        });
    }

    private string? AttachRefusal(NetworkView network, AttachContainer asked, EndpointKind kind) =>
        context.Copies.AttachRefusal(network, asked.Endpoint)
        ?? EndpointNames.ContainerRefusal(context, network.Id, asked.Endpoint, asked.Name, kind)
        ?? EndpointMacs.Refusal(context, network.Id, asked.Mac);

    /// <summary>Deletes all endpoints of this host, after its removal from the mesh.</summary>
    public void EndAll()
    {
        foreach (OwnEndpoint endpoint in Joined().Concat(_created.Values).ToArray())
        {
            End(endpoint);
        }
    }

    /// <summary>Deletes endpoints that the engine no longer has, and expires unused reservations (R4).</summary>
    public void Reconcile(ReconcileEngine listing)
    {
        if (listing.Containers is not null)
        {
            context.Copies.Follow(listing.Containers);
        }

        HashSet<(NetworkId Network, uint Address)> stale = [];
        foreach (OwnEndpoint endpoint in Joined().Concat(_created.Values).ToArray())
        {
            if (endpoint.Record.Kind is not (EndpointKind.Host or EndpointKind.Client) && !listing.Endpoints.Contains(endpoint.Id)
                && _madeAt.GetValueOrDefault(endpoint.Id) < listing.ListedAt)
            {
                End(endpoint);
                stale.Add((endpoint.Network, endpoint.Record.Address));
            }
        }

        ILookup<NetworkId?, uint> unrecorded = listing.Unrecorded.ToLookup(used => networks.Find(used.EngineNetworkId)?.Network, used => used.Address);
        foreach (NetworkView network in context.Table.Networks.Where(network => network.IsIpamOnly ? networks.IsBound(network.Id) : unrecorded.Contains(network.Id)))
        {
            Retain(network, network.IsIpamOnly ? listing.Addresses : unrecorded[network.Id], listing.ListedAt, stale);
        }

        foreach ((NetworkId network, AddressAllocator allocator) in context.Allocators.All)
        {
            HashSet<uint> inUse = [.. listing.Addresses, .. unrecorded[network]];
            uint[] expired =
            [
                .. allocator.States
                    .Where(pair => pair.Value.Phase == AddressPhase.Reserved && pair.Value.Until <= listing.ListedAt && !inUse.Contains(pair.Key))
                    .Select(pair => pair.Key),
            ];
            foreach (uint address in expired)
            {
                allocator.Hold(address, context.Now);
            }

            if (listing.Containers is { } containers)
            {
                allocator.ForgetAllBut(containers);
            }
        }
    }

    /// <summary>Reserves addresses that containers use but this host has no record of, because its store was lost or rolled back, or the reservation expired.</summary>
    /// <param name="stale">Addresses that this listing has freed. No release by Docker has outdated their use.</param>
    private void Retain(
        NetworkView network, IEnumerable<uint> used, TimeSpan listedAt, HashSet<(NetworkId, uint)> stale)
    {
        AddressAllocator allocator = context.Allocators.Open(network.Id, network.Record, context.Now);
        foreach (uint address in used.Where(allocator.IsVacant))
        {
            AddressState? state = allocator.State(address);
            bool isReleasedSince = state is { Phase: AddressPhase.Held } && state.ReleasedAt > listedAt;
            if (!isReleasedSince || stale.Contains((network.Id, address)))
            {
                allocator.Reserve(address, context.Now, state?.Container ?? "");
            }
        }
    }

    internal OwnEndpoint Make(EndpointId id, NetworkId network, AddressAllocator allocator, uint address, MacAddress? mac)
    {
        FreeSpace space = context.Ledger.Space(SpaceId.Of(network));
        ulong version = space.Covering(Block.Single(address)) is { } block ? space.Owned[block] : 0;
        MacAddress chosen = mac ?? EndpointMacs.For(context, _created.Values, network, address);
        allocator.Bind(address, id);
        _madeAt[id] = context.Now;
        EndpointRecord record = new(
            "", context.NextLamport(), address, chosen, version, ++_allocations, "", [], EndpointHealth.None);
        return new(id, network, record);
    }

    internal void Publish(OwnEndpoint endpoint)
    {
        if (_created.Remove(endpoint.Id))
        {
            context.Outbox.WriteForHost(Buckets.Endpoint, Key(endpoint.Id), null);
        }

        context.Allocators.Find(endpoint.Network)?.Forget(endpoint.Record.ContainerId);
        _networkOf[endpoint.Id] = endpoint.Network;
        context.Journal.Put(RecordKey.Endpoint(endpoint.Network, endpoint.Id), endpoint.Record.Encode());
    }

    internal void End(OwnEndpoint endpoint)
    {
        if (_created.Remove(endpoint.Id))
        {
            context.Outbox.WriteForHost(Buckets.Endpoint, Key(endpoint.Id), null);
        }

        _madeAt.Remove(endpoint.Id);
        _networkOf.Remove(endpoint.Id);
        context.Journal.Delete(RecordKey.Endpoint(endpoint.Network, endpoint.Id));
        if (!HasAny(endpoint.Network))
        {
            StopListening(endpoint.Network);
        }

        if (context.Allocators.Find(endpoint.Network) is { } allocator
            && allocator.State(endpoint.Record.Address) is { Phase: AddressPhase.Bound } state
            && state.Endpoint == endpoint.Id)
        {
            allocator.Hold(endpoint.Record.Address, context.Now, endpoint.Record.ContainerId, endpoint.Record.Name);
        }
    }

    private void StopListening(NetworkId network)
    {
        if (context.Journal.Value(RecordKey.Listening(network)) is not null)
        {
            context.Journal.Delete(RecordKey.Listening(network));
        }
    }

    private OwnEndpoint? Find(EndpointId id) =>
        _created.GetValueOrDefault(id) ?? (_networkOf.TryGetValue(id, out NetworkId network) ? Joined(network, id) : null);

    private OwnEndpoint? Joined(NetworkId network, EndpointId id) =>
        context.Journal.Value(RecordKey.Endpoint(network, id)) is { } value ? new(id, network, EndpointRecord.Decode(value)) : null;

    internal IEnumerable<OwnEndpoint> Joined() =>
        context.Journal.Log.OfKind(RecordKind.Endpoint)
            .Select(entry => new OwnEndpoint(entry.Key.EndpointId, entry.Key.NetworkId, EndpointRecord.Decode(entry.Value!)));

    /// <summary>The allocator address that an IPv6 address maps to; null if it is not on the network.</summary>
    private uint? PlaceOf(NetworkId id, IPAddress? address) =>
        address is not null && context.Table.Network(id)?.Record is { Ipv6: { } subnet } record && subnet.TryFind(address, record.Ipv4Subnets, out uint place) ? place : null;

    private string? Ipv6Refusal(NetworkId id, uint address, IPAddress? ipv6) =>
        ipv6 is not null && context.Table.Network(id) is { } network ? Ipv6Addresses.Mismatch(network.Record, address, ipv6) : null;

    internal void Confirm(long request, OwnEndpoint endpoint, string containerName = "") =>
        context.Outbox.Reply(request, new EndpointBound(endpoint.Network, endpoint.Id, endpoint.Record.Address, endpoint.Record.Mac)
        {
            Ipv6 = context.Table.Network(endpoint.Network)?.Record.Ipv6TextOf(endpoint.Record.Address) ?? "",
            ContainerName = containerName,
            NetworkName = context.Table.Network(endpoint.Network)?.Record.Name,
        });

    private EndpointKind KindOf(NetworkId network, bool isNameGenerated) => EndpointNames.KindOf(context.Table.Network(network), isNameGenerated);

    internal EndpointRecord Named(OwnEndpoint endpoint, string name, EndpointKind kind) => name == endpoint.Record.Name ? endpoint.Record : endpoint.Record with
    {
        Name = name,
        Kind = kind,
        Lamport = EndpointNames.TakeoverStamp(context, endpoint.Network, endpoint.Id, name, kind) ?? endpoint.Record.Lamport,
    };

    private static byte[] Key(EndpointId id)
    {
        WireWriter writer = new(16);
        writer.Endpoint(id);
        return writer.ToArray();
    }
}
