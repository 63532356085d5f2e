using MeshNet.Protocol.Bootstrap;

namespace MeshNet.Hosting.Addresses;

/// <summary>All addresses of a list of hosts, at one moment.</summary>
/// <param name="Hosts">Each name that resolved, with its addresses.</param>
/// <param name="Error">Why one did not; null if all did.</param>
public sealed record ResolvedSeeds(ImmutableArray<(string Name, IPEndPoint[] Addresses)> Hosts, string? Error)
{
    /// <summary>Each look-up blocks a thread.</summary>
    private const int LookUpsAtOnce = 8;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    /// <summary>IPv4 first, and otherwise in the order given.</summary>
    public IEnumerable<IPEndPoint> Addresses =>
        Hosts.SelectMany(host => host.Addresses).Distinct().OrderBy(address => address.AddressFamily != AddressFamily.InterNetwork);

    /// <summary>The address whose route decides which address this host advertises.</summary>
    public IPAddress? Route => Addresses.Select(seed => seed.Address).FirstOrDefault(address => !IPAddress.IsLoopback(address));

    public static async Task<ResolvedSeeds> OfAsync(IEnumerable<SeedName> names, int gossipPort, CancellationToken cancellation)
    {
        List<(string Name, IPEndPoint[] Addresses)> hosts = [];
        string? error = null;
        foreach (SeedName[] chunk in names.Chunk(LookUpsAtOnce))
        {
            foreach ((SeedName name, IPAddress[] addresses, string? failure) in
                await Task.WhenAll(chunk.Select(name => LookUpAsync(name, cancellation))))
            {
                error ??= failure is null ? null : $"the name {name.Host} does not resolve ({failure})";
                if (failure is null)
                {
                    hosts.Add((name.Host, [.. addresses.Select(address => new IPEndPoint(address, name.Port == 0 ? gossipPort : name.Port))]));
                }
            }
        }

        return hosts.Sum(host => host.Addresses.Length) > SeedName.CountMax
            ? new([], $"the names have more than {SeedName.CountMax} addresses")
            : new([.. hosts], error);
    }

    /// <summary>The seeds in the family of this host's address, since a mesh uses one. Debian resolves a host's own name to a loopback address.</summary>
    public SeedList For(IPEndPoint self)
    {
        (string Name, IPEndPoint[] Addresses)[] usable =
        [
            .. Hosts.Select(host => (host.Name, host.Addresses
                .Select(seed => IPAddress.IsLoopback(seed.Address) && seed.Port == self.Port ? self : seed)
                .Where(seed => seed.AddressFamily == self.AddressFamily && !seed.Address.IsIPv6LinkLocal)
                .ToArray())),
        ];
        string? other = usable.Where(host => host.Addresses.Length == 0)
            .Select(host => $"{host.Name} has no address of the same family as this host's, {self.Address}").FirstOrDefault();
        return new([.. usable.SelectMany(host => host.Addresses).Distinct()], Error ?? other);
    }

    private static async Task<(SeedName Name, IPAddress[] Addresses, string? Failure)> LookUpAsync(SeedName name, CancellationToken cancellation)
    {
        try
        {
            IPAddress[] addresses = await System.Net.Dns.GetHostAddressesAsync(name.Host, cancellation).WaitAsync(s_timeout, cancellation);

            // For this host's own name, .NET appends the addresses of all interfaces, Docker's bridges included. Loopback stands for this host in either family.
            bool isOwn = name.Host.Equals(System.Net.Dns.GetHostName(), StringComparison.OrdinalIgnoreCase);
            return (name, isOwn ? [.. addresses.Take(1), IPAddress.Loopback] : addresses, addresses.Length == 0 ? "it has no address" : null);
        }
        catch (SocketException error)
        {
            return (name, [], error.Message);
        }
        catch (TimeoutException)
        {
            return (name, [], $"no answer within {s_timeout.TotalSeconds:0} s");
        }
    }
}
