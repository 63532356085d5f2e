using MeshNet.Contracts;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Daemon.Api;

/// <summary>
/// Checks the Host header of loopback requests against DNS rebinding: a foreign web page can resolve its own name to 127.0.0.1 and read this API through a local browser,
/// but its requests still carry that name.
/// </summary>
internal static class RequestedHost
{
    private const string HostsFile = "/etc/hosts";

    /// <summary>A host's own names come first; block lists that follow may have a million lines.</summary>
    private const int HostsLinesMax = 1000;

    /// <exception cref="ControlException">A loopback request names another host.</exception>
    public static void Use(IApplicationBuilder application) => application.Use(next => context =>
    {
        if (context.Connection.LocalIpAddress is { } own && IPAddress.IsLoopback(own) && !IsThisHost(context.Request.Host.Host, System.Net.Dns.GetHostName(), HostsLines()))
        {
            throw new ControlException(
                StatusCodes.Status421MisdirectedRequest,
                $"the Host header '{context.Request.Host.Host}' is not allowed on loopback: use localhost or 127.0.0.1, or give that name a loopback address in {HostsFile}");
        }

        return next(context);
    });

    /// <summary>Accepts the names that no foreign DNS server controls: Debian, for one, maps the host's own name and FQDN to 127.0.1.1.</summary>
    /// <param name="host">Without its port; empty if an HTTP/1.0 client named none.</param>
    /// <param name="hostsLines">The hosts file, read only if nothing else matches.</param>
    internal static bool IsThisHost(string host, string ownName, IEnumerable<string> hostsLines) =>
        host.Length == 0
        || IPAddress.TryParse(host, out _)
        || new[] { "localhost", ownName, ownName.Split('.')[0] }.Concat(hostsLines.Take(HostsLinesMax).SelectMany(LoopbackNames))
            .Contains(host.TrimEnd('.'), StringComparer.OrdinalIgnoreCase);

    private static string[] LoopbackNames(string line) =>
        line.Split('#')[0].Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries) is [var first, .. var names]
        && IPAddress.TryParse(first, out IPAddress? address) && IPAddress.IsLoopback(address)
            ? names
            : [];

    private static IEnumerable<string> HostsLines()
    {
        foreach (string line in File.Exists(HostsFile) ? File.ReadLines(HostsFile) : [])
        {
            yield return line;
        }
    }
}
