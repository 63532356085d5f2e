using System.Buffers.Binary;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Tests.Bpf;
using MeshNet.Linux.Tests.Overlay;

namespace MeshNet.Linux.Tests.Direct;

/// <summary>The program between an overlay and its host's segment on single frames, against a second description of what it should do.</summary>
public sealed class DirectProgramTests
{
    private static readonly MacAddress s_own = MacAddress.Parse("02:42:0a:00:00:01");
    private static readonly MacAddress s_peer = MacAddress.Parse("02:42:0a:00:00:02");
    private static readonly MacAddress s_otherHost = MacAddress.Parse("02:c0:a8:00:00:02");
    private static readonly MacAddress s_stranger = MacAddress.Parse("02:c0:a8:00:00:03");

    [PrivilegedFact]
    public void The_ebpf_program_gives_a_frame_the_macs_of_the_hosts_and_those_of_the_containers_again()
    {
        using TestNamespace host = new("bpf");
        host.Execute("sh", "-ec", "ip link add overlay type veth peer name port; ip link add segment type veth peer name cable");
        (int overlay, int segment) = (host.Netlink.Links.Get("overlay").Index, host.Netlink.Links.Get("segment").Index);
        MacAddress self = host.Netlink.Links.Get("segment").Mac!.Value;
        OverlayPlan plan = TwoHosts.Empty with
        {
            Locals = [new(default, TwoHosts.Address(1), s_own)],
            Remotes = RemoteEndpoint.None.Put(new(TwoHosts.Address(2), default, s_peer, IPAddress.Parse("192.0.2.2"))),
            Direct = new("segment", self, [new("other", IPAddress.Parse("192.0.2.2"), s_otherHost, "")]),
        };
        using DirectTables tables = DirectTables.Make("mnd0", overlay, segment, 10);
        Assert.Equal(2, tables.Own.Fill(DirectEntries.Own(plan), (_, _) => false));
        Assert.Equal(2, tables.Peers.Fill(DirectEntries.Peers(plan), (_, _) => false));

        HashSet<(int, bool)> seen = [];
        FrameTrial.Repeat(host.Namespace, trial =>
        {
            byte[] frame = Draw(trial, self);
            bool leaves = trial.Pick(true, false);
            byte[] result = new byte[frame.Length];
            int verdict = BpfRun.Try(tables.Program, frame, leaves ? overlay : segment, result);
            byte[]? macs = leaves ? Leave(frame, self) : Arrive(frame, self);
            string what = $"seed {trial.Seed}: {Convert.ToHexString(frame)} {(leaves ? "leaves" : "arrives")}";
            Assert.True((macs is null ? FrameTrial.Left : FrameTrial.Redirected) == verdict, $"{what}, and the verdict is {verdict}");
            Assert.True(frame[12..].AsSpan().SequenceEqual(result.AsSpan(12)) && (macs ?? frame[..12]).AsSpan().SequenceEqual(result.AsSpan(0, 12)), what);
            seen.Add((verdict, leaves));
        });
        Assert.Equal(4, seen.Count);
    }

    private static byte[] Draw(FrameTrial trial, MacAddress self)
    {
        bool isIPv6 = trial.Pick(true, false);
        byte[] whole = trial.Begin(isIPv6, [self, self, self, s_stranger], [s_otherHost, s_otherHost, s_otherHost, s_stranger]);
        (int at, string subnet) = isIPv6 ? (22, "fd00::") : (26, "10.0.0.");
        byte[] source = IPAddress.Parse($"{subnet}{trial.Pick(2, 2, 2, 1, 3)}").GetAddressBytes();
        source.CopyTo(whole, at);
        IPAddress.Parse($"{subnet}{trial.Pick(1, 1, 2, 2, 3)}").GetAddressBytes().CopyTo(whole, at + source.Length);
        return trial.End(isIPv6, whole);
    }

    /// <summary>The MACs that a frame has on the cable; null when the rules decide.</summary>
    private static byte[]? Leave(byte[] frame, MacAddress self) => Addresses(frame) is (_, 2) ? [.. s_otherHost.ToArray(), .. self.ToArray()] : null;

    /// <summary>The MACs that it has in the overlay.</summary>
    private static byte[]? Arrive(byte[] frame, MacAddress self) =>
        Addresses(frame) is (2, 1) && new MacAddress(frame.AsSpan(0, 6)) == self && new MacAddress(frame.AsSpan(6, 6)) == s_otherHost
            ? [.. s_own.ToArray(), .. s_peer.ToArray()]
            : null;

    /// <summary>The last numbers of a frame's addresses.</summary>
    private static (int From, int To)? Addresses(byte[] frame) => BinaryPrimitives.ReadUInt16BigEndian(frame.AsSpan(12)) switch
    {
        0x0800 => (frame[29], frame[33]),
        0x86dd when frame.Length >= 54 => (frame[37], frame[53]),
        _ => null,
    };
}
