using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Mesh;

/// <summary>
/// Takes over from this host's <see cref="FormerSelf"/>: its place in the edges' files once it cannot be running, and
/// its clients, exposures and bridges once its removal has freed their addresses. They are read from the mesh and not
/// from the backup, so a client that was removed in between stays removed (I15).
/// </summary>
internal sealed class FormerSelfService(MeshContext context, MeshServices services)
{
    /// <summary>An address may have to come from another host, which is asked this often.</summary>
    private const int PassesMax = 30;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    private readonly HashSet<EndpointId> _reserving = [];
    private TimeSpan _nextPass;
    private int _passes;

    /// <summary>The host has a new id, under which it has yet to join.</summary>
    public bool IsJoining => Former is not null && context.Journal.Value(RecordKey.Node) is null;

    public Problem? Problem => Former switch
    {
        null => null,
        _ when IsJoining => MeshProblems.RejoinUnanswered.Raise(""),
        { IsClone: true } => null,
        { Endpoints: not null } when context.Epochs.IsRemoved(Former.Id) => MeshProblems.RejoinUnsettled.Raise(Name),
        { IsInPlace: true } => MeshProblems.RejoinPending.Raise(Name, (host: Name, id: Former.Id.ToShortString())),
        _ => MeshProblems.RejoinElsewhere.Raise(Name, (host: Name, id: Former.Id.ToShortString())),
    };

    private FormerSelf? Former => context.Former;

    private string Name => context.Table.NameOf(context.Self);

    /// <summary>Notes what the former identity has, because its removal hides that.</summary>
    public void BeforeRemoval(RemoveNodes removal)
    {
        if (Former is { IsClone: false, Endpoints: null } former && removal is { IsReplacement: true, AssertOff: true }
            && removal.Nodes.Contains($"{former.Id}"))
        {
            IEnumerable<OwnEndpoint> endpoints =
                from network in context.Table.Networks
                from one in network.Endpoints.Values
                where one.Owner == former.Id && !one.IsContainer
                select new OwnEndpoint(one.Id, network.Id, one.Record);
            ImmutableArray<ExportedBridge> bridges = context.Table.Bridges.GetValueOrDefault(former.Id, []);
            Keep(former with { Endpoints = [.. endpoints], Bridges = bridges });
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

        bool isPending = !former.IsClone && !context.Epochs.IsRemoved(former.Id);
        Announce(RejoinedHosts.InPlace, isPending && former.IsInPlace ? $"{former.Id}" : "");
        Announce(RejoinedHosts.Elsewhere, isPending && !former.IsInPlace ? $"{former.Id}" : "");
        if (former.Endpoints is not null || (former.IsInPlace && context.Table.Dead.Contains(former.Id)))
        {
            context.Edges.TakeOver(former.Id);
        }

        Array.ForEach([.. (former.Endpoints ?? []).Where(IsRevoked)], Drop);
        bool isSettled = context.Epochs.IsRemoved(former.Id) && !services.Epochs.Unsettled.Contains(former.Id);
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
            context.Outbox.Write(FormerSelf.Deletion.Bucket, FormerSelf.Deletion.Key, null);
        }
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
        StoreWrite row = former.ToRow();
        context.Outbox.Write(row.Bucket, row.Key, row.Value);
    }
}
