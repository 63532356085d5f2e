using System.Collections.Concurrent;
using MeshNet.Actors.Driver;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Overlay;
using MeshNet.Protocol.Ipam;

namespace MeshNet.Node.Driver;

/// <summary>Programs this host's overlays over rtnetlink. A network's namespace is mounted on a file named after its id.</summary>
/// <param name="host">Owned and disposed by this object.</param>
/// <param name="settings">Settings shared by all overlays.</param>
/// <param name="warn">Called, from any thread, with errors that occur after an operation has returned.</param>
public sealed class OverlayKernel(OverlayHost host, OverlaySettings settings, Action<string> warn) : IOverlayKernel, IDisposable
{
    private readonly UnderlayTable _guard = new(host, settings.UdpPort, Path.Combine(Path.GetDirectoryName(host.NamespaceDirectory)!, "vxlan-table"));
    private readonly ConcurrentDictionary<NetworkId, OverlayHandle> _handles = new();
    private Action<NetworkId>? _deleted;
    private DirectWatch? _direct;

    public ImmutableSortedSet<NetworkId> List() =>
        [.. host.ListNetworks().Where(IsNetworkId).Select(NetworkId.Parse)];

    public KernelResult Reconcile(NetworkPlan plan) => Try(KernelObject.Overlay, plan.Name, () =>
    {
        OverlayHandle handle = Handle(plan.Network);
        handle.Want(plan);
        if (plan.Direct is not null)
        {
            _direct?.Ensure();
        }

        ImmutableArray<OverlayPort> ports = handle.Ports();
        OverlayOutcome report = handle.Network.Apply(OverlayPlans.From(plan, ports, settings));
        handle.Watch();
        // The namespace's file was missing and has been remounted, so its ports are visible again.
        if (ports.IsEmpty && handle.Ports() is { IsEmpty: false } found)
        {
            report = report.Then(handle.Network.Apply(OverlayPlans.From(plan, found, settings)));
        }

        return OverlayReports.From(report);
    });

    public KernelResult Change(NetworkPlan plan, NetworkChange change) => Try(KernelObject.Overlay, plan.Name, () =>
    {
        OverlayHandle handle = Handle(plan.Network);
        handle.Want(plan, change.Came.Values, change.Went.Values);
        OverlayOutcome outcome =
            handle.Network.ApplyRemoteChanges(OverlayPlans.From(plan, change.Came), OverlayPlans.From(plan, change.Went));
        if (change.IsPolicyNew)
        {
            outcome = outcome.Then(handle.Network.ApplyPolicy(OverlayPlans.From(plan, [], settings)));
        }

        return OverlayReports.From(plan.Direct is null ? outcome : outcome.Then(handle.Network.ApplyDirect(OverlayPlans.From(plan, [], settings))));
    });

    public Segment Survey(NodeRecord self, ImmutableArray<NodeRecord> hosts) => SegmentReader.Read(host.Netlink, self, hosts);

    public OverlayState Inspect(NetworkId network)
    {
        OverlayHandle handle = Handle(network);
        return new(handle.Ports())
        {
            Groups = [.. handle.Network.Groups()],
            FastPathError = (handle.Wanted is { } plan ? OverlayPlans.FastPathError(plan, settings) : null) ?? handle.Network.FastPathError ?? "",
        };
    }

    public KernelResult PrepareLink(NetworkPlan plan, OverlayLink link) => MakeLink(plan, link, network =>
        network.CreateHostLink(OverlayPlans.Veth(plan, link)));

    public KernelResult AttachLink(NetworkPlan plan, OverlayLink link, int processId) => MakeLink(plan, link, network =>
    {
        if (plan.Ipv6 is null)
        {
            Attach();
        }
        else
        {
            _ = Ipv6Enabler.Run(processId, Attach, reason => warn(
                $"the container with the address {plan.AddressOf(link.Address)} on network {plan.Name} lost IPv6 while starting: {reason}; restart it"));
        }

        void Attach()
        {
            using ContainerSide container = ContainerSide.Open(processId);
            network.CreateContainerLink(OverlayPlans.Veth(plan, link), container.Namespace, container.InterfaceFor(link.Mac));
        }
    });

    public KernelResult FitLink(NetworkPlan plan, OverlayLink link, int processId)
    {
        string name = OverlayLinks.NameOf(link.Endpoint);
        return Try(KernelObject.Link, name, () =>
        {
            using ContainerSide container = ContainerSide.Open(processId);
            Handle(plan.Network).Network.FitContainerLink(OverlayPlans.Veth(plan, link), container.Namespace);
            return new KernelResult().Edited(string.Create(CultureInfo.InvariantCulture, $"set the MTU of {name} to {plan.Mtu}"));
        });
    }

