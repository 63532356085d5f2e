using MeshNet.Actors.Transport;

namespace MeshNet.Simulation.Cluster;

/// <summary>What a core needs for a message. These are estimates, not measurements; a list costs by its length.</summary>
internal static class MessageCosts
{
    private static readonly TimeSpan Turn = TimeSpan.FromMicroseconds(50);
    private static readonly TimeSpan Packet = TimeSpan.FromMicroseconds(100);
    private static readonly TimeSpan Item = TimeSpan.FromMicroseconds(2);

    public static TimeSpan Of(object message) => message switch
    {
        SendTo send => Of(send.Message),
        SendToAddress send => Of(send.Message),
        Received received => Of(received.Message),
        MembershipView view => Turn + (Item * view.Members.Count),
        _ => Turn,
    };

    public static TimeSpan Of(IWireMessage message) => Packet + (Item * message switch
    {
        Probe probe => probe.Claims.Count,
        ProbeAck ack => ack.Claims.Count,
        ProbeRequest request => request.Claims.Count,
        MemberNews news => news.Claims.Count,
        MemberSync sync => sync.Members.Count,
        JoinAccept accept => accept.Members.Count,
        Digest digest => digest.Logs.Length,
        LogDelta delta => delta.Entries.Length,
        Push push => push.Delta.Entries.Length,
        _ => 0,
    });
}
