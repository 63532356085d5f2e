using System.Buffers.Binary;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Tests.Bpf;
using MeshNet.Linux.Tests.Overlay;

namespace MeshNet.Linux.Tests.FastPath;

/// <summary>The program on single frames, against a second description of what it should do.</summary>
public sealed class FastPathProgramTests
{
    private static readonly MacAddress s_here = MacAddress.Parse("02:42:0a:00:00:01");
    private static readonly MacAddress s_neighbour = MacAddress.Parse("02:42:0a:00:00:02");
    private static readonly MacAddress s_remote = MacAddress.Parse("02:42:0a:00:00:03");
    private static readonly MacAddress s_direct = MacAddress.Parse("02:42:0a:00:00:04");
    private static readonly MacAddress s_stranger = MacAddress.Parse("02:42:0a:00:00:05");
    private static readonly OverlayLink s_endpoint = new(default, TwoHosts.Address(1), s_here);

    [PrivilegedTheory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void The_ebpf_program_takes_just_the_frames_that_the_bridge_would_pass_on(bool isClosed, bool isNeighbourClosed)
    {
        using TestNamespace inside = new("bpf");
        inside.Execute("sh", "-ec", "ip link add here type veth peer name there; ip link add next type veth peer name far; ip link add vx type veth peer name wire; ip link add near type veth peer name host");
        int Index(string name) => inside.Netlink.Links.Get(name).Index;
        (int here, int next, int vxlan, int direct) = (Index("here"), Index("next"), Index("vx"), Index("near"));
        bool IsClosed(MacAddress mac) => mac == s_here ? isClosed : mac == s_neighbour && isNeighbourClosed;
        using FastPathTables tables = FastPathTables.Make(new(vxlan, direct), 10);
        Assert.All(AllowedSource.Of(TwoHosts.Empty, s_endpoint, here), station => Assert.True(tables.Sources.TrySet(station, isClosed)));
        foreach ((MacAddress mac, int port) in new[] { (s_here, here), (s_neighbour, next), (s_remote, vxlan), (s_direct, direct) })
        {
            Assert.True(tables.Targets.TrySet(FrameMac.Of(mac), new(port, IsClosed(mac))));
        }

        HashSet<(int, int)> seen = [];
        FrameTrial.Repeat(inside.Namespace, trial =>
        {
            byte[] frame = Draw(trial);
            int from = trial.Pick(here, here, vxlan, direct);
            int verdict = BpfRun.Try(tables.Program, frame, from);
            bool isJudged = (IsClosed(new(frame.AsSpan(0, 6))) && !IsTcpPastItsSyn(frame)) || (from == here && isClosed && !IsTcp(frame));
            int expected = IsFast(frame, isFromAfar: from != here) && !isJudged ? FrameTrial.Redirected : FrameTrial.Left;
            Assert.True(expected == verdict, $"seed {trial.Seed}: {verdict}, not {expected}, for {Convert.ToHexString(frame)} from link {from}");
            seen.Add((verdict, from));
        });
        Assert.Equal(6, seen.Count);
    }

    /// <summary>Each field is drawn from what matters about it.</summary>
    private static byte[] Draw(FrameTrial trial)
    {
        bool isIPv6 = trial.Pick(true, false);
        byte[] whole = trial.Begin(isIPv6, [s_neighbour, s_remote, s_direct, s_here, s_stranger], [s_here, s_here, s_here, s_neighbour]);
        byte protocol = trial.Pick<byte>(6, 17, 17, 58, 58, 1, 0, 44);
        int ports = 54;
        if (isIPv6)
        {
            whole[20] = protocol;
            IPAddress.Parse(trial.Pick("fd00::1", "fd00::1", "fd00::1", "fd00::2")).GetAddressBytes().CopyTo(whole, 22);
            whole[54] = protocol == 58 ? (byte)trial.Next(126, 140) : whole[54];
        }
        else
        {
            whole[14] = (byte)(0x40 | trial.Pick(5, 5, 5, 6, 15));
            BinaryPrimitives.WriteUInt16BigEndian(whole.AsSpan(20), trial.Pick<ushort>(0, 0x4000, 0x2000, 0x2005, 0x0005));
            whole[23] = protocol;
            IPAddress.Parse(trial.Pick("10.0.0.1", "10.0.0.1", "10.0.0.1", "10.0.0.2")).GetAddressBytes().CopyTo(whole, 26);
            ports = 14 + ((whole[14] & 15) * 4);
        }

        if (protocol == 17)
        {
            BinaryPrimitives.WriteUInt16BigEndian(whole.AsSpan(ports), trial.Pick<ushort>(67, 547, 68));
            BinaryPrimitives.WriteUInt16BigEndian(whole.AsSpan(ports + 2), trial.Pick<ushort>(68, 546, 67));
        }

        return trial.End(isIPv6, whole);
    }

    private static bool IsFast(ReadOnlySpan<byte> frame, bool isFromAfar)
    {
        if (frame.Length < 34)
        {
            return false;
        }

        MacAddress to = new(frame[..6]);
        bool isKnown = to == s_neighbour || (isFromAfar ? to == s_here : to == s_remote || to == s_direct);
        return isKnown && Word(frame, 12) switch
        {
            0x0800 => IsFastIPv4(frame) && (isFromAfar || IsOwn(frame, frame.Slice(26, 4))),
            0x86dd when frame.Length >= 54 => IsFastIPv6(frame) && (isFromAfar || IsOwn(frame, frame.Slice(22, 16))),
            _ => false,
        };
    }

    private static bool IsTcp(ReadOnlySpan<byte> frame) => frame.Length >= 34 && frame[Word(frame, 12) == 0x0800 ? 23 : 20] == 6;

    private static bool IsTcpPastItsSyn(ReadOnlySpan<byte> frame) => IsTcp(frame) && (Word(frame, 12) == 0x0800
        ? frame[14] == 0x45 && (Word(frame, 20) & 0x3fff) == 0 && frame.Length > 47 && (frame[47] & 0x12) != 2
        : frame.Length > 67 && (frame[67] & 0x12) != 2);

    private static bool IsOwn(ReadOnlySpan<byte> frame, ReadOnlySpan<byte> address)
    {
        IPAddress from = new(address);
        return new MacAddress(frame.Slice(6, 6)) == s_here && TwoHosts.Empty.AddressesOf(s_endpoint.Address).Any(own => own.Address.Equals(from));
    }

    private static bool IsFastIPv4(ReadOnlySpan<byte> frame) =>
        frame[23] != 17 || (Word(frame, 20) & 0x1fff) != 0 || IsFastUdp(frame, 14 + ((frame[14] & 15) * 4));

    private static bool IsFastIPv6(ReadOnlySpan<byte> frame) => frame[20] switch
    {
        6 => true,
        17 => IsFastUdp(frame, 54),
        58 => frame.Length > 54 && frame[54] is < 133 or > 137,
        _ => false,
    };

    private static bool IsFastUdp(ReadOnlySpan<byte> frame, int ports) =>
        frame.Length >= ports + 4 && (Word(frame, ports), Word(frame, ports + 2)) is not ((67, 68) or (547, 546));

    private static int Word(ReadOnlySpan<byte> frame, int offset) => BinaryPrimitives.ReadUInt16BigEndian(frame[offset..]);
}
