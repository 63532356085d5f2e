using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Reset;
using MeshNet.Linux.Tests.Overlay;
using MeshNet.Linux.WireGuard;

namespace MeshNet.Linux.Tests.WireGuard;

/// <summary>Hosts A and B and the relay R on one switch, each with a container on one overlay. The test chooses the paths, as a daemon would.</summary>
internal sealed class ThreeHosts : IDisposable
{
    public const int A = 0;
    public const int B = 1;
    public const int R = 2;
    public const ushort Port = 7949;

    private static readonly int[] s_all = [A, B, R];

    private readonly string _directory = $"/run/mn-t-{Guid.NewGuid():N}";
    private readonly TestNamespace _switch = new("switch");
    private readonly bool _isIPv6;

    /// <summary>A and B are tunnelled through R, and have a plain path to it.</summary>
    public ThreeHosts(string backend, Func<OverlayPlan, OverlayPlan>? options = null, bool isIPv6 = false)
    {
        (_isIPv6, Options) = (isIPv6, options ?? (plan => plan));
        Hosts = [.. s_all.Select(host => new TestNamespace($"host{host}"))];
        Containers = [.. s_all.Select(host => new TestNamespace($"cont{host}"))];
        _switch.Execute("ip", "link", "add", "switch", "up", "type", "bridge");
        foreach (int host in s_all)
        {
            _switch.Execute("ip", "link", "add", $"port{host}", "up", "master", "switch", "type", "veth", "peer", "name", "under", "netns", Hosts[host].Path);
            Hosts[host].Execute("ip", ["address", "add", $"{Vtep(host)}/{(isIPv6 ? 64 : 24)}", "dev", "under", .. isIPv6 ? ["nodad"] : Array.Empty<string>()]);
            Hosts[host].Execute("ip", "link", "set", "under", "up");
        }

        Overlays = [.. s_all.Select(host => new OverlayHost(NetworkNamespace.Open(Hosts[host].Path), $"{_directory}/{host}/netns", Backends.Open(backend), Device(host)))];
        Networks = [.. Overlays.Select(host => host.Open(TwoHosts.NetworkName))];
        Keys = [.. s_all.Select(host => Overlays[host].Tunnel.Ensure(new(Vtep(host), Port, 1420, []), new()))];
        foreach (int host in s_all)
        {
            Assert.Empty(Connect(host, Tunnel(host)).Faults);
        }

        // One end dials, as in a daemon. Flooded frames would make both dial, and handshakes that cross both fail.
        foreach (int host in new[] { A, B })
        {
            InTunnel(host, "ping", "-c", "1", "-W", "10", $"{Vtep(R)}");
        }

        foreach (int host in s_all)
        {
            Networks[host].Apply(Plan(host));
            Networks[host].CreateContainerLink(TwoHosts.Local(host), Containers[host].Namespace, "eth0");
            Assert.Empty(Networks[host].Apply(Plan(host)).Faults);
        }

        Assert.True(Eventually.Holds(() => Reaches(A, R) && Reaches(B, R) && Reaches(A, B)), "the containers do not hear each other");
    }

    public Func<OverlayPlan, OverlayPlan> Options { get; }

    public ImmutableArray<TestNamespace> Hosts { get; }

    public ImmutableArray<TestNamespace> Containers { get; }

    public ImmutableArray<OverlayHost> Overlays { get; }

    public ImmutableArray<OverlayNetwork> Networks { get; }

    public ImmutableArray<WireGuardKey> Keys { get; }

    public static TunnelAddresses AddressesOf(int host) => new(IPAddress.Parse($"240.0.0.{host + 1}"), IPAddress.Parse($"248.0.0.{host + 1}"));

    public IPAddress Vtep(int host) => IPAddress.Parse(_isIPv6 ? $"2001:db8::{host + 1}" : $"192.0.2.{host + 1}");

    public string Device(int host) => $"mnwg{_directory[^8..]}{host}";

    public TunnelPlan Tunnel(int host, bool isRelayed = true)
    {
        int far = 1 - host;
        ImmutableArray<WireGuardPeer> peers = host == R
            ? [Plain(A), Plain(B)]
            :
            [
                isRelayed ? Plain(R, AddressesOf(far).Destination) : Plain(R),
                new(Keys[far])
                {
                    Keepalive = WireGuardPeer.NatKeepalive,
                    Allowed = isRelayed ? Whole(AddressesOf(far).Source) : Whole(AddressesOf(far).Source, AddressesOf(far).Destination),
                },
            ];
        return new(Vtep(host), Port, 1420, peers) { Addresses = AddressesOf(host), Relays = host == R };

        WireGuardPeer Plain(int peer, params IPAddress[] behind) =>
            new(Keys[peer]) { Endpoint = new(Vtep(peer), Port), Allowed = Whole([Vtep(peer), AddressesOf(peer).Source, AddressesOf(peer).Destination, .. behind]) };

        static ImmutableArray<IPNetwork> Whole(params IPAddress[] addresses) => [.. addresses.Select(TunnelEnd.Whole)];
    }

    public KernelResult Connect(int host, TunnelPlan plan)
    {
        KernelResult result = new();
        Overlays[host].Tunnel.Ensure(plan, result);
        return result;
    }

    public OverlayPlan Plan(int host, bool isTunnelled = true) => Options(TwoHosts.Empty with
    {
        Vtep = Vtep(host),
        Mtu = _isIPv6 ? 1430 : 1450,
        TunnelSource = AddressesOf(host).Source,
        HasFastPath = true,
        Locals = [TwoHosts.Local(host)],
        Remotes = s_all.Where(other => other != host).Aggregate(RemoteEndpoint.None, (remotes, other) => remotes.Put(new(
            TwoHosts.Local(other).Address,
            TwoHosts.Local(other).Endpoint,
            TwoHosts.Local(other).Mac,
            isTunnelled && host != R && other != R ? AddressesOf(other).Destination : Vtep(other)))),
    });

    public bool Reaches(int from, int to) => Containers[from].TryExecute("ping", "-c", "1", "-W", "1", $"10.0.0.{to + 1}").IsSuccess;

    /// <summary>Runs a program in the overlay's namespace.</summary>
    public string InOverlay(int host, params string[] command) => Hosts[host].Execute("nsenter", [$"--net={Networks[host].NamespacePath}", .. command]);

    public string InTunnel(int host, params string[] command) =>
        Hosts[host].Execute("nsenter", [$"--net={Overlays[host].NamespaceDirectory}/{TunnelEnd.Device}", .. command]);

    public PacketSocket Listen(int host) => PacketSocket.Open(Containers[host].Path, Containers[host].Netlink.Links.Get("eth0").Index);

    /// <summary>What a host sends, as the switch receives it.</summary>
    public PacketSocket Tap(int host) => PacketSocket.Open(_switch.Path, _switch.Netlink.Links.Get($"port{host}").Index);

    public void Dispose()
    {
        foreach (int host in s_all)
        {
            Networks[host].Dispose();
            OverlayCleanup.RemoveAll(Overlays[host]);
            Overlays[host].Dispose();
            Hosts[host].Dispose();
            Containers[host].Dispose();
        }

        _switch.Dispose();
        Directory.Delete(_directory, recursive: true);
    }
}
