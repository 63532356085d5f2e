namespace MeshNet.Protocol.Bridges;

/// <summary>The bridges that this host exports: a subnet has to be free on all other hosts, since they get a route to it.</summary>
public sealed class BridgeService(MeshContext context)
{
    private ImmutableArray<ExportedBridge> Own => context.Table.Bridges.GetValueOrDefault(context.Self, []);

    public void Export(long request, ExportBridge asked)
    {
        if (TryExport(asked) is { } error)
        {
            context.Outbox.Refuse(request, error, RefusalCode.BadArgument);
            return;
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    /// <returns>Why the bridge cannot be exported; null if it is.</returns>
    public string? TryExport(ExportBridge asked)
    {
        string? error = Error(asked);
        if (error is null)
        {
            Put([.. Own.Where(bridge => bridge.Name != asked.Name), new ExportedBridge(asked.Name, asked.Subnet)]);
        }

        return error;
    }

    public void Withdraw(long request, WithdrawBridge asked)
    {
        if (Own.All(bridge => bridge.Name != asked.Name))
        {
            context.Outbox.Refuse(request, $"this host does not export {asked.Name}: see 'meshnet bridge ls'", RefusalCode.Missing);
            return;
        }

        Put([.. Own.Where(bridge => bridge.Name != asked.Name)]);
        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    private void Put(ImmutableArray<ExportedBridge> bridges) => context.Journal.Put(RecordKey.Bridges, new BridgesRecord(bridges).Encode());

    private string? Error(ExportBridge asked)
    {
        foreach ((NodeId node, ImmutableArray<ExportedBridge> bridges) in context.Table.Bridges)
        {
            if (node != context.Self && bridges.FirstOrDefault(bridge => bridge.Subnet.Overlaps(asked.Subnet)) is { Name: { } name } other)
            {
                return Collision(asked, other.Subnet, $"bridge {name}", node);
            }
        }

        foreach ((NodeId node, HostSubnetsRecord taken) in context.Table.Taken)
        {
            if (node != context.Self && taken.Subnets.FirstOrDefault(taken => taken.Subnet.Overlaps(asked.Subnet)) is { Holder: { } holder } other)
            {
                return Collision(asked, other.Subnet, holder, node);
            }
        }

        return null;
    }

    private string Collision(ExportBridge asked, Block subnet, string holder, NodeId node) =>
        $"{asked.Name} has the subnet {asked.Subnet}, which overlaps {subnet} of {holder} on {context.Table.NameOf(node)}: change one of the two. "
            + "For docker0, set \"bip\" in /etc/docker/daemon.json";
}
