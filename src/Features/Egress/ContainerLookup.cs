using System.Buffers.Binary;
using MeshNet.Contracts;
using MeshNet.Linux.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Features.Egress;

/// <summary>Looks a name up as a container does, but without opening its addresses.</summary>
internal static class ContainerLookup
{
    private static readonly IPEndPoint s_resolver = IPEndPoint.Parse("127.0.0.11:53");
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(4);

    /// <returns>Its IPv4 addresses, or else its IPv6 addresses.</returns>
    /// <exception cref="ControlException">The container's resolver does not answer.</exception>
    public static async Task<IPAddress[]> FindAsync(int process, string name)
    {
        using CancellationTokenSource limit = new(s_timeout);
        try
        {
            using ContainerSide container = ContainerSide.Open(process);
            using Socket socket = container.Namespace.CreateSocket(s_resolver.AddressFamily, SocketType.Dgram);
            await socket.ConnectAsync(s_resolver, limit.Token);
            return await AskAsync(socket, name, DnsType.A, limit.Token) is [_, ..] ipv4
                ? ipv4
                : await AskAsync(socket, name, DnsType.Aaaa, limit.Token);
        }
        catch (Exception failure) when (failure is IOException or SocketException or OperationCanceledException)
        {
            string reason = limit.IsCancellationRequested ? "no DNS server answers" : failure.Message;
            throw ControlException.Unavailable($"{name} cannot be looked up in the container: {reason}", failure);
        }
    }

    private static async Task<IPAddress[]> AskAsync(Socket socket, string name, DnsType type, CancellationToken limit)
    {
        byte[] message = new byte[DnsQuery.DatagramBytesMax];
        new DnsHeader((ushort)Random.Shared.Next(), DnsHeader.RecursionDesiredFlag, 1, 0, 0, 0).Write(message);
        _ = DnsName.TryWrite(name, message.AsSpan(DnsHeader.Bytes), out int nameBytes);
        int end = DnsHeader.Bytes + nameBytes;
        BinaryPrimitives.WriteUInt16BigEndian(message.AsSpan(end), (ushort)type);
        BinaryPrimitives.WriteUInt16BigEndian(message.AsSpan(end + sizeof(ushort)), (ushort)DnsClass.Internet);
        byte[] query = [.. DnsLookup.DiagnosisPrefix, .. message.AsSpan(0, end + sizeof(uint))];
        await socket.SendAsync(query, limit);
        int received = await socket.ReceiveAsync(message, limit);
        return [.. DnsLookup.Read(message.AsSpan(0, received))?.Addresses ?? []];
    }
}
