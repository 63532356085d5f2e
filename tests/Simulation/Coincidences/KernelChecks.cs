using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Keys;
using MeshNet.Simulation.Adapters;
using static MeshNet.Simulation.Scenarios.Stage;

namespace MeshNet.Simulation.Coincidences;

/// <summary>Holds I2, I3, I12 and I13 on the hosts' kernels, engines and disks. It asks no daemon.</summary>
internal static class KernelChecks
{
    private static readonly IPNetwork s_private = IPNetwork.Parse("192.168.0.0/16");

    /// <param name="rebooted">The hosts whose new endpoints the others may not know yet.</param>
    public static void Check(OperatedMesh mesh, List<Host> rebooted)
    {
        Host[] powered = [.. mesh.Honest.Where(host => host.Engine.IsUp)];
        foreach (Host host in powered)
        {
            CheckLocalTargets(host);
            CheckPrivate(host);
            foreach (Host peer in powered.Except(rebooted).Where(peer => peer != host))
            {
                CheckPresharedKeys(host, peer);
                CheckEntries(host, peer);
            }
        }
    }

    public static IEnumerable<IngressTarget> TargetsOf(Host host, int port) =>
        host.Ingress.Routes.Where(route => route.Port == port).SelectMany(route => route.Targets);

    /// <summary>A private host's ports open only at its own site, unless a label names other hosts (I19).</summary>
    public static bool KeepsPortsClosed(Host host, Host owner) =>
        LocalUnderlay.IsPrivate(owner.Address.Address)
        && (!LocalUnderlay.IsPrivate(host.Address.Address) || host.Network.Lan != owner.Network.Lan);

    /// <summary>The addresses to which a kernel sends containers' packets in clear, or accepts them from.</summary>
    public static IEnumerable<IPAddress> ClearPeers(Host host)
    {
        IEnumerable<IngressTarget> targets = host.Ingress.Routes.SelectMany(route => route.AllTargets);
        IEnumerable<IPAddress> addresses =
        [
            .. EntriesOf(host).Select(entry => entry.Vtep),
            .. host.Kernel.Overlays.Values.SelectMany(overlay => overlay.Flood),
            .. host.Routing.Transit.Select(peer => peer.Vtep),
            .. targets.Where(target => !target.IsHere).Select(target => target.Address),
            .. host.Kernel.LetIn?.Members ?? [],
        ];
        return addresses.Where(address => !TunnelAddresses.Contains(address));
    }

    public static void CheckPrivate(Host host)
    {
        foreach (IPAddress peer in ClearPeers(host))
        {
            bool isPrivate = s_private.Contains(peer) && s_private.Contains(host.Address.Address);
            Require(isPrivate, "I12", $"{host.Name} has a path in clear to {peer}");
        }
    }

    public static void CheckLockedOut(OperatedMesh mesh, Host host)
    {
        Keyring stolen = mesh.Target.ErasedKeys ?? mesh.Target.Keys;
        bool sharesKey = Keyring.Load(host.Disk.Read, mesh.World.Secret).Keys
            .Any(key => !key.IsRetired && stolen.Find(key.Id.Fingerprint) is not null);
        Require(!sharesKey, "I13", $"{host.Name} accepts a key that the removed host has");
        CheckForgotten(mesh, host);
    }

    /// <summary>Nothing in the host's kernel leads to the target, or lets it in.</summary>
    public static void CheckForgotten(OperatedMesh mesh, Host host)
    {
        Host target = mesh.Target;
        bool isAddressShared = mesh.Honest.Any(other => other.Address.Equals(target.Address));
        Forbid(!isAddressShared && ClearPeers(host).Contains(target.Address.Address), "a plain path");
        Forbid(mesh.TargetKey is { } key && host.Network.Tunnel.SecretFor(key) is not null, "a tunnel");
        Forbid(EntriesOf(host).Any(entry => entry.Endpoint == mesh.TargetContainer), "an overlay entry");
        Forbid(HasTransit(host, target), "a transit link");
        Forbid(TargetsOf(host, OperatedMesh.PortOf(target)).Any(), "an ingress target");

        void Forbid(bool exists, string what) => Require(!exists, "I13", $"{host.Name} keeps {what} for {target.Name}");
    }

    private static IEnumerable<RemoteEndpoint> EntriesOf(Host host) =>
        host.Kernel.Overlays.Values.SelectMany(overlay => overlay.Entries.Values);

    private static IPAddress TransitAddressOf(Host host) => TunnelAddresses.Assign([host.Id])[host.Id].Source;

    private static bool HasTransit(Host host, Host peer) =>
        host.Routing.Transit.Any(link => link.Address.Equals(TransitAddressOf(peer)));

    private static void CheckLocalTargets(Host host)
    {
        foreach (int port in host.Ingress.Routes.Select(route => (int)route.Port).Append(OperatedMesh.PortOf(host)))
        {
            IPAddress[] expected = OperatedMesh.Serving(host, port) is { } container
                ? [Ipv4.ToAddress(SimulatedIngress.AddressOf(container.ProcessId))]
                : [];
            IEnumerable<IPAddress> actual = TargetsOf(host, port).Where(one => one.IsHere).Select(one => one.Address);
            Require(actual.SequenceEqual(expected), "I5", $"port {port} of {host.Name} has the wrong local target");
        }
    }

    private static void CheckPresharedKeys(Host host, Host peer)
    {
        TunnelDevice near = host.Network.Tunnel;
        TunnelDevice far = peer.Network.Tunnel;
        if (near.Key is null || far.Key is null)
        {
            return;
        }

        if (near.SecretFor(far.Key) is { } ours && far.SecretFor(near.Key) is { } theirs)
        {
            Require(ours.Equals(theirs), "I3", $"{host.Name} and {peer.Name} have different preshared keys");
        }
    }

    private static void CheckEntries(Host host, Host peer)
    {
        int port = OperatedMesh.PortOf(peer);
        bool hasOverlay = OperatedMesh.Serving(host, OperatedMesh.PortOf(host)) is not null;
        if (!hasOverlay || OperatedMesh.Serving(peer, port) is not { } container)
        {
            return;
        }

        bool hasEntry = EntriesOf(host).Any(entry => entry.Endpoint == container.Endpoint);
        Require(hasEntry, "I2", $"{host.Name} has no overlay entry for {peer.Name}");
        if (KeepsPortsClosed(host, peer))
        {
            Require(!TargetsOf(host, port).Any(), "I19", $"the foreign {host.Name} opens port {port} of {peer.Name}");
            return;
        }

        bool hasTarget = TargetsOf(host, port).Select(one => one.Address).SequenceEqual([TransitAddressOf(peer)]);
        Require(hasTarget && HasTransit(host, peer), "I2", $"port {port} of {host.Name} does not lead to {peer.Name}");
    }
}
