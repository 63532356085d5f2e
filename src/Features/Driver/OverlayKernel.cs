using System.Collections.Concurrent;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Driver;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.OverlayRules;
using MeshNet.Protocol.Ipam;

namespace MeshNet.Features.Driver;

/// <summary>Programs this host's overlays over rtnetlink. A network's namespace is mounted on a file named after its id.</summary>
/// <param name="host">Owned and disposed by this object.</param>
/// <param name="settings">Settings shared by all overlays.</param>
/// <param name="warn">Called, from any thread, with errors that occur after an operation has returned.</param>
public sealed class OverlayKernel(OverlayHost host, OverlaySettings settings, Action<Problem> warn) : IOverlayKernel, IDisposable
{
    private readonly UnderlayTable _guard = new(host, settings.UdpPort, Path.Combine(Path.GetDirectoryName(host.NamespaceDirectory)!, "vxlan-table"));
    private readonly ConcurrentDictionary<NetworkId, OverlayNetwork> _networks = new();
    private Action<NetworkId>? _changed;
    private RouteWatch? _routes;
    private volatile bool _hasNarrowPaths;

    public ImmutableSortedSet<NetworkId> List() => List(host);

    internal static ImmutableSortedSet<NetworkId> List(OverlayHost overlays) => [.. overlays.ListNetworks().Where(IsNetworkId).Select(NetworkId.Parse)];

    public KernelResult Reconcile(OverlayPlan plan) => Try(KernelObject.Overlay, plan.Name, result =>
    {
        if (plan.Direct is not null)
        {
            _routes?.Ensure();
        }

        OverlayNetwork network = Open(plan.Network);
        result.Add(network.Apply(WithSettings(plan)));
        network.Watch(() => _changed?.Invoke(plan.Network));
    });

    public KernelResult Change(OverlayPlan plan, OverlayChange change) =>
        Try(KernelObject.Overlay, plan.Name, result => result.Add(Open(plan.Network).Change(WithSettings(plan), change)));

    public Segment ReadSegment(NodeRecord self, ImmutableArray<NodeRecord> hosts) => SegmentReader.Read(host.Netlink, self, hosts);

    public OverlayState Inspect(NetworkId network)
    {
        OverlayNetwork overlay = Open(network);
        return new(overlay.Ports())
        {
            Groups = [.. overlay.Groups()],
            FastPathError = !settings.HasFastPath ? "meshnet.driver.fast-path disables it"
                : overlay.Plan is { AllowsSpoofing: true } ? "address spoofing is allowed"
                : overlay.FastPathError ?? "",
        };
    }

    public KernelResult PrepareLink(OverlayPlan plan, OverlayLink link) => MakeLink(plan, link, network => network.CreateHostLink(link));

    public KernelResult AttachLink(OverlayPlan plan, OverlayLink link, int processId) => MakeLink(plan, link, network =>
    {
        using ContainerSide container = ContainerSide.Open(processId);
        string name = container.InterfaceFor(link.Mac);
        if (network.HasLink(link.Name) && container.HasAddress(name))
        {
            // A restarted daemon attaches again, and must not undo what the container has changed since.
            return;
        }

        if (plan.Ipv6 is null)
        {
            Attach(hasIpv6: false);
            return;
        }

        string who = $"the container with the address {plan.AddressOf(link.Address)} on network {plan.Name}";
        Ipv6Enabler.Configure(
            processId, name, Attach, reason => warn(DriverProblems.Ipv6Lost.Raise(plan.Name, (who, "IPv6", reason))));

        void Attach(bool hasIpv6)
        {
            using NetworkNamespace inside = NetworkNamespace.OpenOfProcess(processId);
            network.CreateContainerLink(link, inside, name, hasIpv6);
        }
    });

    public KernelResult FitLink(OverlayPlan plan, OverlayLink link, int processId) => Try(KernelObject.Link, link.Name, result =>
    {
        using NetworkNamespace container = NetworkNamespace.OpenOfProcess(processId);
        Open(plan.Network).FitContainerLink(link, container);
        result.Edited(string.Create(CultureInfo.InvariantCulture, $"set the MTU of {link.Name} to {plan.Mtu}"));
    });

    public KernelResult RemoveLink(NetworkId network, string name) =>
        Try(KernelObject.Link, name, result => result.Edited(Open(network).DeleteLink(name) ? $"removed {name}" : null));

    public KernelResult Delete(NetworkId network) => Try(KernelObject.Overlay, network.ToString(), result =>
    {
        if (Open(network) is { Exists: true } overlay)
        {
            overlay.Delete();
            result.Edited($"removed overlay {network}");
        }

        _networks.TryRemove(network, out _);
    });

    public KernelResult Guard(UnderlayGuard guard) => Try(KernelObject.Rules, "vxlan", result =>
        result.Edited(_guard.Ensure(guard.Own, guard.Members, guard.KeepsUnknown, guard.Forbidden))).Add(LimitNarrowPaths(guard));

