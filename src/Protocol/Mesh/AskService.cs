using MeshNet.Protocol.Ipam;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Mesh;

/// <summary>Answers other nodes' requests for blocks of any space.</summary>
internal sealed class AskService(MeshContext context, AddressService addresses)
{
    /// <summary>Further requests are dropped, and their senders repeat them.</summary>
    private const int DeferredMax = 256;

    private readonly BlockDonor _donor = new(context.Ledger, context.Journal, context.Outbox);
    private readonly List<(NodeId From, BlockAsk Ask, TimeSpan Until)> _deferred = [];

    public void Receive(NodeId from, BlockAsk ask)
    {
        if (!context.Table.Nodes.ContainsKey(from))
        {
            Defer(from, ask);
            return;
        }

        string self = context.Table.NameOf(context.Self);
        _donor.Nodes = Math.Max(1, context.Table.Nodes.Count);
        if (ask.Space == SpaceId.AutomaticPool)
        {
            _donor.Receive(from, ask, context.Settings.AutomaticPool.Size, block => $"{block} of the pool is in use on {self}");
        }
        else if (ask.Space == SpaceId.Vni)
        {
            _donor.Receive(from, ask, VniSpace.Root.Size, block => $"VNI {block.Start} is in use on {self}");
        }
        else if (context.Table.Network(ask.Space.Network) is { } network)
        {
            AddressAllocator allocator = context.Allocators.Open(network.Id, network.Record, context.Now);
            allocator.KeepFixed(network.Uses);
            _donor.Receive(from, ask, network.Record.Subnet.Size, block => addresses.DescribeUse(network.Id, block.Start), allocator);
        }
    }

    /// <summary>The deferred requests of a node, once its record has arrived. Those that their senders no longer wait for are dropped.</summary>
    public BlockAsk[] TakeDeferred(NodeId from)
    {
        if (_deferred.Count == 0)
        {
            return [];
        }

        _deferred.RemoveAll(one => context.Now > one.Until);
        if (!context.Table.Nodes.ContainsKey(from))
        {
            return [];
        }

        BlockAsk[] ready = [.. _deferred.Where(one => one.From == from).Select(one => one.Ask)];
        _deferred.RemoveAll(one => one.From == from);
        return ready;
    }

    /// <summary>Fetches the node's log first: no operator can remove a node without a record, so a block granted to it could be lost for good (R2).</summary>
    private void Defer(NodeId from, BlockAsk ask)
    {
        context.Outbox.Send(from, new LogPull(from, context.Replicas.Watermark(from), Whole: false));
        if (_deferred.Count < DeferredMax)
        {
            _deferred.Add((from, ask, context.Now + context.Settings.AskTimeout));
        }
    }
}