    public KernelResult RemoveLink(NetworkId network, string name) => Try(KernelObject.Link, name, () =>
    {
        OverlayHandle handle = Handle(network);
        bool wasThere = handle.Network.HasLink(name);
        // A link that disappeared with its container still has entries in the rules.
        handle.Network.DeleteEndpointLinks([name]);
        return wasThere ? new KernelResult().Edited($"removed {name}") : new KernelResult();
    });

    public KernelResult Delete(NetworkId network) => Try(KernelObject.Overlay, network.ToString(), () =>
    {
        OverlayHandle handle = Handle(network);
        if (!handle.Exists)
        {
            return new KernelResult();
        }

        handle.Network.Delete();
        if (_handles.TryRemove(network, out OverlayHandle? removed))
        {
            removed.Dispose();
        }

        return new KernelResult().Edited($"removed overlay {network}");
    });

    public KernelResult Guard(UnderlayGuard guard) => Try(KernelObject.Rules, "vxlan", () =>
        _guard.Ensure(guard.Own, guard.Members, guard.KeepsUnknown) is { } edit ? new KernelResult().Edited(edit) : new KernelResult());

    public RefusedPackets CountRefused()
    {
        (long nonMembers, long containers) = _guard.CountRefused();
        return new(nonMembers, containers, _handles.Values.Sum(handle => handle.Network.SpoofedFrames));
    }

    public IDisposable Watch(Action<NetworkId> deleted, Action unguarded)
    {
        _deleted = deleted;
        _direct = new(host.Namespace, name => _handles.Values.Any(handle => handle.Wanted?.Direct?.LinkName == name), Reroute);
        return new Subscription(this, _guard.Watch(unguarded));
    }

    public void Dispose()
    {
        foreach (OverlayHandle handle in _handles.Values)
        {
            handle.Dispose();
        }

        host.Dispose();
    }

    /// <summary>Triggers a resync of the direct-mode networks, whose paths may have changed.</summary>
    private void Reroute()
    {
        foreach (KeyValuePair<NetworkId, OverlayHandle> pair in _handles.Where(pair => pair.Value.Wanted?.Direct is not null))
        {
            _deleted?.Invoke(pair.Key);
        }
    }

    private KernelResult MakeLink(NetworkPlan plan, OverlayLink link, Action<OverlayNetwork> make)
    {
        string name = OverlayLinks.NameOf(link.Endpoint);
        return Try(KernelObject.Link, name, () =>
        {
            OverlayHandle handle = Handle(plan.Network);
            if (!handle.Network.IsCreated)
            {
                return new KernelResult().Failed(KernelObject.Link, name, "the overlay does not exist");
            }

            bool wasThere = handle.Network.HasLink(name);
            if (!wasThere && plan is { Ipv6: not null, Mtu: < Ipv6Subnets.MtuMin })
            {
                // Docker would only say "invalid argument" when it sets the address.
                return new KernelResult().Failed(
                    KernelObject.Link,
                    name,
                    $"IPv6 needs an MTU of {Ipv6Subnets.MtuMin}, but the path between the hosts leaves network {plan.Name} only {plan.Mtu}: raise the hosts' MTU by "
                    + $"{Ipv6Subnets.MtuMin - plan.Mtu}, or create the network without --ipv6");
            }

            make(handle.Network);
            return wasThere ? new KernelResult() : new KernelResult().Edited($"created {name}");
        });
    }

    private OverlayHandle Handle(NetworkId network) => _handles.GetOrAdd(
        network, id => new OverlayHandle(host, host.Open(id.ToString()), () => _deleted?.Invoke(id)));

    /// <summary>Turns kernel errors into a failed report. All are IOExceptions: NetlinkException, SystemCallException or file errors.</summary>
    private static KernelResult Try(KernelObject kind, string key, Func<KernelResult> operation)
    {
        try
        {
            return operation();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return new KernelResult().Failed(kind, key, exception.Message);
        }
    }

    private static bool IsNetworkId(string name) =>
        name.Length == 32 && UInt128.TryParse(name, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out _);

    private sealed class Subscription(OverlayKernel kernel, IDisposable guard) : IDisposable
    {
        public void Dispose()
        {
            kernel._deleted = null;
            kernel._direct?.Dispose();
            guard.Dispose();
        }
    }
}
