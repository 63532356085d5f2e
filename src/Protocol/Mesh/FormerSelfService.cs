using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Lifecycle;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Mesh;

/// <summary>
/// Takes over from this host's <see cref="FormerIds"/>: their place in the edges' files once they cannot be running,
/// and their clients, exposures and bridges once their removal has freed the addresses. Those are read from the mesh
/// and not from the backup, so a client that was removed in between stays removed (I15).
/// </summary>
internal sealed class FormerSelfService(MeshContext context, MeshServices services, ReadBucket read)
{
    /// <summary>An address may have to come from another host, which is asked this often.</summary>
    private const int PassesMax = 30;

    /// <summary>Keeps the attribute short. The ids that it leaves out are removed too.</summary>
    private const int FurtherMax = 16;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    private readonly HashSet<EndpointId> _reserving = [];
    private TimeSpan _nextPass;
    private int _passes;
    private bool _isFinished = RejoinRows.IsFinished(read, context.Self);

    /// <summary>The host has a new id, under which it has yet to join.</summary>
    public bool IsJoining => Former is not null && context.Journal.Value(RecordKey.Node) is null;

    /// <inheritdoc cref="MeshView.HasNewId"/>
    public bool HasNewId { get; } = context.Former is not null && context.Journal.Value(RecordKey.Node) is null;

    public RejoinStage Stage => Former switch
    {
        null => _isFinished ? RejoinStage.Finished : RejoinStage.None,
        { IsClone: true } => RejoinStage.Clone,
        _ => RejoinStage.Pending,
    };

    public Problem? Problem => Former switch
    {
        null => null,
        _ when IsJoining => MeshProblems.RejoinUnanswered.Raise(""),
        { IsClone: true } => null,
        _ when context.FormerIds.Present.ToArray() is [var first, ..] present =>
            (first.IsInPlace ? MeshProblems.RejoinPending : MeshProblems.RejoinElsewhere)
                .Raise(Name, (host: Name, ids: MeshProblems.Describe(present.Select(one => one.Id)))),
        _ => MeshProblems.RejoinUnsettled.Raise(Name),
    };

    private FormerSelf? Former => context.Former;

    private string Name => context.Table.NameOf(context.Self);

    /// <summary>The standing of a host that nothing else keeps from being a member.</summary>
    public HostStanding OfMember(bool hasMetPeers)
    {
        if (Former is null && context.FormerIds.Predecessors.IsEmpty)
        {
            return HostStanding.Member;
        }

        // A host that was reset after its restore has no row, and is known by its name and address alone.
        IEnumerable<NodeId> known = Former is { IsClone: false }
            ? context.FormerIds.All.Select(former => former.Id)
            : context.FormerIds.Predecessors.Where(host => host != Former?.Id);
        NodeId[] ids = [.. known.Where(host => !IsSettled(host))];
        return new(HostPhase.Member, Problem)
        {
            FormerIds = [.. ids],
            CanRemoveFormer = hasMetPeers && services.Epochs.CanDecide(ids),
        };
    }

    /// <summary>Notes what the former ids have, because their removal hides that.</summary>
    public void BeforeRemoval(RemoveNodes removal)
    {
        if (removal is not { IsReplacement: true, AssertOff: true })
        {
            return;
        }

        NodeId[] named = [.. context.FormerIds.All.Select(one => one.Id).Where(id => removal.Nodes.Contains($"{id}"))];
        if (Former is { } former && named.Length > 0)
        {
            IEnumerable<OwnEndpoint> endpoints =
                from network in context.Table.Networks
                from one in network.Endpoints.Values
                where named.Contains(one.Owner) && !one.IsContainer
                select new OwnEndpoint(one.Id, network.Id, one.Record);
            IEnumerable<ExportedBridge> bridges =
                named.SelectMany(id => context.Table.Bridges.GetValueOrDefault(id, []));

            // An earlier attempt may have noted what has ended since, or what is hidden by now.
            FormerSelf hidden =
                named.Any(context.Admissions.IsOut) ? former : former with { Endpoints = [], Bridges = [] };
            Keep(former with
            {
                Endpoints = [.. endpoints.UnionBy(hidden.Endpoints ?? [], one => one.Id)],
                Bridges = [.. bridges.UnionBy(hidden.Bridges, one => one.Name)],
            });
        }
        else if (Former is null && removal.Nodes is [string text])
        {
            AdoptReplacementOf(text);
        }
    }

    /// <summary>The contact may have heard of a removal and not have rotated the key yet (I13).</summary>
    public void KeepRemovedHostOut()
    {
        if (!IsJoining || !context.Admissions.IsOut(Former!.Id))
        {
            return;
        }

        services.Join.Abandon();
        if (context.Requester.Peers is [var peer, ..])
        {
            services.Epochs.OnRemovalNotice(peer);
        }
    }

    /// <summary>Call it only while this host may allocate.</summary>
    public void Advance()
    {
        if (Former is not { } former || IsJoining)
        {
            return;
        }

        AnnouncePresent();
        ImmutableArray<FormerId> all = context.FormerIds.All;
        foreach (FormerId one in all.Where(one => former.HasKeys && CannotRun(one)))
        {
            context.Edges.TakeOver(one.Id);
        }

        Array.ForEach([.. (former.Endpoints ?? []).Where(IsRevoked)], Drop);
        bool isSettled = IsSettled(former.Id) && all.All(one => IsSettled(one.Id));
        if (isSettled && context.Now >= _nextPass)
        {
            _nextPass = context.Now + s_interval;
            _passes++;
            Array.ForEach([.. Former.Endpoints ?? []], Reserve);
        }

        if (isSettled && Former.Endpoints is null or [])
        {
            Array.ForEach([.. former.Bridges], Export);
            context.Former = null;
            _isFinished = true;
            Write(FormerSelf.Deletion);
            Write(RejoinRows.Finished(context.Self));
        }
    }

