using System.Diagnostics;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.WireGuard;
using Xunit.Abstractions;

namespace MeshNet.Linux.Tests.WireGuard;

/// <summary>The end of the tunnels on one host of a mesh of two thousand.</summary>
public sealed class ManyPeersTests(ITestOutputHelper output)
{
    private const int Others = 2000;

    [WireGuardTheory]
    [ClassData(typeof(Backends))]
    public void Two_thousand_peers_are_set_and_then_only_what_differs(string backend)
    {
        string directory = $"/run/mn-t-{Guid.NewGuid():N}";
        using TestNamespace place = new("many");
        using OverlayHost host = new(NetworkNamespace.Open(place.Path), directory, Backends.Open(backend), $"mnwg{directory[^8..]}");
        try
        {
            TunnelPlan all = new(
                IPAddress.Parse("10.99.0.1"), 7949, 1420,
                [.. Enumerable.Range(2, Others).Select(number => Peer(number, secret: 1))]);
            _ = Ensure(host, "the device without peers", all with { Peers = [] });
            _ = Ensure(host, $"{Others} peers", all);
            Assert.Equal(Others, host.Tunnel.Read()!.Peers.Length);
            Assert.Empty(Ensure(host, "nothing to change", all));

            TunnelPlan more = all with { Peers = all.Peers.Items.Add(Peer(Others + 2, secret: 1)) };
            Assert.DoesNotContain(",", Assert.Single(Ensure(host, "one more", more)), StringComparison.Ordinal);
            Assert.Contains("no peer", Assert.Single(Ensure(host, "one less", all)), StringComparison.Ordinal);
            _ = Ensure(host, "another shared key for all", all with { Peers = [.. Enumerable.Range(2, Others).Select(number => Peer(number, secret: 2))] });
        }
        finally
        {
            host.Tunnel.Delete();
            Directory.Delete(directory, recursive: true);
        }
    }

    private List<string> Ensure(OverlayHost host, string what, TunnelPlan plan)
    {
        Stopwatch clock = Stopwatch.StartNew();
        List<string> edits = host.Tunnel.Ensure(plan).Edits;
        output.WriteLine($"{what}: {clock.Elapsed.TotalMilliseconds:0} ms");
        return edits;
    }

    private static WireGuardPeer Peer(int number, byte secret)
    {
        byte[] key = new byte[WireGuardKey.Length];
        BitConverter.TryWriteBytes(key, number);
        IPAddress address = new([10, 99, (byte)(number >> 8), (byte)number]);
        return new(new WireGuardKey(key))
        {
            Shared = new WireGuardSecret([.. Enumerable.Repeat(secret, WireGuardKey.Length)]),
            Endpoint = new IPEndPoint(address, 7949),
            Allowed = [TunnelEnd.Whole(address)],
        };
    }
}
