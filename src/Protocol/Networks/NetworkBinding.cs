namespace MeshNet.Protocol.Networks;

/// <summary>Binds an engine network id to a mesh network. Until an event gives its name, a new network exists only here.</summary>
/// <param name="Draft">The specification that waits for its name; null once the network is replicated.</param>
public sealed record NetworkBinding(string EngineNetworkId, NetworkId Network, NetworkRecord? Draft)
{
    /// <summary>What the engine's network was created as, if it has passed to another mesh network since.</summary>
    public NetworkOrigin? Origin { get; init; }

    /// <summary>The id in the name of Docker's pool.</summary>
    public NetworkId Pool => Origin?.Pool ?? Network;

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Network(Network);
        writer.Boolean(Draft is not null);
        writer.Raw(Draft?.Encode() ?? []);
        if (Origin is not null)
        {
            writer.Network(Origin.Pool);
            writer.Raw(Origin.Definition.Encode());
        }

        return writer.ToArray();
    }

    public static NetworkBinding Decode(string engineNetworkId, ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        NetworkId network = reader.Network();
        NetworkRecord? draft = reader.Boolean() ? NetworkRecord.Decode(reader.Raw(reader.Remaining)) : null;
        return new(engineNetworkId, network, draft)
        {
            Origin = reader.AtEnd ? null : new(reader.Network(), NetworkRecord.Decode(reader.Raw(reader.Remaining))),
        };
    }
}

public sealed record NetworkOrigin(NetworkId Pool, NetworkRecord Definition);
