using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;

namespace MeshNet.Lab.Tests.Comparison;

/// <summary>
/// A call through a TURN server (RFC 8656) in which the peer sends first. coturn's own test client cannot do that, and
/// only such a packet enters by the relay's published port.
/// </summary>
internal static class TurnCall
{
    private const byte Allocate = 3;
    private const byte CreatePermission = 8;

    private static readonly byte[] s_cookie = [0x21, 0x12, 0xa4, 0x42];
    private static readonly byte[] s_udpTransport = [0, 0x19, 0, 4, 17, 0, 0, 0];
    private static readonly byte[] s_relayedAddress = [0, 0x16, 0, 8, 0, 1];
    private static readonly byte[] s_peerAddress = [0, 0x12, 0, 8, 0, 1, 0, 0];

    /// <returns>Whether the client got the peer's only packet.</returns>
    public static async Task<bool> Run(string clientNamespace, IPEndPoint server)
    {
        using CancellationTokenSource limit = new(LabTimeout.With(TimeSpan.FromSeconds(10)));
        using Socket client = await NamespaceSocket.OpenUdp(clientNamespace);
        using Socket peer = await NamespaceSocket.OpenUdp(clientNamespace);
        await client.ConnectAsync(server);
        byte[] allocation = await Ask(Allocate, s_udpTransport);
        int at = allocation.AsSpan().IndexOf(s_relayedAddress) + s_relayedAddress.Length;
        int port = BinaryPrimitives.ReadUInt16BigEndian(Xor(allocation[at..]));
        byte[] own = ((IPEndPoint)client.LocalEndPoint!).Address.GetAddressBytes();
        await Ask(CreatePermission, [.. s_peerAddress, .. Xor(own)]);
        await peer.SendToAsync("ring"u8.ToArray(), new IPEndPoint(server.Address, port));
        return Encoding.Latin1.GetString(await Receive()).Contains("ring", StringComparison.Ordinal);

        async Task<byte[]> Ask(byte method, byte[] attributes)
        {
            byte[] id = [method, .. new byte[11]];
            await client.SendAsync((byte[])[0, method, 0, (byte)attributes.Length, .. s_cookie, .. id, .. attributes]);
            return await Receive();
        }

        async Task<byte[]> Receive()
        {
            byte[] buffer = new byte[1500];
            int length = await client.ReceiveAsync(buffer, limit.Token);
            return buffer[..length];
        }
    }

    private static byte[] Xor(byte[] field) => [.. field.Zip(s_cookie, (one, other) => (byte)(one ^ other))];
}
