using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Mesh;

/// <summary>Writes this host's <see cref="HostDrain"/>, and ends the drains that end by themselves.</summary>
internal sealed class DrainService(MeshContext context)
{
    /// <limit of="Containers" beyond="refused; drain the whole host instead">
    /// Containers of a host that are drained one by one
    /// </limit>
    public const int ContainersMax = 256;

    /// <limit of="Management" beyond="the rest count as stopped on purpose">
    /// Containers of services that a host lists when it shuts down
    /// </limit>
    private const int ServersMax = 512;

    /// <summary>Otherwise a drain for a shutdown is that of an earlier daemon, and the host has come back.</summary>
    private bool _isShuttingDown;

    private bool _hasHeardDocker;
    private ulong? _checkedRevision;

    private HostDrain Own => HostDrain.Of(context.AttributesOf(context.Self));

    public void Request(long request, Drain asked, MeshView view)
    {
        HostDrain own = Own;
        HostDrain drain = asked switch
        {
            { ForShutdown: true } => own with { ForShutdown = true, Servers = [.. ServersHere(view)] },
            { Containers.IsEmpty: true } => own with { ByOperator = true },
            _ => own with { Containers = [.. own.Containers.Union(asked.Containers)] },
        };
        if (drain.Containers.Length > ContainersMax)
        {
            string reason = $"at most {ContainersMax} containers can be drained one by one: run 'meshnet node drain'";
            context.Outbox.Refuse(request, reason, RefusalCode.LimitReached);
            return;
        }

        _isShuttingDown |= asked.ForShutdown;
        Answer(request, drain);
    }

    public void Request(long request, Resume asked) => Answer(request, asked.Containers.IsEmpty
        ? new() { Containers = Own.Containers }
        : Own with { Containers = [.. Own.Containers.Except(asked.Containers)] });

    /// <summary>Docker lists its containers only after it has started those that come back at a boot.</summary>
    public void NoteListing()
    {
        _checkedRevision = _hasHeardDocker ? _checkedRevision : null;
        _hasHeardDocker = true;
    }

    /// <summary>Call it only while this host may write its log.</summary>
    public void Advance()
    {
        if (_checkedRevision == context.Table.Revision)
        {
            return;
        }

        _checkedRevision = context.Table.Revision;
        HostDrain drain = context.Table.DrainOf(context.Self);
        if (drain.ForShutdown && _hasHeardDocker && !_isShuttingDown)
        {
            Write(Own with { ForShutdown = false, Servers = [] });
        }

        if (!drain.Containers.IsEmpty)
        {
            Write(Own with { Containers = [.. Own.Containers.Intersect(RunningContainers())] });
        }
    }

    /// <summary>Docker is about to stop them, which would otherwise pass for the operator's wish.</summary>
    private IEnumerable<string> ServersHere(MeshView view) => (
        from service in MeshService.All(view)
        from part in service.Parts
        from one in part.Endpoints
        where one.Owner == context.Self && !one.HasExited
        group service.Title by (one.Record.ContainerId, one.Name, Network: part.Network.Record.Name) into same
        select $"{new CrashedContainer(same.Key.ContainerId, same.Key.Name, 0, same.Key.Network, [.. same])}")
        .Take(ServersMax);

    private IEnumerable<string> RunningContainers() =>
        from network in context.Table.Networks
        from endpoint in network.Endpoints.Values
        where endpoint.Owner == context.Self && !endpoint.HasExited
        select endpoint.Record.ContainerId;

    /// <summary>The caller's wait for cached names must not begin before the other hosts know.</summary>
    private void Answer(long request, HostDrain drain)
    {
        Write(drain);
        context.Acknowledgements.Await(
            context.Self,
            context.Replicas.Own.Watermark,
            context.Now,
            () => context.Outbox.Reply(request, Acknowledged.Instance));
    }

    private void Write(HostDrain drain)
    {
        if (drain != Own)
        {
            context.Describe(HostDrain.Attribute, $"{drain}");
        }
    }
}