    /// <summary>A host whose backup has a removed id joins with a token, and takes over from the next id.</summary>
    private void AdoptReplacementOf(string text)
    {
        NodeId? later = context.Epochs.Removals.Keys
            .Where(removed => $"{removed}" == text)
            .Select(context.FormerIds.FindReplacement)
            .FirstOrDefault();
        if (later is { } id)
        {
            Keep(new(id, context.Self, IsClone: false, []) { IsInPlace = context.FormerIds.Predecessors.Contains(id) });
        }
    }

    private bool CannotRun(FormerId former) =>
        (former.IsInPlace && context.Table.Dead.Contains(former.Id))
        || (Former!.Endpoints is not null && context.Epochs.IsRemoved(former.Id));

    private bool IsSettled(NodeId host) => context.Epochs.IsRemoved(host)
        ? !services.Epochs.Unsettled.Contains(host)
        : context.Replicas.HasLeft(host);

    private void AnnouncePresent()
    {
        FormerId[] present = [.. context.FormerIds.Present];
        Announce(RejoinedHosts.InPlace, present is [{ IsInPlace: true } here, ..] ? $"{here.Id}" : "");
        Announce(RejoinedHosts.Elsewhere, present is [{ IsInPlace: false } there, ..] ? $"{there.Id}" : "");
        Announce(RejoinedHosts.Further, string.Join(' ', present.Skip(1).Take(FurtherMax).Select(one => one.Id)));
    }

    private void Announce(string attribute, string value)
    {
        AttributesRecord own = context.Table.Attributes.GetValueOrDefault(context.Self, AttributesRecord.None);
        if (own.Values.GetValueOrDefault(attribute, "") != value)
        {
            context.Describe(attribute, value);
        }
    }

    private void Export(ExportedBridge bridge)
    {
        if (services.Bridges.TryExport(new(bridge.Name, bridge.Subnet)) is { } obstacle)
        {
            context.Outbox.Announce(MeshProblems.NotTakenOver.Raise(bridge.Name, (bridge.Name, obstacle)));
        }
    }

    private bool IsRevoked(OwnEndpoint endpoint) =>
        context.Table.Revocations.Any(one => one.Key == RecordKey.ClientRevoked(endpoint.Network, endpoint.Id));

    private void Reserve(OwnEndpoint former)
    {
        if (context.Table.Network(former.Network) is not { Closing: false } network)
        {
            Drop(former);
        }
        else if (former.Record.Client is not null && !Former!.HasKeys)
        {
            const string Reason = "this host has a new key since its join";
            context.Outbox.Announce(MeshProblems.NotTakenOver.Raise(former.Record.Name, (former.Record.Name, Reason)));
            Drop(former);
        }
        else if (_reserving.Add(former.Id))
        {
            AddressAllocator allocator = context.Allocators.Open(network.Id, network.Record, context.Now);
            services.Addresses.Reserve(
                network.Id,
                allocator,
                former.Record.Address,
                new("", ByLabel: true),
                (address, reason) => OnReserved(former, allocator, address is null ? reason : null));
        }
    }

    private void OnReserved(OwnEndpoint former, AddressAllocator allocator, string? refusal)
    {
        _reserving.Remove(former.Id);
        EndpointRecord record = former.Record;
        bool isWanted = Former?.Endpoints?.Contains(former) == true;
        string? obstacle = refusal ?? EndpointNames.Refusal(context, former.Network, default, record.Name, record.Kind);
        if (record.Client is { } client && services.Clients.WithFreeNumber(client) is null)
        {
            obstacle = "this host has too many clients";
        }

        if (isWanted && obstacle is null)
        {
            Publish(former, allocator);
            Drop(former);
            return;
        }

        if (refusal is null)
        {
            allocator.Hold(record.Address, context.Now);
        }

        if (isWanted && _passes >= PassesMax)
        {
            context.Outbox.Announce(MeshProblems.NotTakenOver.Raise(record.Name, (record.Name, obstacle!)));
            Drop(former);
        }
    }

    private void Publish(OwnEndpoint former, AddressAllocator allocator)
    {
        EndpointRecord record = former.Record;
        OwnEndpoint made = services.Endpoints.Make(former.Id, former.Network, allocator, record.Address, mac: null);
        services.Endpoints.Publish(made with
        {
            Record = services.Endpoints.Named(made, record.Name, record.Kind) with
            {
                Aliases = record.Aliases,
                Allow = record.Allow,
                Client = record.Client is { } client ? services.Clients.WithFreeNumber(client) : null,
                FormerAddresses = record.FormerAddresses,
            },
        });
    }

    private void Drop(OwnEndpoint endpoint) => Keep(Former! with { Endpoints = Former.Endpoints?.Remove(endpoint) });

    private void Keep(FormerSelf former)
    {
        context.Former = former;
        Write(former.ToRow());
    }

    private void Write(StoreWrite row) => context.Outbox.Write(row.Bucket, row.Key, row.Value);
}
