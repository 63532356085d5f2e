namespace MeshNet.Node.Plugin;

/// <content>Docker's IPAM driver; other network drivers may use it too.</content>
public sealed partial class PluginHandler
{
    /// <summary>Each costs a start a few milliseconds; a subnet with more such machines in a row needs an <c>--ip-range</c>.</summary>
    private const int ClaimedMax = 32;

    /// <summary>No replay: the node's own store has what is handed out, and is compared with Docker's lists later.</summary>
    public Task<IpamCapabilities> GetIpamCapabilitiesAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new IpamCapabilities());

    public Task<AddressSpacesResponse> GetDefaultAddressSpacesAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new AddressSpacesResponse(AddressSpaces.Local, AddressSpaces.Global));

    public async Task<RequestPoolResponse> RequestPoolAsync(RequestPoolRequest request, CancellationToken cancellationToken)
    {
        RequestPool asked = new(request.Pool, request.SubPool, Sorted(request.Options), request.V6);
        if (request.V6)
        {
            Ipv6Subnet subnet = (await calls.AskAsync<Ipv6PoolGranted>(asked, cancellationToken)).Subnet;
            return new() { PoolId = subnet.ToString(), Pool = subnet.ToString(), Data = Gateway(WithPrefix(Ipv6Gateway(subnet), subnet)) };
        }

        PoolGranted granted = await calls.AskAsync<PoolGranted>(asked, cancellationToken);
        return new()
        {
            PoolId = granted.PoolId,
            Pool = granted.Subnet.ToString(),
            Data = Gateway(WithPrefix(granted.Gateway, granted.Subnet)),
        };
    }

    public Task ReleasePoolAsync(ReleasePoolRequest request, CancellationToken cancellationToken) =>
        Ipv6Subnet.TryParse(request.PoolId, out _)
            ? Task.CompletedTask
            : calls.AskAsync<Acknowledged>(new ReleasePool(request.PoolId), cancellationToken);

    public async Task<RequestAddressResponse> RequestAddressAsync(RequestAddressRequest request, CancellationToken cancellationToken)
    {
        if (Ipv6Subnet.TryParse(request.PoolId, out Ipv6Subnet ipv6))
        {
            return new() { Address = WithPrefix(await RequestIpv6AddressAsync(request, ipv6, cancellationToken), ipv6) };
        }

        uint? wanted = request.Address.Length == 0 ? null : Address(request.Address, "wanted address");
        AddressGranted granted = await RequestUnclaimedAsync(
            new RequestAddress(request.PoolId, wanted, request.IsGateway) { Name = request.EndpointName ?? "" }, cancellationToken);
        return new() { Address = WithPrefix(granted.Address, granted.Subnet) };
    }

    /// <summary>On other drivers' networks an address may belong to a machine that the mesh does not know: then another one is taken.</summary>
    private async Task<AddressGranted> RequestUnclaimedAsync(RequestAddress request, CancellationToken cancellationToken)
    {
        List<uint> claimed = [];
        try
        {
            while (true)
            {
                AddressGranted granted = await calls.AskAsync<AddressGranted>(request, cancellationToken);
                if (!granted.IsIpamOnly || await findForeign(Ipv4.ToAddress(granted.Address), cancellationToken) is not { } holder)
                {
                    return granted;
                }

                claimed.Add(granted.Address);
                if (request.Address is not null || claimed.Count == ClaimedMax)
                {
                    throw new PluginException(
                        $"address {Ipv4.ToText(granted.Address)} is in use by a machine outside of Docker with the MAC {holder}: choose another --ip, and keep "
                        + "such addresses out with --aux-address or --ip-range when the network is made");
                }
            }
        }
        finally
        {
            // Only now, or the next request would get the same.
            foreach (uint address in claimed)
            {
                await calls.AskAsync<Acknowledged>(new ReleaseAddress(request.PoolId, address), cancellationToken);
            }
        }
    }

    public async Task ReleaseAddressAsync(ReleaseAddressRequest request, CancellationToken cancellationToken)
    {
        if (!Ipv6Subnet.TryParse(request.PoolId, out Ipv6Subnet ipv6))
        {
            await calls.AskAsync<Acknowledged>(new ReleaseAddress(request.PoolId, Address(request.Address, "address")), cancellationToken);
        }
        else if (await PlacesAsync(ipv6, cancellationToken) is { } places && ipv6.TryFind(Ipv6Address(request.Address, "address"), ipv6.ConcurrencyLimit, out uint place))
        {
            await calls.AskAsync<Acknowledged>(new ReleaseAddress(places, place), cancellationToken);
        }
    }

    private async Task<IPAddress> RequestIpv6AddressAsync(RequestAddressRequest request, Ipv6Subnet subnet, CancellationToken cancellationToken)
    {
        IPAddress? wanted = request.Address.Length == 0 ? null : Ipv6Address(request.Address, "wanted address");
        if (request.IsGateway)
        {
            return wanted ?? Ipv6Gateway(subnet);
        }

        if (await PlacesAsync(subnet, cancellationToken) is not { } places)
        {
            return (await calls.AskAsync<Ipv6AddressGranted>(new RequestIpv6Address(subnet, wanted), cancellationToken)).Address;
        }

        uint place = 0;
        if (wanted is not null && !subnet.TryFind(wanted, subnet.ConcurrencyLimit, out place))
        {
            throw new PluginException($"address {wanted} is not among the first {subnet.ConcurrencyLimit.Size} of {subnet}: choose a lower --ip6, or leave it out");
        }

        AddressGranted granted = await calls.AskAsync<AddressGranted>(
            new RequestAddress(places, wanted is null ? null : place, ForGateway: false) { Name = request.EndpointName ?? "" }, cancellationToken);
        return subnet.Counterpart(granted.Address, granted.Subnet);
    }

    /// <summary>The pool of an IPv6 subnet's places where a network carries only IPv6; null where each address goes with an IPv4 address.</summary>
    private async Task<string?> PlacesAsync(Ipv6Subnet subnet, CancellationToken cancellationToken) =>
        (await calls.AskAsync<Ipv6Places>(new GetIpv6Places(subnet), cancellationToken)).PoolId is { Length: > 0 } pool ? pool : null;

    /// <summary>One gateway for all hosts: with it named in a pool's data Docker does not ask for another address on each.</summary>
    private static ImmutableSortedDictionary<string, string> Gateway(string address) =>
        ImmutableSortedDictionary<string, string>.Empty.Add(RequestPoolResponse.GatewayKey, address);

    /// <summary>At the place that the gateway has in an IPv4 subnet.</summary>
    private static IPAddress Ipv6Gateway(Ipv6Subnet subnet) => subnet.Counterpart(1, default(Block));

    private static string WithPrefix(IPAddress address, Ipv6Subnet subnet) =>
        string.Create(CultureInfo.InvariantCulture, $"{address}/{subnet.PrefixLength}");

    private static string WithPrefix(uint address, Block subnet) =>
        string.Create(CultureInfo.InvariantCulture, $"{Ipv4.ToText(address)}/{subnet.PrefixLength}");
}
