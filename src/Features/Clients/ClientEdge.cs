using MeshNet.Hosting.Addresses;

namespace MeshNet.Features.Clients;

/// <summary>The edge through which a new client connects.</summary>
/// <param name="Server">The name or address that its file gets.</param>
internal sealed record ClientEdge(EdgeRecord Edge, string Server)
{
    private static readonly TimeSpan s_lookupTimeout = TimeSpan.FromSeconds(3);

    /// <param name="given">The user's <c>--endpoint</c>, or empty.</param>
    /// <param name="isPublic">Whether a device on the internet can reach this host itself.</param>
    /// <param name="port">This host's own port for clients.</param>
    /// <returns>Null if the client connects to the host directly.</returns>
    public static async Task<ClientEdge?> FindAsync(MeshView view, string given, bool isPublic, int port)
    {
        EdgeRecord? chosen = given.Length == 0 && !isPublic
            ? view.Edges.OrderBy(edge => edge.Find(view.Self) is null).FirstOrDefault()
            : view.EdgeNamed(given);
        if (chosen is not null)
        {
            return new(chosen, chosen.Address);
        }

        if (view.Edges.IsEmpty || SeedName.Parse(given.ToLowerInvariant()) is not { } server)
        {
            return null;
        }

        // Any other port of the server is one that the user forwards in some way of their own.
        string[] addresses = await ResolveAsync(server.Host);
        foreach (EdgeRecord edge in view.Edges)
        {
            int?[] ports = [0, port, edge.Port, edge.Find(view.Self)?.ClientPort];
            if (ports.Contains(server.Port)
                && addresses.Intersect(await ResolveAsync(edge.Address)).Any())
            {
                return new(edge, server.Host);
            }
        }

        return null;
    }

    /// <returns>The name itself, and its addresses if it has any. An endpoint need not resolve on this host.</returns>
    private static async Task<string[]> ResolveAsync(string name)
    {
        try
        {
            IPAddress[] found = await System.Net.Dns.GetHostAddressesAsync(name, AddressFamily.InterNetwork)
                .WaitAsync(s_lookupTimeout);
            return [name, .. found.Select(address => $"{address}")];
        }
        catch (Exception failure) when (failure is SocketException or TimeoutException or ArgumentException)
        {
            return [name];
        }
    }
}
