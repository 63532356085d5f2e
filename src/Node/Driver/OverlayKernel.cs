using System.Collections.Concurrent;
using MeshNet.Actors.Driver;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Overlay;
using MeshNet.Protocol.Ipam;

namespace MeshNet.Node.Driver;

/// <summary>The overlays of this host, over rtnetlink. A network's namespace is mounted on a file of its id's name.</summary>
/// <param name="host">This object takes it over.</param>
/// <param name="settings">What is the same for all of them.</param>
/// <param name="warn">Hears, from any thread, what went wrong after an operation had returned.</param>
public sealed class OverlayKernel(OverlayHost host, OverlaySettings settings, Action<string> warn) : IOverlayKernel, IDisposable
{
    private readonly UnderlayTable _guard = new(host, settings.UdpPort, Path.Combine(Path.GetDirectoryName(host.NamespaceDirectory)!, "vxlan-table"));
    private readonly ConcurrentDictionary<NetworkId, OverlayHandle> _handles = new();
    private Action<NetworkId>? _deleted;
    private DirectWatch? _direct;

    public ImmutableSortedSet<NetworkId> List() =>
        [.. host.ListNetworks().Where(IsNetworkId).Select(NetworkId.Parse)];

    public OverlayReport Reconcile(NetworkPlan plan) => Try(KernelObject.Overlay, plan.Name, () =>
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
        // A namespace whose file was gone has been mounted again, and its ports with it.
        if (ports.IsEmpty && handle.Ports() is { IsEmpty: false } found)
        {
            ports = found;
            report = report.Then(handle.Network.Apply(OverlayPlans.From(plan, ports, settings)));
        }

        return OverlayReports.From(report) with
        {
            Ports = ports,
            Groups = [.. handle.Network.Groups()],
            FastPathError = OverlayPlans.FastPathError(plan, settings) ?? handle.Network.FastPathError ?? "",
        };
    });

    public OverlayReport Change(NetworkPlan plan, NetworkChange change) => Try(KernelObject.Overlay, plan.Name, () =>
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

    public OverlayReport Inspect(NetworkId network) => Try(KernelObject.Overlay, network.ToString(), () =>
        OverlayReport.Nothing with { Ports = Handle(network).Ports() });

    public OverlayReport PrepareLink(NetworkPlan plan, OverlayLink link) => MakeLink(plan, link, network =>
        network.CreateHostLink(OverlayPlans.Veth(plan, link)));

    public OverlayReport AttachLink(NetworkPlan plan, OverlayLink link, int processId) => MakeLink(plan, link, network =>
    {
        if (plan.Ipv6 is null)
        {
            Attach();
        }
        else
        {
            _ = Ipv6Enabler.Run(processId, Attach, reason => warn(
                $"the container with the address {plan.AddressOf(link.Address)} on network {plan.Name} has lost IPv6 while it started: {reason}; start it again"));
        }

        void Attach()
        {
            using ContainerSide container = ContainerSide.Open(processId);
            network.CreateContainerLink(OverlayPlans.Veth(plan, link), container.Namespace, container.InterfaceFor(link.Mac));
        }
    });

    public OverlayReport FitLink(NetworkPlan plan, OverlayLink link, int processId)
    {
        string name = OverlayLinks.NameOf(link.Endpoint);
        return Try(KernelObject.Link, name, () =>
        {
            using ContainerSide container = ContainerSide.Open(processId);
            Handle(plan.Network).Network.FitContainerLink(OverlayPlans.Veth(plan, link), container.Namespace);
            return OverlayReports.One(string.Create(CultureInfo.InvariantCulture, $"fitted {name} to {plan.Mtu} bytes"));
        });
    }

    public OverlayReport RemoveLink(NetworkId network, string name) => Try(KernelObject.Link, name, () =>
    {
        OverlayHandle handle = Handle(network);
        bool wasThere = handle.Network.HasLink(name);
        // A link that has ended with its container is still in the rules.
        handle.Network.DeleteEndpointLinks([name]);
        return wasThere ? OverlayReports.One($"removed {name}") : OverlayReport.Nothing;
    });

    public OverlayReport Delete(NetworkId network) => Try(KernelObject.Overlay, network.ToString(), () =>
    {
        OverlayHandle handle = Handle(network);
        if (!handle.Exists)
        {
            return OverlayReport.Nothing;
        }

        handle.Network.Delete();
        if (_handles.TryRemove(network, out OverlayHandle? removed))
        {
            removed.Dispose();
        }

        return OverlayReports.One($"removed overlay {network}");
    });

    public OverlayReport Guard(UnderlayGuard guard) => Try(KernelObject.Rules, "vxlan", () =>
        _guard.Ensure(guard.Own, guard.Members, guard.KeepsUnknown) is { } edit ? OverlayReports.One(edit) : OverlayReport.Nothing);

    public RefusedPackets CountRefused()
    {
        (long strangers, long containers) = _guard.CountRefused();
        return new(strangers, containers, _handles.Values.Sum(handle => handle.Network.SpoofedFrames));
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

    /// <summary>Has the networks looked at whose packets may take another way now.</summary>
    private void Reroute()
    {
        foreach (KeyValuePair<NetworkId, OverlayHandle> pair in _handles.Where(pair => pair.Value.Wanted?.Direct is not null))
        {
            _deleted?.Invoke(pair.Key);
        }
    }

    private OverlayReport MakeLink(NetworkPlan plan, OverlayLink link, Action<OverlayNetwork> make)
    {
        string name = OverlayLinks.NameOf(link.Endpoint);
        return Try(KernelObject.Link, name, () =>
        {
            OverlayHandle handle = Handle(plan.Network);
            if (!handle.Network.IsCreated)
            {
                return OverlayReport.Failed(new(KernelObject.Link, name, "there is no overlay to put it on"));
            }

            bool wasThere = handle.Network.HasLink(name);
            if (!wasThere && plan is { Ipv6: not null, Mtu: < Ipv6Subnets.MtuMin })
            {
                // Docker would only say "invalid argument" when it sets the address.
                return OverlayReport.Failed(new(
                    KernelObject.Link,
                    name,
                    $"IPv6 needs an MTU of {Ipv6Subnets.MtuMin}, and the way between the hosts leaves network {plan.Name} only {plan.Mtu}: raise the hosts' MTU by "
                    + $"{Ipv6Subnets.MtuMin - plan.Mtu}, or make the network without --ipv6"));
            }

            make(handle.Network);
            return wasThere ? OverlayReport.Nothing : OverlayReports.One($"created {name}");
        });
    }

    private OverlayHandle Handle(NetworkId network) => _handles.GetOrAdd(
        network, id => new OverlayHandle(host, host.Open(id.ToString()), () => _deleted?.Invoke(id)));

    /// <summary>Every refusal by the kernel is an IOException: NetlinkException, SystemCallException or one about a file.</summary>
    private static OverlayReport Try(KernelObject kind, string key, Func<OverlayReport> operation)
    {
        try
        {
            return operation();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return OverlayReport.Failed(new(kind, key, exception.Message));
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
