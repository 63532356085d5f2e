using System.Buffers.Binary;
using System.Runtime.InteropServices;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Host;
using MeshNet.Linux.Tests.Bpf;
using MeshNet.Linux.Tests.Overlay;

namespace MeshNet.Linux.Tests.FastPath;

/// <summary>The shortcut's programs on single frames, against a second description of what they should do.</summary>
public sealed class FlowCacheProgramTests : IDisposable
{
    private const ushort Port = 7948;
    private const uint Vni = 0xc0ffee;
    private const int OuterBytes = 50;
    private const long Never = long.MaxValue;
    private const long Tag = 0x1234_5679;

    /// <summary>Offsets in a packet: the source MAC with the EtherType, and both IP addresses.</summary>
    private static readonly int[] s_senderFields = [6, 10, 26, 30];

    private static readonly (string Mac, string Address) s_thisHost = ("02:c0:00:00:00:01", "192.0.2.1"), s_otherHost = ("02:c0:00:00:00:02", "192.0.2.2");
    private static readonly OverlayLink s_own = TwoHosts.Local(0), s_other = TwoHosts.Local(1);
    private static readonly FlowCacheKey s_peer = new(FlowCacheKey.VniOf(Vni), FrameMac.Of(s_other.Mac));

    private readonly TestNamespace _host = new("bpf");
    private readonly int _link;
    private readonly FlowCacheTables _tables;
    private readonly HashSet<bool> _seen = [];

    public FlowCacheProgramTests()
    {
        _host.Execute("ip", "link", "add", "under", "address", s_thisHost.Mac, "type", "veth", "peer", "name", "cable");
        _link = _host.Netlink.Links.Get("under").Index;
        _tables = FlowCacheTables.Make(Port, _link);
    }

    public void Dispose()
    {
        _tables.Dispose();
        _host.Dispose();
    }

    [PrivilegedFact]
    public void A_frame_gets_the_headers_of_a_lease_that_lasts_and_is_for_its_size()
    {
        using FastPathTables overlay = FastPathTables.Make(new(Vxlan: 100, Direct: 0, new(Port: 101, HostEnd: 102, Vni)), 10, _tables);
        Assert.True(overlay.Targets.TrySet(s_peer.Mac, new(100)) && AllowedSource.Of(TwoHosts.Empty, s_own, _link).All(station => overlay.Sources.TrySet(station, false)));
        FrameTrial.Repeat(_host.Namespace, trial =>
        {
            byte[] frame = Draw(trial, s_own, s_other);
            (long until, int bytesMax) = (trial.Pick(Never, Never, 1), frame.Length + trial.Next(-1, 3));
            Lease(until, receivesUntil: 0, bytesMax);
            byte[] result = new byte[frame.Length + OuterBytes];
            Assert.Equal(FrameTrial.Redirected, BpfRun.Try(overlay.Program, frame, _link, result));
            bool isPacked = until == Never && frame.Length <= bytesMax && Ecn(frame) != 3;
            Evaluate(trial, isPacked, isPacked ? Pack(frame, s_thisHost, s_otherHost, id: Word(result, 18), sourcePort: Word(result, 34)) : frame, result);
        });
        Assert.Equal(2, _seen.Count);
    }

    [PrivilegedFact]
    public void Only_a_sound_packet_from_the_sender_whose_tag_has_just_passed_is_unpacked()
    {
        FrameTrial.Repeat(_host.Namespace, trial =>
        {
            byte[] frame = Draw(trial, s_other, s_own);
            byte[] packet = Pack(frame, s_otherHost, s_thisHost);
            (long receives, long passed, bool isMixed) = (trial.Pick(Never, Never, Never, 1), trial.Pick(Tag, Tag, Tag, Tag + 2), trial.Pick(false, false, false, true));
            long[] sender = [.. s_senderFields.Select(at => (Tag << 32) + BitConverter.ToUInt32(packet, at))];
            sender[trial.Next(0, sender.Length)] += isMixed ? 2L << 32 : 0;
            Lease(trial.Pick(Never, 1), receives, bytesMax: 0, arrival: [.. sender, passed]);
            bool isSound = trial.Pick(true, false) || Spoil(trial, packet);
            bool isUnpacked = isSound && receives == Never && passed == Tag && !isMixed;
            byte[] result = new byte[packet.Length];
            int verdict = BpfRun.Try(_tables.Decapsulation, packet, _link, result);
            Evaluate(trial, isUnpacked, isUnpacked ? frame : packet, result);
            Assert.Equal(isUnpacked ? FrameTrial.Redirected : FrameTrial.Left, verdict);
        });
        Assert.Equal(2, _seen.Count);
    }

    [PrivilegedFact]
    public void A_new_sender_gets_a_random_tag_from_the_declared_range()
    {
        HashSet<uint> tags = [];
        FrameTrial.Repeat(_host.Namespace, trial =>
        {
            Lease(0, 0, bytesMax: 0);
            BpfRun.Try(_tables.Decapsulation, Pack(Draw(trial, s_other, s_own), s_otherHost, s_thisHost), _link);
            Assert.True(_tables.Entries.TryGet(s_peer, out FlowCacheEntry entry));
            ReadOnlySpan<byte> bytes = MemoryMarshal.AsBytes(new ReadOnlySpan<FlowCacheEntry>(in entry));
            tags.Add(BitConverter.ToUInt32(bytes[(FlowCacheEntry.Sender + sizeof(uint))..]));
        });

        Assert.True(tags.Count > 1);
        Assert.All(tags, tag => Assert.Equal(FieldRange.FlowCacheTag.Value, tag & FieldRange.FlowCacheTag.Mask));
    }

