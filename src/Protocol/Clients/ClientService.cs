using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Ipam;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Clients;

/// <summary>
/// This host's WireGuard clients. Their endpoints are stored and replicated like a container's, so every host, of any version, carries their packets, resolves
/// their names and applies policy to them.
/// </summary>
public sealed class ClientService(MeshContext context, EndpointService endpoints, AddressService addresses)
{
    /// <summary>A client's number is also its routing table's, and the kernel's own tables begin at 253.</summary>
    /// <limit of="Hosts" beyond="refused">WireGuard clients per host</limit>
    public const int ClientsMax = 250;

    /// <limit of="Hosts" beyond="refused">Networks per WireGuard client</limit>
    public const int NetworksMax = 16;

    /// <summary>One DNS label.</summary>
    /// <limit of="Hosts" beyond="refused">Characters in a WireGuard client's name</limit>
    public const int NameLengthMax = 63;

    private IEnumerable<OwnEndpoint> Own => endpoints.Joined().Where(endpoint => endpoint.Record.Client is not null);

    public void Add(long request, AddClient asked)
    {
        if (Invalid(asked) is { } invalid)
        {
            context.Outbox.Refuse(request, invalid, RefusalCode.Invalid);
        }
        else if (asked.Networks.FirstOrDefault(name => context.Table.OpenByNameOrId(name) is null) is { } unknown)
        {
            context.Outbox.Refuse(request, $"network {unknown} not found: see 'meshnet network ls'", RefusalCode.NotFound);
        }
        else
        {
            Reserve(
                request,
                asked,
                [.. asked.Networks.Select(name => context.Table.OpenByNameOrId(name)!).DistinctBy(one => one.Id)],
                []);
        }
    }

