namespace MeshNet.Actors.GatewayBridge;

/// <summary>The containers on MeshNet's gateway bridge, with their address and port allocation.</summary>
internal sealed class GatewayLeases
{
    /// <limit of="Containers" beyond="the others get a new address when they start again">
    /// Stopped containers whose address on MeshNet's gateway bridge is remembered
    /// </limit>
    private const int EndedMax = 1024;

    /// <summary>The newest comes last.</summary>
    private readonly List<GatewayLease> _ended = [];
    private uint _lastAddress;

    public ImmutableSortedDictionary<EndpointId, GatewayLease> All { get; private set; } =
        ImmutableSortedDictionary<EndpointId, GatewayLease>.Empty;

    public void Restore(IEnumerable<GatewayLease> leases)
    {
        All = All.SetItems(leases.Select(lease => KeyValuePair.Create(lease.Endpoint, lease)));
        _lastAddress = All.IsEmpty ? 0 : All.Values.Max(lease => lease.Address);
    }

    public void Remove(EndpointId endpoint)
    {
        _ended.Add(All[endpoint]);
        _ended.RemoveRange(0, Math.Max(0, _ended.Count - EndedMax));
        All = All.Remove(endpoint);
    }

    public void AddUser(EndpointId lease, EndpointId user) =>
        All = All.SetItem(lease, All[lease] with { Users = [.. All[lease].Users.Union([user]).Order()] });

    /// <summary>Ends an endpoint's use of its lease, and the lease with its last user.</summary>
    /// <returns>False if it used none.</returns>
    public bool RemoveUser(EndpointId user)
    {
        if (All.Values.FirstOrDefault(lease => lease.Users.Contains(user)) is not { } used)
        {
            return false;
        }

        All = All.SetItem(used.Endpoint, used with { Users = used.Users.Items.Remove(user) });
        if (used.Users.Length == 1)
        {
            Remove(used.Endpoint);
        }

        return true;
    }

    /// <summary>
    /// If the container already has egress under another endpoint, rewrites the request to that endpoint: a namespace has one egress interface, and keeps its published
    /// ports.
    /// </summary>
    public ConnectGatewayBridge OfContainer(ConnectGatewayBridge request, ulong sandbox)
    {
        GatewayLease? former = All.Values.FirstOrDefault(lease =>
            lease.Kind is ProcessLease kind && kind.Namespace == sandbox && lease.ContainerId == request.ContainerId);
        return former is null || All.ContainsKey(request.Endpoint) ? request : request with
        {
            Endpoint = former.Endpoint,
            Ports = [.. former.Ports, .. request.Ports.Where(wanted => !former.Ports.Any(settled => IsSettledFor(settled, wanted)))],
        };
    }

    /// <summary>
    /// The ports of a request that its container does not publish through a single-interface network.
    /// </summary>
    public ImmutableArray<PublishedPort> Unpublished(ConnectGatewayBridge request)
    {
        PublishedPort[] published =
        [
            .. All.Values.Where(lease => lease.Kind is EndpointLease && lease.ContainerId == request.ContainerId)
                .SelectMany(lease => lease.Ports),
        ];
        return request.Ports.RemoveAll(wanted => published.Any(port => IsSettledFor(port, wanted)));
    }

    /// <summary>
    /// Takes ports from a container's other leases, since Docker has chosen this one.
    /// </summary>
    public void Withdraw(LeaseRequest request)
    {
        IEnumerable<GatewayLease> others = All.Values.Where(lease =>
            lease.Endpoint != request.Endpoint && lease.ContainerId == request.ContainerId && lease.ContainerId != "");
        foreach (GatewayLease other in others)
        {
            ImmutableArray<PublishedPort> kept =
                other.Ports.Items.RemoveAll(port => request.Ports.Any(wanted => IsSettledFor(port, wanted)));
            All = All.SetItem(other.Endpoint, other with { Ports = kept });
        }
    }

