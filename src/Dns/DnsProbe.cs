using MeshNet.Linux.Namespaces;

namespace MeshNet.Dns;

/// <summary>
/// Checks that a sandbox's queries reach its DNS server and that replies come back. The heartbeat passes only one of our chains, and none of the container's own
/// firewall. Each probe has a new socket, because only a new flow goes through the NAT rules.
/// </summary>
internal sealed class DnsProbe(NetworkNamespace sandbox)
{
    private static readonly IPEndPoint s_resolver = new(IPAddress.Parse("127.0.0.11"), HostNameServers.Port);

    private Socket? _socket;

    /// <summary>Shorter than a DNS header, so that other resolvers ignore it.</summary>
    public static ReadOnlySpan<byte> Request => "meshnet?"u8;

    public static ReadOnlySpan<byte> Reply => "meshnet!"u8;

    /// <summary>Whether the last probe has been answered; null if there is none.</summary>
    public bool? IsAnswered => _socket is null ? null : _socket.Available > 0;

    public void Send()
    {
        Cancel();
        try
        {
            _socket = sandbox.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
            _socket.Connect(s_resolver);
            _socket.Send(Request);
        }
        catch (Exception failure) when (failure is SocketException or IOException)
        {
            // A probe that a firewall refused stays unanswered. Without a free descriptor there is no probe, and no verdict.
        }
    }

    public void Cancel()
    {
        _socket?.Dispose();
        _socket = null;
    }
}
