using MeshNet.Actors.Health;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.GatewayBridge;

/// <summary>Reads how a running container uses its interfaces.</summary>
/// <exception cref="IOException">From every operation, when the container has ended.</exception>
public interface IInterfaceReader : IBlockingAdapter
{
    /// <summary>Where the container's servers of one protocol listen.</summary>
    ImmutableArray<IPEndPoint> Listeners(int processId, string protocol);

    /// <summary>Whether the host has an IPv6 route to the internet, and the container has none.</summary>
    bool LacksIpv6Route(int processId);

    /// <summary>Whether the host has an IPv6 route to the internet, and forwards nothing there.</summary>
    bool LacksIpv6Forwarding();
}

/// <summary>Reports what works on Docker's bridge, and fails because of how many interfaces a container has.</summary>
public sealed class InterfaceNoticesActor : MatchingActor, IWithTimers, IBlocks
{
    private const int EarlyPasses = 6;
    private const int PassesBetweenReadings = 30;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(10);

    private readonly IInterfaceReader _reader;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ProblemReporter _problems = new(Context.System);

    /// <summary>By process id, so each run of a container begins anew.</summary>
    private readonly SortedDictionary<int, Readings> _readings = [];
    private LocalContainers _local = LocalContainers.None;

    public InterfaceNoticesActor(IInterfaceReader reader)
    {
        _reader = reader;
        Receive<LocalContainers>(local => _local = local);
        Receive<Pass>(_ => Check());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private IEnumerable<LocalContainer> Candidates => _local.All.Where(container =>
        container is { ProcessId: > 0, HasExited: false }
        && container.Networks.Any(network => !network.Internal));

    protected override void PreStart()
    {
        Context.SubscribeToContainers();
        Timers.StartPeriodicTimer(nameof(Pass.Periodic), Pass.Periodic, s_interval);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _problems.Clear();
    }

    private void Check()
    {
        int[] ended = [.. _readings.Keys.Except(Candidates.Select(container => container.ProcessId!.Value))];
        Array.ForEach(ended, gone => _readings.Remove(gone));
        _problems.Report([.. Candidates.SelectMany(Examine).DistinctBy(problem => problem.Key)]);
    }

    private Problem[] Examine(LocalContainer container)
    {
        if (container.Details is not { } details)
        {
            return [];
        }

        try
        {
            if (container.Networks.FirstOrDefault(network => network.HasNatGateway) is { } single)
            {
                return [.. UnlistedPorts.NoticesOf(details, single.Name), .. UnforwardedIpv6(container)];
            }

            Readings known = _readings.GetValueOrDefault(container.ProcessId!.Value);
            Problem[] unreached = known.NeedsReading ? [.. UnreachedPorts(container, details)] : [];
            _readings[container.ProcessId.Value] = new(known.Passes + 1, HasUnreachedPort: unreached.Length > 0);
            return [.. unreached, .. ConfinedIpv6(container)];
        }
        catch (IOException ended)
        {
            _log.Debug("container {0}: {1}", container.Name, ended.Message);
            return [];
        }
    }

    private IEnumerable<Problem> UnreachedPorts(LocalContainer container, EngineContainerDetails details) =>
        from same in PublishedPorts.Read(details.Ports).Ports.GroupBy(port => port.Protocol)
        let listeners = _reader.Listeners(container.ProcessId!.Value, same.Key)
            .Where(socket => !IPAddress.IsLoopback(socket.Address))
            .ToLookup(socket => socket.Port, socket => socket.Address)
        from port in same
        let addresses = listeners[port.ContainerPort]
        from network in container.Networks
        where addresses.Any() && addresses.All(address => network.Prefixes.Any(prefix => prefix.Contains(address)))
        select GatewayProblems.PortMissesServer.Raise(
            container.Name, (container.Name, $"{port.ContainerPort}/{port.Protocol}", network.Name));

    private IEnumerable<Problem> ConfinedIpv6(LocalContainer container) =>
        from network in container.Networks
        where network is { Ipv6: not null, Internal: false } && _reader.LacksIpv6Route(container.ProcessId!.Value)
        select GatewayProblems.Ipv6Confined.Raise(network.Name, network.Name);

    private IEnumerable<Problem> UnforwardedIpv6(LocalContainer container) =>
        from network in container.Networks
        where network is { Ipv6: not null, HasNatGateway: true } && _reader.LacksIpv6Forwarding()
        select GatewayProblems.Ipv6NotForwarded.Raise(network.Name, network.Name);

    private readonly record struct Readings(int Passes, bool HasUnreachedPort)
    {
        /// <summary>To list one container's sockets, the kernel walks the connection table of the whole host.</summary>
        public bool NeedsReading => HasUnreachedPort || Passes < EarlyPasses || Passes % PassesBetweenReadings == 0;
    }
}