    /// <summary>Adds a container; idempotent. One that restarted under the same endpoint keeps its address.</summary>
    /// <returns>Null on success, else the reason.</returns>
    public string? Add(LeaseRequest request, Block subnet, Func<PublishedPort, string?> portError)
    {
        GatewayLease? former = All.GetValueOrDefault(request.Endpoint);
        LeaseKind? kept = (former?.Kind, request.Kind) switch
        {
            (EndpointLease known, EndpointLease) => known,

            // A container that an earlier version connected keeps its interface.
            (ProcessLease known, ProcessLease asked) when known.Namespace == asked.Namespace =>
                known with { ProcessId = asked.ProcessId },
            _ => null,
        };
        if (kept is not null && AreSettledFor(former!.Ports, request.Ports))
        {
            All = All.SetItem(request.Endpoint, former with { ContainerId = request.ContainerId, Kind = kept });
            return null;
        }

        GatewayLease[] others = [.. All.Values.Where(lease => lease.Endpoint != request.Endpoint)];
        if (former is null && others.Any(lease => GatewayLinks.NameOf(lease.Endpoint) == GatewayLinks.NameOf(request.Endpoint)))
        {
            return $"the id of another endpoint begins with the same nine digits as {request.Endpoint}: start the container again";
        }

        uint? reused = former?.Address ?? FormerAddress(request.ContainerId, NatOf(request.Kind), subnet);
        uint? address = reused
            ?? GatewayAddresses.Next(subnet, _lastAddress, others.Select(lease => lease.Address).ToHashSet());
        if (address is not { } chosen)
        {
            return $"all {subnet.Size - 3} addresses of the gateway bridge's subnet {subnet} are taken";
        }

        if (GatewayPorts.Settle(request.Ports, others, portError, out string refusal) is not { } ports)
        {
            return refusal;
        }

        _lastAddress = reused is null ? chosen : _lastAddress;
        _ended.RemoveAll(ended => ended.Address == chosen);
        LeaseKind kind = (kept, request.Kind) is (ProcessLease running, ProcessLease now)
            ? running with { Role = now.Role }
            : request.Kind;
        All = All.SetItem(request.Endpoint, new(request.Endpoint, request.ContainerId, chosen, kind, ports)
        {
            Users = kept is null ? [request.Endpoint] : former!.Users,
        });
        return null;
    }

    /// <summary>A restarted container has its id again, and a recreated one its address on its network.</summary>
    private uint? FormerAddress(string containerId, NatEndpoint? nat, Block subnet)
    {
        GatewayLease[] usable = [.. _ended.Where(ended => subnet.Contains(ended.Address))];
        GatewayLease? restarted = usable.LastOrDefault(ended =>
            containerId != "" && ended.ContainerId == containerId && NatOf(ended.Kind)?.Network == nat?.Network);
        GatewayLease? recreated =
            usable.LastOrDefault(ended => nat is not null && NatOf(ended.Kind)?.Addresses == nat.Addresses);
        return (restarted ?? recreated)?.Address;
    }

    private static NatEndpoint? NatOf(LeaseKind kind) => (kind as INatLease)?.Nat;

    private static bool AreSettledFor(ImmutableArray<PublishedPort> settled, ImmutableArray<PublishedPort> wanted) =>
        settled.Length == wanted.Length && settled.Zip(wanted).All(pair => IsSettledFor(pair.First, pair.Second));

    private static bool IsSettledFor(PublishedPort settled, PublishedPort wanted) =>
        GatewayPorts.LeavesChoice(wanted)
            ? settled == wanted with { HostPort = settled.HostPort, LastHostPort = 0 }
            : settled == wanted;
}

/// <summary>A lease before it has its address and its host ports.</summary>
internal sealed record LeaseRequest(
    EndpointId Endpoint, string ContainerId, LeaseKind Kind, ImmutableArray<PublishedPort> Ports);

/// <summary>Allocates gateway bridge addresses round-robin, so that a released address is reused as late as possible.</summary>
internal static class GatewayAddresses
{
    /// <param name="last">The address that was given out last, or 0.</param>
    /// <returns>Null when all are taken. Never the network's, the gateway's or the broadcast address.</returns>
    public static uint? Next(Block subnet, uint last, IReadOnlySet<uint> taken)
    {
        uint first = subnet.Start + 2;
        uint end = subnet.Last;
        uint start = last >= first && last + 1 < end ? last + 1 : first;
        for (uint address = start; address < end; address++)
        {
            if (!taken.Contains(address))
            {
                return address;
            }
        }

        for (uint address = first; address < start; address++)
        {
            if (!taken.Contains(address))
            {
                return address;
            }
        }

        return null;
    }
}
