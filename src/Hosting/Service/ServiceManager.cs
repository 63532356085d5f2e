using System.Text;
using Akka.Event;
using MeshNet.Linux.Host;

namespace MeshNet.Hosting.Service;

/// <summary>Sends sd_notify(3) datagrams to the service manager that started the daemon, if any.</summary>
public sealed class ServiceManager
{
    private readonly string? _socket;
    private readonly ILoggingAdapter _log;

    /// <param name="variable">Looks an environment variable up.</param>
    public ServiceManager(Func<string, string?> variable, ILoggingAdapter log)
    {
        _log = log;
        // systemd writes an abstract address's leading zero byte as @. Other address types are not supported.
        _socket = variable("NOTIFY_SOCKET") switch
        {
            ['/', ..] path => path,
            ['@', .. string name] => $"\0{name}",
            _ => null,
        };
    }

    /// <summary>Signals readiness, so that units ordered after the daemon may start.</summary>
    public void NotifyReady() => Notify("READY=1"u8);

    /// <summary>Pings the watchdog. Without a ping for WatchdogSec= the daemon is restarted.</summary>
    public void NotifyWatchdog() => Notify("WATCHDOG=1"u8);

    /// <summary>Puts copies of sockets into the file descriptor store, from which the next daemon inherits them.</summary>
    /// <returns>False if there is no service manager or it cannot be notified.</returns>
    public bool Store(string name, params Socket[] sockets) =>
        Notify(Encoding.ASCII.GetBytes($"FDSTORE=1\nFDNAME={name}"), [.. sockets.Select(socket => (int)socket.Handle)]);

    /// <summary>Closes the store's copies of all sockets of this name.</summary>
    public void Unstore(string name) => Notify(Encoding.ASCII.GetBytes($"FDSTOREREMOVE=1\nFDNAME={name}"));

    private bool Notify(ReadOnlySpan<byte> state, ReadOnlySpan<int> descriptors = default)
    {
        if (_socket is null)
        {
            return false;
        }

        try
        {
            using Socket socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.Connect(new UnixDomainSocketEndPoint(_socket));
            DescriptorPassing.Send(socket, state, descriptors);
            return true;
        }
        catch (Exception failure) when (failure is SocketException or IOException)
        {
            _log.Warning("the service manager cannot be notified, and may restart the daemon: {0}", failure.Message);
            return false;
        }
    }
}
