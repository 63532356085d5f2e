using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Edges;

/// <summary>Turns a site's name or URL into the destination of a trace.</summary>
public static class SiteName
{
    /// <returns>EDGE:PORT if the site's address is an edge's; else the text, and a URL as HOST:PORT.</returns>
    /// <exception cref="CliException">The name leads to no edge, and is no host's.</exception>
    public static async Task<string> ToTargetAsync(DaemonClient daemon, string text, CancellationToken cancellation)
    {
        // As in a label.
        if (text.Split('@') is [string port, string place] && PortRange.Parse(port) is not null)
        {
            return $"{place}:{port}";
        }

        bool isUrl = text.Contains("://", StringComparison.Ordinal);
        if (!Uri.TryCreate(isUrl ? text : $"site://{text}", UriKind.Absolute, out Uri? site)
            || (!isUrl && !site.Host.Contains('.', StringComparison.Ordinal)))
        {
            return text;
        }

        string protocol = !isUrl && site.AbsolutePath == "/udp" ? "/udp" : "";
        string plain = isUrl && site.Port > 0 ? $"{site.Host}:{site.Port}" : text;
        EdgeRow[] edges =
            await daemon.GetAsync("/meshnet/edges", ModelJson.Default.EdgeRowArray, cancellation);
        if (edges.Length == 0 || edges.Any(one => one.Name == site.Host)
            || await IsHostAsync(daemon, site.Host, cancellation))
        {
            return plain;
        }

        string[] addresses = await ResolveAsync(site.IdnHost, cancellation);
        if (edges.FirstOrDefault(one => addresses.Contains(one.ResolvedAddress ?? one.Address.Split(':')[0]))
            is { } edge)
        {
            int usual = edge.Ports.Contains("80/tcp") && !edge.Ports.Contains("443/tcp") ? 80 : 443;
            return $"{edge.Name}:{(site.Port > 0 ? site.Port : usual)}{protocol}";
        }

        IEnumerable<string> known = edges.Select(one => $"{one.Name} is at {one.ResolvedAddress ?? one.Address}");
        return site.HostNameType != UriHostNameType.Dns ? plain : throw new CliException(
            $"{site.Host} has the address {string.Join(", ", addresses)} here, but edge {string.Join(", ", known)}: "
            + "correct its DNS record, or trace EDGE:PORT");
    }

    /// <summary>The URL that the text stands for. A site's bare name stands for its front page.</summary>
    /// <param name="target">What <see cref="ToTargetAsync"/> has made of the text.</param>
    /// <returns>Null if the text names only a port.</returns>
    public static Uri? ToUrl(string text, string target)
    {
        bool isBareName = target != text && !text.Contains(':', StringComparison.Ordinal)
            && !text.Contains('@', StringComparison.Ordinal);
        string url = target.Split(':')[^1] switch
        {
            "80" when isBareName => $"http://{text}",
            "443" when isBareName => $"https://{text}",
            _ => text,
        };
        return Uri.TryCreate(url, UriKind.Absolute, out Uri? site) && site.Scheme is "http" or "https" ? site : null;
    }

    private static async Task<bool> IsHostAsync(DaemonClient daemon, string name, CancellationToken cancellation)
    {
        NodeRow[] hosts =
            await daemon.GetAsync("/meshnet/nodes", ModelJson.Default.NodeRowArray, cancellation);
        return hosts.Any(host => host.IsMember() && host.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
    }

    private static async Task<string[]> ResolveAsync(string name, CancellationToken cancellation)
    {
        try
        {
            IPAddress[] found =
                await Dns.GetHostAddressesAsync(name, AddressFamily.InterNetwork, cancellation);
            return [.. found.Select(address => $"{address}")];
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            throw new CliException(
                $"{name} has no IPv4 address ({failure.Message}): give the site an A record with its edge's address");
        }
    }
}
