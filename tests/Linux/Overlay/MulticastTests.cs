using System.Net.Sockets;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Tests.Overlay;

/// <summary>Multicast on an overlay that snoops: who listens is known, and only where somebody does packets go.</summary>
public sealed class MulticastTests : IDisposable
{
    private const int Port = 5000;

    /// <summary>What an IPv4 fragment holds at an MTU of 1450: a multiple of eight.</summary>
    private const int FragmentBytes = 1424;

    private const int UdpHeaderBytes = 8;

    private readonly TwoHosts _lab = new();

    [PrivilegedTheory]
    [InlineData("239.1.2.3", "01:00:5e:01:02:03")]
    [InlineData("ff05::1:3", "33:33:00:01:00:03")]
    public async Task A_groups_packets_go_only_to_hosts_where_somebody_listens(string text, string mac)
    {
        IPAddress group = IPAddress.Parse(text);
        MacAddress key = MacAddress.Parse(mac);
        Attach();
        using NetworkNamespace hidden = NetworkNamespace.Open($"{_lab.HiddenDirectory(1)}/{TwoHosts.NetworkName}");
        using NetworkMonitor monitor = NetworkMonitor.Open(hidden, watchTables: true);
        using Socket listener = Listen(group);
        await foreach (NetworkEvent happened in monitor.Events.ReadAllAsync())
        {
            if (happened is NetworkEvent.GroupsChanged)
            {
                break;
            }
        }

        Assert.Equal([key], _lab.Networks[1].Groups());
        Assert.Empty(_lab.Networks[0].Groups());

        // The first host has not been told, so nothing leaves it; then it has.
        Send(group, 1);
        Apply(0, _lab.Vtep(1), key);
        Send(group, 2);
        Assert.Equal(2, Receive(listener));
        Apply(0, _lab.Vtep(1));
        Send(group, 3);
        Apply(0, _lab.Vtep(1), key);
        Send(group, 4);
        Assert.Equal(4, Receive(listener));

        listener.Dispose();
        Assert.True(Eventually.Holds(() => _lab.Networks[1].Groups().IsEmpty), "the group has gone with its listener");
    }

    [PrivilegedTheory]
    [InlineData("224.0.0.251")]
    [InlineData("ff02::fb")]
    public void What_is_for_the_link_goes_to_every_host_and_is_nobodys_group(string text)
    {
        Attach();
        IPAddress group = IPAddress.Parse(text);
        using Socket listener = Listen(group);
        Send(group, 1);
        Assert.Equal(1, Receive(listener));
        Assert.Empty(_lab.Networks[1].Groups());
    }

    [PrivilegedFact]
    public void A_flood_goes_to_other_hosts_no_faster_than_the_limit()
    {
        const int Burst = 2000;
        const int DatagramFrames = 40;
        const string Limited = "limited";
        Attach();
        // Slow processors have to exceed the limit as well: one call sends many fragments, and nobody has to receive them.
        byte[] datagram = new byte[(DatagramFrames * FragmentBytes) - UdpHeaderBytes];
        _lab.Hosts[0].Execute("ip", "link", "set", "under", "down");
        using NetworkNamespace hidden = NetworkNamespace.Open($"{_lab.HiddenDirectory(0)}/{TwoHosts.NetworkName}");
        NftablesTable rules = new($"bridge {OverlayNames.MulticastTable}", [Limited], "", hidden);
        IPEndPoint everybody = new(IPAddress.Parse("224.0.0.251"), Port);
        using Socket sender = Sender(everybody.Address);
        long sent = 0;
        long limited = 0;
        Assert.True(Eventually.Holds(() =>
        {
            // The allowance grows back while the counter is read, so each flood is twice as long as the last.
            for (long end = 2 * (sent + Burst); sent < end; sent += DatagramFrames)
            {
                sender.SendTo(datagram, everybody);
            }

            limited = rules.Read()!.Counters[Limited].Packets;
            return limited > 0;
        }));
        Assert.InRange(sent - limited, Burst, sent);
    }

    [PrivilegedFact]
    public void A_second_look_finds_all_as_it_was_left()
    {
        Attach();
        MacAddress group = MacAddress.Parse("01:00:5e:01:02:03");
        Apply(0, _lab.Vtep(1), group);
        KernelResult again = _lab.Networks[0].Apply(Plan(0, _lab.Vtep(1), group));
        Assert.Empty(again.Edits);
        Assert.Equal((0, 0), (again.Programmed, again.Removed));
    }

    public void Dispose() => _lab.Dispose();

    private void Attach()
    {
        _lab.Attach();
        Apply(0, _lab.Vtep(1));
        Apply(1, _lab.Vtep(0));
    }

    private void Apply(int side, IPAddress other, params MacAddress[] groups) => Assert.Empty(_lab.Networks[side].Apply(Plan(side, other, groups)).Faults);

    private OverlayPlan Plan(int side, IPAddress other, params MacAddress[] groups) => _lab.Plan(side) with
    {
        Locals = [TwoHosts.Local(side)],
        Snoops = true,
        FloodVteps = [other],
        Groups = groups.ToImmutableSortedDictionary(group => group, _ => ImmutableArray.Create(other)),
    };

    private Socket Listen(IPAddress group)
    {
        Socket socket = Open(1, group.AddressFamily);
        socket.Bind(new IPEndPoint(group.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any, Port));
        if (group.AddressFamily == AddressFamily.InterNetwork)
        {
            socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.AddMembership, new MulticastOption(group, IPAddress.Parse("10.0.0.2")));
        }
        else
        {
            socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.AddMembership, new IPv6MulticastOption(group, IndexOf(1)));
        }

        return socket;
    }

    private void Send(IPAddress group, byte word)
    {
        using Socket socket = Sender(group);
        socket.SendTo([word], new IPEndPoint(group, Port));
    }

    private Socket Sender(IPAddress group)
    {
        Socket socket = Open(0, group.AddressFamily);
        if (group.AddressFamily == AddressFamily.InterNetwork)
        {
            socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.MulticastInterface, IPAddress.Parse("10.0.0.1").GetAddressBytes());
        }
        else
        {
            socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.MulticastInterface, IndexOf(0));
        }

        return socket;
    }

    private Socket Open(int side, AddressFamily family) => _lab.Containers[side].Namespace.CreateSocket(family, SocketType.Dgram);

    private int IndexOf(int side) => _lab.Containers[side].Netlink.Links.Get("eth0").Index;

    private static int Receive(Socket listener)
    {
        listener.ReceiveTimeout = 10_000;
        byte[] word = new byte[1];
        Assert.Equal(1, listener.Receive(word));
        return word[0];
    }
}
