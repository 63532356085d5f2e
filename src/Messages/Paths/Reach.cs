namespace MeshNet.Messages;

/// <summary>The part of a member's claim that says how to send gossip to it.</summary>
/// <param name="Relays">The open members that forward gossip to it; empty if it is open itself.</param>
public sealed record Reach(Inbound Inbound, ValueArray<NodeId> Relays)
{
    /// <summary>The second takes over without a pause when the first fails.</summary>
    public const int RelaysMax = 2;

    public static readonly Reach Open = new(Inbound.Open, []);

    public void Write(WireWriter writer)
    {
        writer.Byte((byte)Inbound);
        writer.Varint((ulong)Relays.Length);
        foreach (NodeId relay in Relays)
        {
            writer.Node(relay);
        }
    }

    public static Reach Read(ref WireReader reader)
    {
        Inbound inbound = (Inbound)reader.Byte();
        ImmutableArray<NodeId>.Builder relays = ImmutableArray.CreateBuilder<NodeId>(reader.Count(bytesEach: 16));
        while (relays.Count < relays.Capacity)
        {
            relays.Add(reader.Node());
        }

        return inbound == Inbound.Open && relays.Count == 0 ? Open : new(inbound, relays.MoveToImmutable());
    }
}

/// <summary>Whether other hosts can send to a host's own address unasked. A value of a later version counts as not open.</summary>
public enum Inbound : byte
{
    /// <summary>They can.</summary>
    Open = 0,

    /// <summary>It is behind NAT: a member sees its packets come from an address that it does not have.</summary>
    Translated = 1,

    /// <summary>There is no NAT, but a firewall lets only its outbound connections through.</summary>
    Filtered = 2,
}
