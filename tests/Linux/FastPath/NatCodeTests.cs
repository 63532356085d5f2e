using System.Buffers.Binary;
using MeshNet.Linux.Bpf;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Host;
using MeshNet.Linux.Tests.Bpf;

namespace MeshNet.Linux.Tests.FastPath;

/// <summary>The stateless NAT on single frames. What it makes of one must equal a frame that was built so.</summary>
public sealed class NatCodeTests
{
    private const byte Icmp = 1;
    private const byte Tcp = 6;
    private const byte Udp = 17;
    private const string Far = "203.0.113.10";
    private const string Host = "172.20.0.1";

    private static readonly string[] s_peers = [Far, Far, Far, Far, Host, "10.0.0.9", "10.0.0.254", "127.0.0.1"];

    [PrivilegedFact]
    public void Only_a_containers_own_tcp_with_the_outside_and_its_errors_are_translated()
    {
        using TestNamespace space = new("nat");
        space.Execute("ip", "link", "add", "port", "mtu", "1000", "type", "veth", "peer", "name", "eth0");
        space.Execute("ip", "link", "add", "end", "mtu", "1100", "type", "veth", "peer", "name", "host");
        NatSide inside = Side(space, "port", "10.0.0.2", "10.0.0.254", 2);
        NatSide outside = Side(space, "end", "172.20.0.5", Host, 4);
        using FastPathTables tables = FastPathTables.Make(new(Vxlan: 100, Direct: 0), 10);
        using BpfMap<int, NatEntry> entries = FastPathTables.OpenTranslations(tables.Program)!;
        Assert.All(
            NatEntry.Between(inside, outside, IPNetwork.Parse("10.0.0.0/24")),
            entry => Assert.True(entries.TrySet(entry.Key, entry.Value)));
        Assert.True(tables.Targets.TrySet(FrameMac.Of(inside.OwnMac), new(inside.Link.Index)));

        HashSet<(bool, byte)> translated = [];
        FrameTrial.Repeat(space.Namespace, trial =>
        {
            Packet packet = Draw(trial);
            (NatSide from, NatSide to) = packet.IsOutbound ? (inside, outside) : (outside, inside);
            byte[] frame = packet.On(from);
            byte[] result = new byte[frame.Length];

            int verdict = BpfRun.Try(tables.Program, frame, from.Link.Index, result);

            bool isFast = packet.IsFast && frame.Length - 14 <= to.Link.Mtu;
            Assert.True(verdict == (isFast ? FrameTrial.Redirected : FrameTrial.Left), $"{verdict} for {packet}");
            Assert.True(result.SequenceEqual(isFast ? packet.Forward().On(to) : frame), $"wrong bytes for {packet}");
            if (isFast)
            {
                translated.Add((packet.IsOutbound, packet.Protocol));
            }
        });
        Assert.Equal(4, translated.Count);
    }

    private static NatSide Side(TestNamespace space, string link, string own, string gateway, ulong mac) => new(
        space.Netlink.Links.Get(link),
        IPAddress.Parse(own),
        MacAddress.LocallyAdministered(mac),
        IPAddress.Parse(gateway),
        MacAddress.LocallyAdministered(mac + 1));

    private static Packet Draw(FrameTrial trial) => new(
        trial.Pick(true, false),
        trial.Pick(Tcp, Icmp, Icmp, Udp),
        trial.Pick(s_peers),
        trial.Pick<ushort>(0, 0x4000, 0x4000, 0x4000, 0x2000, 0x0005),
        trial.Pick<byte>(255, 64, 2, 1),
        trial.Pick(20, 20, 21, 980, 981, 1080, 1081),
        trial.Pick("", "", "", "", "", "MAC", "gateway", "address", "quote"),
        trial.Pick<byte>(3, 3, 11, 12, 0, 5, 8),
        trial.Pick(Tcp, Tcp, Tcp, Udp),
        trial.Pick(s_peers));

    /// <param name="Forged">The field that is not the container's.</param>
    private sealed record Packet(
        bool IsOutbound,
        byte Protocol,
        string Peer,
        ushort Fragment,
        byte TimeToLive,
        int PayloadBytes,
        string Forged,
        byte IcmpType,
        byte QuotedProtocol,
        string QuotedPeer)
    {
        public bool IsFast => (Fragment & 0x3fff) == 0 && TimeToLive > 1 && Protocol switch
        {
            Tcp => (IsGenuine || Forged == "quote") && Peer == Far,
            Icmp => IsGenuine && IcmpType is 3 or 11 or 12 && (QuotedProtocol, QuotedPeer) == (Tcp, Far)
                && (Peer == Far || !IsOutbound),
            _ => false,
        };

        private bool IsGenuine => Forged == "" || (Forged, IsOutbound) == ("gateway", false);

        public Packet Forward() => this with { TimeToLive = (byte)(TimeToLive - 1), Forged = IsGenuine ? "" : Forged };

        public byte[] On(NatSide side)
        {
            MacAddress stranger = MacAddress.LocallyAdministered(99);
            byte[] own = (Forged == "MAC" ? stranger : side.OwnMac).ToArray();
            byte[] gateway = (Forged == "gateway" ? stranger : side.GatewayMac).ToArray();
            byte[] macs = IsOutbound ? [.. gateway, .. own] : [.. own, .. gateway];
            byte[] addresses = Addresses(side, "address", Peer, IsOutbound);
            byte[] payload = Protocol == Icmp ? Error(side) : Segment(addresses);
            return [.. macs, 8, 0, .. Header(Protocol, Fragment, TimeToLive, addresses, payload.Length), .. payload];
        }

        private static byte[] Header(byte protocol, ushort fragment, byte hops, byte[] addresses, int payloadBytes)
        {
            byte[] header = [0x45, 0, 0, 0, 0, 0, 0, 0, hops, protocol, 0, 0, .. addresses];
            BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(2), (ushort)(header.Length + payloadBytes));
            BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(6), fragment);
            BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(10), InternetChecksum.Of(header));
            return header;
        }

        private byte[] Addresses(NatSide side, string field, string peer, bool isOutbound)
        {
            byte[] own = (Forged == field ? IPAddress.Parse("198.51.100.1") : side.Own).GetAddressBytes();
            byte[] other = IPAddress.Parse(peer).GetAddressBytes();
            return isOutbound ? [.. own, .. other] : [.. other, .. own];
        }

        private byte[] Segment(byte[] addresses)
        {
            byte[] segment = [.. Enumerable.Range(0, PayloadBytes).Select(index => (byte)(index / 18))];
            ushort sum = InternetChecksum.Of([.. addresses, .. segment], (uint)(Protocol + segment.Length));
            BinaryPrimitives.WriteUInt16BigEndian(segment.AsSpan(16), sum);
            return segment;
        }

        private byte[] Error(NatSide side)
        {
            byte[] quoted = Header(QuotedProtocol, 0, 64, Addresses(side, "quote", QuotedPeer, !IsOutbound), 100);
            byte[] error = [IcmpType, 4, 0, 0, 0, 0, 5, 0, .. quoted, 1, 2, 3, 4, 5, 6, 7, 8];
            BinaryPrimitives.WriteUInt16BigEndian(error.AsSpan(2), InternetChecksum.Of(error));
            return error;
        }
    }
}
