using System.Net.Sockets;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Paths;

namespace MeshNet.Linux.Tests.Paths;

public sealed class ProbePacketsTests
{
    private const ulong ProbeId = 0x8102_0304_8506_0708;

    [PrivilegedTheory]
    [InlineData("127.0.0.1", false)]
    [InlineData("::1", false)]
    [InlineData("127.0.0.1", true)]
    public void A_listener_gets_its_own_probe_and_no_other(string address, bool isFrames)
    {
        IPEndPoint port = new(IPAddress.Parse(address), 7948);
        using NetworkNamespace space = NamespaceFile.CreateUnmounted();
        using Socket owner = space.CreateSocket(port.AddressFamily, SocketType.Dgram);
        owner.Bind(port);
        owner.ReceiveTimeout = 30_000;
        using Socket listener = ProbePackets.Listen(space, isFrames ? AddressFamily.Packet : port.AddressFamily, ProbeId);

        Deliver(ProbeId + 1);
        Deliver(ProbeId + (1UL << 32));
        Assert.Equal(0, listener.Available);
        Deliver(ProbeId);
        Assert.NotEqual(0, listener.Available);
        if (!isFrames)
        {
            Assert.Empty(ProbePackets.TakeSources(listener, port.Port + 1));

            // As many as 300 hosts send in one port test.
            Enumerable.Range(0, 900).ToList().ForEach(_ => Deliver(ProbeId));
            Assert.Equal(Enumerable.Repeat(port.Address, 900), ProbePackets.TakeSources(listener, port.Port));
        }

        // The port's owner gets a packet after the listener does.
        void Deliver(ulong probeId)
        {
            owner.SendTo(ProbePackets.Payload(probeId), port);
            owner.Receive(new byte[100]);
        }
    }
}
