namespace MeshNet.Protocol.Traffic;

/// <summary>A byte counter, and its rate since the reading before.</summary>
/// <param name="PerSecond">Null if there is no recent reading to compare with.</param>
public readonly record struct ByteCount(long Total, long? PerSecond = null);

/// <summary>What a container has received and sent since it started, on all of its interfaces.</summary>
public sealed record ContainerBytes(string Id, string Name, ByteCount Received, ByteCount Sent);

/// <summary>What has arrived from another host's containers and ingress ports, while it was counted.</summary>
public sealed record PeerBytes(NodeId Id, string Name, ByteCount Received);

/// <summary>One host's traffic counters at one moment.</summary>
/// <param name="Peers">Those from which something has arrived.</param>
public sealed record TrafficReading(
    TimeSpan At, ImmutableArray<ContainerBytes> Containers, ImmutableArray<PeerBytes> Peers)
{
    /// <summary>A rate over a longer time would not be that of the present.</summary>
    private static readonly TimeSpan s_intervalMax = TimeSpan.FromSeconds(15);

    /// <summary>Why some of the other hosts' traffic is not counted; null if all is.</summary>
    public string? Error { get; init; }

    /// <summary>There was a recent reading to compare with.</summary>
    public bool HasRates { get; private init; }

    /// <summary>The same with the rates since an earlier reading. A restarted container has none yet.</summary>
    public TrafficReading Since(TrafficReading? former)
    {
        if (former is null || At <= former.At || At - former.At > s_intervalMax)
        {
            return this;
        }

        double seconds = (At - former.At).TotalSeconds;
        ILookup<string, ContainerBytes> containers = former.Containers.ToLookup(one => one.Id);
        Dictionary<NodeId, long> peers = former.Peers.ToDictionary(one => one.Id, one => one.Received.Total);
        return this with
        {
            HasRates = true,
            Containers =
            [
                .. from one in Containers
                   let before = containers[one.Id].FirstOrDefault()
                   select one with
                   {
                       Received = Rated(one.Received, before?.Received.Total),
                       Sent = Rated(one.Sent, before?.Sent.Total),
                   },
            ],
            Peers =
            [
                .. from one in Peers
                   select one with { Received = Rated(one.Received, peers.GetValueOrDefault(one.Id)) },
            ],
        };

        ByteCount Rated(ByteCount now, long? before) =>
            now.Total >= before ? now with { PerSecond = (long)Math.Round((now.Total - before.Value) / seconds) } : now;
    }
}
