namespace MeshNet.Messages;

/// <summary>A WireGuard client as the replica has it.</summary>
/// <param name="Endpoints">One on each of its networks, in the order in which they were named.</param>
public sealed record ClientView(string Name, NodeId Host, ClientRecord Record, ImmutableArray<(NetworkView Network, EndpointView Endpoint)> Endpoints)
{
    /// <summary>The clients of all hosts, by name. It reads every endpoint of the mesh.</summary>
    public static ImmutableArray<ClientView> All(MeshView view) =>
        Among(view.Networks.Values.SelectMany(network => network.Endpoints.Values, (network, endpoint) => (network, endpoint)));

    public static ImmutableArray<ClientView> Among(IEnumerable<(NetworkView Network, EndpointView Endpoint)> endpoints) =>
    [
        .. from one in endpoints
           let record = one.Endpoint.Record
           where record.Client is not null
           orderby record.Lamport
           group one by (record.Name, one.Endpoint.Owner, Client: record.Client!) into own
           orderby own.Key.Name.ToUpperInvariant(), own.Key.Owner
           select new ClientView(own.Key.Name, own.Key.Owner, own.Key.Client, [.. own]),
    ];

    /// <summary>The names of a network's clients, sorted.</summary>
    public static IEnumerable<string> NamesIn(NetworkView network) => network.Endpoints.Values
        .Where(endpoint => endpoint.IsClient).Select(endpoint => endpoint.Name).Order(StringComparer.Ordinal);

    public RevokeClients Revocation => new([.. Endpoints.Select(own => (own.Network.Id, own.Endpoint.Id))]);
}
