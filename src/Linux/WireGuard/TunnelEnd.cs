using System.Diagnostics.CodeAnalysis;
using MeshNet.Linux.Devices;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Paths;
using MeshNet.Linux.Plans;

namespace MeshNet.Linux.WireGuard;

/// <summary>
/// The underlay of encrypted overlays and tunnelled pairs: a namespace whose only uplink is a WireGuard device, with its UDP socket in the host's namespace. It
/// fails closed: no cleartext leaves or enters, whatever happens to the device or the daemon. Thread-safe.
/// </summary>
/// <param name="host">The host; this object does not dispose of it.</param>
/// <param name="wireGuard">The implementation that creates the device.</param>
/// <param name="deviceName">At most 14 bytes. wireguard-go's devices need unique names even across namespaces.</param>
public sealed class TunnelEnd(IHostNamespace host, IWireGuard wireGuard, string deviceName = TunnelEnd.Device)
    : IDisposable
{
    /// <summary>The WireGuard device, and the file on which its namespace is mounted.</summary>
    public const string Device = "mnwg0";

    private readonly string _path = Path.Combine(host.NamespaceDirectory, Device);
    private readonly Lock _lock = new();
    private readonly PeerWriter _peers = new(wireGuard, deviceName, followsRoaming: true);
    private readonly InnerTunnel _inner = new(wireGuard, deviceName);
    private MountedNamespace? _inside;

    /// <summary>The device's namespace; null until it is opened. A repair may replace it.</summary>
    public NetworkNamespace? Namespace => _inside?.Namespace;

    internal TimeProvider Clock { get; set; } = TimeProvider.System;

    /// <summary>Why this host can have no encrypted overlay, with what to do about it; null when it can.</summary>
    /// <remarks>An existing device keeps working even if the program that created it is uninstalled.</remarks>
    public string? FindError()
    {
        lock (_lock)
        {
            return IsMade() ? null : wireGuard.FindError();
        }
    }

    /// <summary>Creates or adopts the namespace that every encrypted overlay needs. Without the device it has no connectivity.</summary>
    /// <exception cref="IOException">This host has no WireGuard, or the namespace cannot be made.</exception>
    internal MountedNamespace Open()
    {
        lock (_lock)
        {
            if (FindError() is { } error)
            {
                throw new IOException(error);
            }

            _inside = MountedNamespace.Ensure(_inside, _path, new());
            return _inside;
        }
    }

    /// <summary>Creates the device and reconciles it with the plan.</summary>
    /// <returns>The device's public key.</returns>
    /// <exception cref="IOException">A step failed. Earlier steps are kept; retry.</exception>
    public WireGuardKey Ensure(TunnelPlan plan, KernelResult result)
    {
        ArgumentNullException.ThrowIfNull(plan);
        lock (_lock)
        {
            MountedNamespace inside = _inside = MountedNamespace.Ensure(_inside, _path, result);
            if (!IsMade())
            {
                // The settings may have selected the other WireGuard implementation before.
                if (inside.Netlink.Links.Delete(deviceName))
                {
                    result.Edited($"deleted {deviceName}, which was not a {wireGuard.Kind} device");
                }

                wireGuard.Create(host.Namespace, new NewLink { Name = deviceName, Mtu = plan.Mtu, Group = OverlayNames.LinkGroup, Namespace = inside.Namespace });
                result.Edited($"created {deviceName}");
            }

            try
            {
                Link device = inside.Netlink.Links.Get(deviceName);
                ClockWatch clock = new(device.Alias, Clock.GetUtcNow(), Clock.GetElapsedTime(0));
                _inner.Divert(inside, plan, result);
                WireGuardDevice wanted =
                    new(plan.RotatesKey || clock.WasSteppedBack ? PrivateKeys.Make() : null, plan.Port, plan.Peers);
                WireGuardSecret own = _peers.Ensure(inside.Namespace, wanted, plan.KeepsUnknown, Clock, result);
                if (clock.NewAlias is { } alias)
                {
                    inside.Netlink.Links.Set(device.Index, new LinkChange { Alias = alias });
                    result.Edited(clock.WasSteppedBack ? "replaced the key, because peers refuse its handshakes after the clock was stepped back" : null);
                }

                Address(inside, plan, result);
                if (wireGuard is KernelWireGuard)
                {
                    result.TryEdit(KernelObject.Link, deviceName, () =>
                        ScatterGather.TurnOff(inside.Namespace, deviceName));
                }

                result.Try(KernelObject.Rules, TunnelRelay.Table, () =>
                    new TunnelRelay(inside.Netlink, deviceName).Ensure(plan, result));
                result.Try(KernelObject.Rules, TunnelTraffic.Table, () => new TunnelTraffic(inside.Namespace).Ensure(plan, result));
                result.Try(KernelObject.Link, "the inner tunnel", () => _inner.Ensure(inside, plan, own, Clock, result));
                return own.ToPublic();
            }
            catch (IOException refusal) when (IsPortTaken(refusal))
            {
                throw new IOException($"UDP port {plan.Port} is taken: find the process with 'ss -lunp', or set another meshnet.overlay.wireguard-port", refusal);
            }
        }
    }

    /// <summary>The device as it is now; null where there is none.</summary>
    /// <exception cref="IOException">The device cannot be read.</exception>
    public WireGuardDevice? Read()
    {
        lock (_lock)
        {
            return IsMade() ? wireGuard.Read(_inside.Namespace, deviceName) : null;
        }
    }

    /// <inheritdoc cref="TunnelTraffic.Read"/>
    public IReadOnlySet<IPAddress>? ReadTraffic()
    {
        lock (_lock)
        {
            return _inside is null ? null : new TunnelTraffic(_inside.Namespace).Read();
        }
    }

    /// <inheritdoc cref="InnerTunnel.MtuTo"/>
    public int? RelayedMtuTo(IPAddress destination)
    {
        lock (_lock)
        {
            return _inside is null ? null : InnerTunnel.MtuTo(_inside, destination);
        }
    }

    /// <inheritdoc cref="NatMapping.Open"/>
    public bool OpenMapping(ushort port, IPEndPoint to, int hops) => NatMapping.Open(host.Namespace, port, to, hops);

    /// <summary>Removes the device and its namespace, and with them the VXLAN devices that used it as their underlay.</summary>
    /// <returns>False when there was nothing.</returns>
    /// <exception cref="IOException">It was refused.</exception>
    public bool Delete()
    {
        lock (_lock)
        {
            _inside ??= MountedNamespace.TryOpen(_path);
            if (_inside is null)
            {
                return false;
            }

            _inner.Delete(_inside);
            _inside.Netlink.Links.Delete(deviceName);
            _inside.Dispose();
            _inside = null;
            NamespaceFile.Delete(_path);
            return true;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _inside?.Dispose();
            _inside = null;
        }
    }

    [MemberNotNullWhen(true, nameof(_inside))]
    private bool IsMade()
    {
        _inside ??= MountedNamespace.TryOpen(_path);
        return _inside?.Netlink.Links.Find(deviceName)?.Kind == wireGuard.Kind;
    }

    /// <summary>Sets the host's addresses, brings the device up and routes everything to it: WireGuard selects the peer by its allowed IPs.</summary>
    private void Address(MountedNamespace inside, TunnelPlan plan, KernelResult result)
    {
        RoutingNetlink netlink = inside.Netlink;
        Link device = netlink.Links.Get(deviceName);
        bool hasMoved = netlink.Addresses.List()
            .Where(own => own.LinkIndex == device.Index && !own.Address.IsIPv6LinkLocal)
            .Any(own => !own.Address.Equals(plan.Own) && !TunnelAddresses.Contains(own.Address));
        bool keepsDefault = !hasMoved && netlink.Routes.ListTo(plan.Own).Any(route => route.IsDefault);
        PlanDiffer.Apply(netlink, result, new() { Links = [TunnelRoutes.Plan(deviceName, plan, keepsDefault)] });
        if (hasMoved)
        {
            // wireguard-go keeps sending from the host's former address until it rebinds its port.
            wireGuard.Apply(inside.Namespace, deviceName, new(null, plan.Port, [], []));
        }
    }

    public static bool IsPortTaken(IOException refusal) => ((refusal as NetlinkException)?.Errno ?? (refusal as SystemCallException)?.Errno) == Tmds.Linux.LibC.EADDRINUSE;

    /// <summary>The /32 or /128 prefix of one address.</summary>
    public static IPNetwork Whole(IPAddress address)
    {
        ArgumentNullException.ThrowIfNull(address);
        return new(address, address.AddressFamily == AddressFamily.InterNetworkV6 ? 128 : 32);
    }
}
