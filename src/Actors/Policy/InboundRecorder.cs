using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Policy;

/// <summary>The counters of the overlays' policy rules.</summary>
public interface IPolicyCounters : IBlockingAdapter
{
    /// <summary>Reads and resets them.</summary>
    /// <exception cref="IOException">The kernel cannot be read.</exception>
    ImmutableArray<InboundCount> Take(NetworkId network);
}

/// <summary>
/// Names one network's inbound counts. A MAC derives from an address, so they are taken whenever an endpoint ends,
/// before another container can have its address.
/// </summary>
internal sealed class InboundRecorder(IPolicyCounters counters, ITimeProvider time, NetworkView network)
{
    private const int UnnamedMax = 4096;

    /// <summary>A new sender's packets can arrive before its names have.</summary>
    private static readonly TimeSpan s_namingTime = TimeSpan.FromSeconds(5);

    private readonly List<(MacAddress From, EndpointView Target, ConnectionRecord Record)> _unnamed = [];

    public NetworkView Network { get; set; } = network;

    /// <param name="isFinal">Nothing may wait for its name.</param>
    /// <exception cref="IOException">The kernel cannot be read.</exception>
    public List<ConnectionRecord> Take(NodeId self, LocalContainers containers, bool isFinal)
    {
        _unnamed.AddRange(
            from count in counters.Take(Network.Id)
            join target in Network.Endpoints.Values.Where(one => one.Owner == self)
                on count.LinkName equals OverlayLinks.NameOf(target.Id)
            select (count.From, target, RecordOf(count, containers.With(target.Id)?.AsOwner ?? OwnerOf(target))));
        if (_unnamed.Count == 0)
        {
            return [];
        }

        ILookup<MacAddress, EndpointView> byMac = Network.Endpoints.Values.ToLookup(one => one.Mac);
        (MacAddress, EndpointView, ConnectionRecord)[] all = [.. _unnamed];
        NetworkPolicy policy = new(Network);
        List<ConnectionRecord> named = [];
        _unnamed.Clear();
        foreach ((MacAddress from, EndpointView target, ConnectionRecord record) in all)
        {
            EndpointView? sender = byMac[from].MinBy(one => one.HasExited);
            bool mayWait = !isFinal && _unnamed.Count < UnnamedMax && time.Now - record.Last < s_namingTime;
            if (from == DerivedMac.Of(Network.Id, Network.Record.Gateway))
            {
                named.Add(record with { Peer = "outside of the network", Names = [AllowRule.AnySource] });
            }
            else if (mayWait && sender is null or { Record.Health: EndpointHealth.Joining })
            {
                _unnamed.Add((from, target, record));
            }
            else
            {
                named.Add(sender is { Name.Length: > 0 }
                    ? record with { Peer = sender.Name, Names = [policy.NameFor(sender, target)] }
                    : record);
            }
        }

        return named;
    }

    private ConnectionOwner OwnerOf(EndpointView target) =>
        new(target.Title, WatchLabel.ServiceOf(target), Network.Record.Name, WatchLabel.IsOn(target))
        {
            Project = target.Record.Labels.Decode().GetValueOrDefault(ComposeNames.ProjectLabel, ""),
        };

    private ConnectionRecord RecordOf(InboundCount one, ConnectionOwner owner) =>
        new(owner, ConnectionDirection.Inbound, one.Outcome, $"{one.From}", one.What, one.Packets, time.Now - one.Age)
        {
            Network = Network.Record.Name,
        };
}
