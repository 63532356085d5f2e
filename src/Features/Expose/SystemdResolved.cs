using MeshNet.Linux.Processes;
using MeshNet.Protocol.Dns;

namespace MeshNet.Features.Expose;

/// <summary>
/// Registers the mesh's domain with systemd-resolved, as a routing domain of one of our links. No file changes, other names go where they went before, and the
/// registration ends with the link.
/// </summary>
internal static class SystemdResolved
{
    /// <summary>Since systemd 247, which also takes a server with a port. Asking over D-Bus instead would start a resolver that the operator has stopped.</summary>
    private const string SocketPath = "/run/systemd/resolve/io.systemd.Resolve";

    private const string RoutingDomain = $"~{NameTable.Domain}";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(3);

    public static bool IsRunning()
    {
        if (!File.Exists(SocketPath))
        {
            return false;
        }

        using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(SocketPath));
            return true;
        }
        catch (SocketException failure)
        {
            // A full backlog still means that it runs.
            return failure.SocketErrorCode == SocketError.WouldBlock;
        }
    }

    /// <returns>Whether the registration was missing.</returns>
    /// <exception cref="IOException">resolvectl is missing or failed.</exception>
    /// <exception cref="TimeoutException">resolvectl hangs.</exception>
    public static bool Ensure(string link, IPEndPoint server)
    {
        if (Run("dns", link).Contains($"{server}", StringComparison.Ordinal) && Run("domain", link).Contains(RoutingDomain, StringComparison.Ordinal))
        {
            return false;
        }

        // The server comes last, so that it is never asked for other names, or over TLS if that is the host's default.
        Run("domain", link, RoutingDomain);
        Run("default-route", link, "no");
        Run("dnssec", link, "no");
        Run("dnsovertls", link, "no");
        Run("llmnr", link, "no");
        Run("mdns", link, "no");
        Run("dns", link, $"{server}");
        return true;
    }

    private static string Run(params string[] arguments)
    {
        CommandResult result = Command.Run("resolvectl", arguments, s_timeout);
        return result.IsSuccess ? result.Output : throw new IOException($"resolvectl {string.Join(' ', arguments)}: {result.Error.Trim()}");
    }
}