    public RefusedPackets CountRefused()
    {
        (long nonMembers, long containers) = _guard.CountRefused();
        return new(nonMembers, containers, _networks.Values.Sum(network => network.SpoofedFrames));
    }

    public IDisposable Watch(Action<NetworkId> deleted, Action unguarded)
    {
        _changed = deleted;
        _routes = new(host.Namespace, name => DirectPlans().Any(plan => plan.Direct!.LinkName == name), () =>
        {
            DirectPlans().ForEach(plan => deleted(plan.Network));
            if (_hasNarrowPaths)
            {
                unguarded();
            }
        });
        _guard.Watch(unguarded);
        return new Subscription(this);
    }

    public void Dispose()
    {
        foreach (OverlayNetwork network in _networks.Values)
        {
            network.Dispose();
        }

        host.Dispose();
    }

    private static KernelResult Try(KernelObject kind, string key, Action<KernelResult> operation)
    {
        KernelResult result = new();
        result.Try(kind, key, () => operation(result));
        return result;
    }

    private static bool IsNetworkId(string name) => name.Length == 32 && UInt128.TryParse(name, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out _);

    private OverlayPlan WithSettings(OverlayPlan plan) => plan with
    {
        UdpPort = settings.UdpPort,
        IsPolicyDryRun = settings.IsPolicyDryRun,
        HasFastPath = settings.HasFastPath && !plan.AllowsSpoofing,
        IsBehindNat = settings.IsBehindNat,
    };

    private KernelResult LimitNarrowPaths(UnderlayGuard guard) => Try(KernelObject.Entry, "routes", result =>
    {
        _hasNarrowPaths = !guard.Narrow.IsEmpty;
        if (_hasNarrowPaths)
        {
            _routes?.Ensure();
        }

        IPAddress source = guard.OtherSource ?? (settings.IsBehindNat ? IPAddress.Any : guard.Own);
        NarrowRoutes routes = new(host.Netlink);
        result.Add(routes.Ensure(source, settings.UdpPort, guard.Narrow, guard.KeepsUnknown));
        if (_hasNarrowPaths && routes.FindOverride(source, settings.UdpPort) is { } rules)
        {
            result.Failed(KernelObject.Entry, DriverProblems.RuleOverridden.Raise("", rules));
        }
    });

    private List<OverlayPlan> DirectPlans() => [.. _networks.Values.Select(network => network.Plan).OfType<OverlayPlan>().Where(plan => plan.Direct is not null)];

    private OverlayNetwork Open(NetworkId network) => _networks.GetOrAdd(network, id => host.Open(id.ToString()));

    private KernelResult MakeLink(OverlayPlan plan, OverlayLink link, Action<OverlayNetwork> make) => Try(KernelObject.Link, link.Name, result =>
    {
        OverlayNetwork network = Open(plan.Network);
        bool wasThere = network.Plan is not null ? network.HasLink(link.Name) : throw new IOException("the overlay does not exist");
        if (!wasThere && plan is { Ipv6: not null, Mtu: < Ipv6Subnets.MtuMin })
        {
            // Docker would only say "invalid argument" when it sets the address.
            throw new IOException(
                $"IPv6 needs an MTU of {Ipv6Subnets.MtuMin}, but the path between the hosts leaves network {plan.Name} only {plan.Mtu}: raise the hosts' MTU by "
                + $"{Ipv6Subnets.MtuMin - plan.Mtu}, or create the network without --ipv6");
        }

        make(network);
        result.Edited(wasThere ? null : $"created {link.Name}");
    });

    private sealed class Subscription(OverlayKernel kernel) : IDisposable
    {
        public void Dispose()
        {
            kernel._changed = null;
            kernel._routes?.Dispose();
            kernel._guard.Watch(null);
        }
    }
}

/// <summary>Settings shared by all overlays on this host.</summary>
/// <param name="UdpPort">The VXLAN port, the same on all hosts.</param>
/// <param name="IsPolicyDryRun">Packets that policy would deny are counted but not dropped.</param>
/// <param name="HasFastPath">Whether the eBPF fast path forwards traffic without using the overlay's bridge.</param>
public sealed record OverlaySettings(ushort UdpPort, bool IsPolicyDryRun, bool HasFastPath)
{
    /// <summary>The advertised address is a NAT router's, so no packet can have it as its source.</summary>
    public bool IsBehindNat { get; init; }
}

/// <summary>Asks the local engine for a container's PID.</summary>
public sealed class SandboxLocator(IEngine engine) : ISandboxLocator
{
    public async Task<int?> FindProcessAsync(string containerId) =>
        await engine.InspectContainerAsync(containerId, CancellationToken.None) is { Running: true } container
            ? container.ProcessId
            : null;
}