    /// <summary>Only its host may write an endpoint, so the revocation is a record too. That host acts on it even if it is unreachable now.</summary>
    public void Revoke(long request, RevokeClients asked)
    {
        foreach ((NetworkId network, EndpointId endpoint) in asked.Endpoints)
        {
            context.Journal.Put(RecordKey.ClientRevoked(network, endpoint), []);
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    /// <summary>Ends this host's revoked endpoints and those of closing networks, and deletes its revocations that have taken effect.</summary>
    public void Advance()
    {
        foreach ((NodeId revoker, RecordKey key) in context.Table.Revocations)
        {
            EndpointView? revoked = context.Table.Endpoints(key.NetworkId).All.GetValueOrDefault(key.EndpointId);
            if (revoked?.Owner == context.Self && revoked.IsClient)
            {
                endpoints.End(new(revoked.Id, key.NetworkId, revoked.Record));
            }

            if (revoker == context.Self && (revoked is null || revoked.Owner == context.Self))
            {
                context.Journal.Delete(key);
            }
        }

        foreach (NetworkView closing in context.Table.Closing.Where(network => endpoints.HasAny(network.Id)))
        {
            Array.ForEach([.. Own.Where(own => own.Network == closing.Id)], own => Detach(own, closing.Record));
        }
    }

    /// <summary>For a client of this host's former identity, whose number a newer client may have.</summary>
    /// <returns>Null if this host has too many clients.</returns>
    public ClientRecord? WithFreeNumber(ClientRecord client)
    {
        ClientRecord[] own = [.. Own.Select(one => one.Record.Client!)];
        IEnumerable<int> free = Enumerable.Range(1, ClientsMax).Except(own.Select(other => (int)other.Number));
        return Array.Find(own, other => other.Key.Equals(client.Key))
            ?? free.Select(number => client with { Number = (byte)number }).FirstOrDefault();
    }

    private void Detach(OwnEndpoint lost, NetworkRecord network)
    {
        endpoints.End(lost);
        ImmutableArray<FormerAddress> former =
            [.. lost.Record.FormerAddresses, .. FormerAddress.In(network, lost.Record.Address)];
        foreach (OwnEndpoint kept in Own.Where(own => own.Record.Client == lost.Record.Client).ToArray())
        {
            endpoints.Publish(kept with { Record = kept.Record with { FormerAddresses = former } });
        }
    }

    private static string? Invalid(AddClient asked) =>
        asked.Name is not { Length: > 0 and <= NameLengthMax } name || !char.IsAsciiLetterOrDigit(name[0]) || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
            ? $"'{asked.Name[..Math.Min(asked.Name.Length, NameLengthMax + 1)]}' is not a valid name for a client: use 1 to {NameLengthMax} letters, digits, '-' or '_', "
                + "beginning with a letter or digit"
        : asked.Networks.Length is 0 or > NetworksMax ? $"a client needs 1 to {NetworksMax} networks: name each with --network"
        : null;

    /// <summary>Reserves one address after the other. A reservation may wait for another host, so the refusals are checked again after each.</summary>
    private void Reserve(long request, AddClient asked, NetworkView[] networks, ImmutableArray<(AddressAllocator Allocator, uint Address)> reserved)
    {
        OwnEndpoint[] own = [.. Own];
        if ((NameRefusal(asked.Name, networks) ?? Refusal(asked, networks, own)) is { } refusal)
        {
            Refuse(refusal);
        }
        else if (reserved.Length < networks.Length)
        {
            NetworkView next = networks[reserved.Length];
            AddressAllocator allocator = context.Allocators.Open(next.Id, next.Record, context.Now);
            addresses.Reserve(next.Id, allocator, null, new("", ByLabel: true), (address, reason) =>
            {
                if (address is { } granted)
                {
                    Reserve(request, asked, networks, reserved.Add((allocator, granted)));
                }
                else
                {
                    Refuse(new(reason, RefusalCode.AddressUnavailable));
                }
            });
        }
        else
        {
            ClientRecord client = new(asked.Key, (byte)Enumerable.Range(1, ClientsMax).Except(own.Select(other => (int)other.Record.Client!.Number)).First(), asked.Expires);
            client = client with { Destinations = asked.Destinations };
            foreach ((NetworkView network, (AddressAllocator allocator, uint address)) in networks.Zip(reserved))
            {
                OwnEndpoint endpoint = endpoints.Make(new(new UInt128(context.Random.NextUInt64(), context.Random.NextUInt64())), network.Id, allocator, address, mac: null);
                endpoints.Publish(endpoint with { Record = endpoints.Named(endpoint, asked.Name, EndpointKind.Client) with { Client = client } });
            }

            context.Outbox.Reply(request, Acknowledged.Instance);
        }

        void Refuse(Refused refused)
        {
            foreach ((AddressAllocator allocator, uint address) in reserved)
            {
                allocator.Hold(address, context.Now);
            }

            context.Outbox.Reply(request, refused);
        }
    }

    private Refused? NameRefusal(string name, NetworkView[] networks) =>
        context.Table.Networks.SelectMany(network => context.Table.Endpoints(network.Id).Named(name)).FirstOrDefault(other => other.IsClient) is { } client
            ? new($"client {client.Name} already exists, on host {context.Table.NameOf(client.Owner)}: "
                    + ShellCommand.Of($"choose another name, or run 'meshnet client rm {client.Name}'"),
                RefusalCode.NameTaken)
        : networks.Select(network => EndpointNames.Refusal(context, network.Id, default, name, EndpointKind.Client)).OfType<string>().FirstOrDefault() is { } taken
            ? new($"{taken}: choose another name", RefusalCode.NameTaken)
        : networks.FirstOrDefault(network => network.Endpoints.Values.Any(other => other.Record.Aliases.Contains(name, NameComparer.Instance))) is { } aliased
            ? new($"{name} is an alias of a container in network {aliased.Record.Name}: choose another name", RefusalCode.NameTaken)
        : null;

    private Refused? Refusal(AddClient asked, NetworkView[] networks, OwnEndpoint[] own) =>
        Array.Find(own, other => other.Record.Client!.Key.Equals(asked.Key)) is { } twin
            ? new($"client {twin.Record.Name} has this public key: give each device its own key", RefusalCode.InUse)
        : own.DistinctBy(other => other.Record.Client!.Number).Count() >= ClientsMax
            ? new($"this host has {ClientsMax} clients, which is the limit: remove one, or add the client on another host", RefusalCode.LimitReached)
        : Array.Find(networks, network => context.Table.Network(network.Id) is not { Closing: false }) is { } removed
            ? new($"network {removed.Record.Name} is being removed: use another", RefusalCode.Missing)
        : !networks.Any(network => network.Record.HasIpv4)
            ? new("a client reaches its DNS server over IPv4: add a --network that has IPv4", RefusalCode.Unsupported)
        : null;
}