    /// <summary>A trial's frame has the hash 0.</summary>
    [PrivilegedFact]
    public void Only_the_scout_is_learnt_from()
    {
        FrameTrial.Repeat(_host.Namespace, trial =>
        {
            byte[] frame = Draw(trial, s_own, s_other);
            byte[] packet = Pack(frame, s_thisHost, ("02:c0:00:00:00:09", $"192.0.2.{trial.Next(3, 255)}"));
            int hash = trial.Pick(0, trial.Next(1, 1 << 30));
            byte[] before = Lease(0, 0, bytesMax: 0, probePacket: (1400L << 32) + hash + frame.Length);
            Assert.Equal(FrameTrial.Left, BpfRun.Try(_tables.Learning, packet, _link));
            Assert.True(_tables.Entries.TryGet(s_peer, out FlowCacheEntry lease));
            byte[] after = MemoryMarshal.AsBytes(new ReadOnlySpan<FlowCacheEntry>(in lease)).ToArray();
            Evaluate(trial, hash == 0, hash == 0 ? [.. after[..8], .. before[8..24], .. BitConverter.GetBytes(1400), .. before[28..34], .. packet[..38]] : before, after);
            Assert.Equal(hash == 0, BitConverter.ToInt64(after) > 0);
        });
        Assert.Equal(2, _seen.Count);
    }

    /// <summary>Turns a bit of the outer headers.</summary>
    /// <returns>True where that makes no difference.</returns>
    private static bool Spoil(FrameTrial trial, byte[] packet)
    {
        (int at, int bit) = (trial.Next(0, OuterBytes), 1 << trial.Next(0, 8));
        packet[at] ^= (byte)bit;
        if (at is >= 14 and < 34 && trial.Pick(true, false, false))
        {
            return false;
        }

        Sum(packet);
        // DSCP, the flags that are not about fragments; id, TTL, checksum and source port.
        return (at, bit) is (15, > 2) or (20, >= 0x40) or (18 or 19 or 22 or 24 or 25 or 34 or 35, _);
    }

    /// <summary>TCP. Kernels without tcx have no shortcut, and do not unpack IPv6; but what their verifier takes, later ones take too.</summary>
    private static byte[] Draw(FrameTrial trial, OverlayLink from, OverlayLink to)
    {
        bool isIPv6 = trial.Pick(TcxFactAttribute.IsKnown, false);
        byte[] frame = trial.Begin(isIPv6, [to.Mac], [from.Mac]);
        BinaryPrimitives.WriteUInt16BigEndian(frame.AsSpan(12), (ushort)(isIPv6 ? 0x86dd : 0x0800));
        frame[isIPv6 ? 20 : 23] = 6;
        TwoHosts.AddressOf(from, isIPv6).GetAddressBytes().CopyTo(frame, isIPv6 ? 22 : 26);
        return frame[..trial.Next(74, frame.Length)];
    }

    private static byte[] Pack(byte[] frame, (string Mac, string Address) from, (string Mac, string Address) to, ushort id = 1, ushort sourcePort = 40000)
    {
        byte[] packet = Frames.UdpOf(from.Mac, to.Mac, from.Address, to.Address, Frames.Vxlan(Vni, frame), sourcePort, Port);
        packet[15] = Ecn(frame);
        BinaryPrimitives.WriteUInt16BigEndian(packet.AsSpan(18), id);
        Sum(packet);
        return packet;
    }

    private static void Sum(byte[] packet)
    {
        packet.AsSpan(24, 2).Clear();
        BinaryPrimitives.WriteUInt16BigEndian(packet.AsSpan(24), InternetChecksum.Of(packet.AsSpan(14, 20)));
    }

    private static byte Ecn(byte[] frame) => (byte)((Word(frame, 12) == 0x0800 ? frame[15] : frame[15] >> 4) & 3);

    private static ushort Word(byte[] bytes, int at) => BinaryPrimitives.ReadUInt16BigEndian(bytes.AsSpan(at));

    /// <param name="arrival">The sender's four words and the tag that passed.</param>
    private byte[] Lease(long sendsUntil, long receivesUntil, int bytesMax, long probePacket = 0, long[]? arrival = null)
    {
        byte[] lease =
        [
            .. MemoryMarshal.AsBytes<long>([sendsUntil, receivesUntil, probePacket, bytesMax]), 0, 0, .. Pack(new byte[60], s_thisHost, s_otherHost)[..38],
            .. MemoryMarshal.AsBytes<long>([0, 0, .. arrival ?? new long[5]]),
        ];
        Assert.True(_tables.Entries.TrySet(s_peer, MemoryMarshal.Read<FlowCacheEntry>(lease)));
        return lease;
    }

    private void Evaluate(FrameTrial trial, bool isTaken, byte[] expected, byte[] result)
    {
        _seen.Add(isTaken);
        Assert.True(result.AsSpan().StartsWith(expected), $"seed {trial.Seed}: {Convert.ToHexString(result)}, not {Convert.ToHexString(expected)}");
    }
}
