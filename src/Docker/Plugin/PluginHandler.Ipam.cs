namespace MeshNet.Docker.Plugin;

/// <content>Docker's IPAM driver; other network drivers may use it too.</content>
public sealed partial class PluginHandler
{
    /// <summary>How many addresses in use are skipped. Each delays a start by a few milliseconds; a subnet with more in a row needs <c>--ip-range</c>.</summary>
    private const int ClaimedMax = 32;

    /// <summary>No replay: allocations are in this host's own store, and are reconciled with Docker's lists later.</summary>
    public Task<IpamCapabilities> GetIpamCapabilitiesAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new IpamCapabilities());

    public Task<AddressSpacesResponse> GetDefaultAddressSpacesAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new AddressSpacesResponse(AddressSpaces.Local, AddressSpaces.Global));

    public async Task<RequestPoolResponse> RequestPoolAsync(RequestPoolRequest request, CancellationToken cancellationToken)
    {
        RequestPool asked = new(AddressText.Subnet(request.Pool), AddressText.Subnet(request.SubPool), Sorted(request.Options), request.V6);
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

    /// <summary>On IPAM-only networks a machine outside the mesh may already use an address; then another one is allocated.</summary>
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
                        + "such addresses out with --aux-address or --ip-range when you create the network");
                }
            }
        }
        finally
        {
            // Released only at the end, or the next request would get the same address.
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
        else if (await OffsetPoolAsync(ipv6, cancellationToken) is { } offsets && ipv6.TryFind(Ipv6Address(request.Address, "address"), ipv6.Offsets, out uint offset))
        {
            await calls.AskAsync<Acknowledged>(new ReleaseAddress(offsets, offset), cancellationToken);
        }
    }

    private async Task<IPAddress> RequestIpv6AddressAsync(RequestAddressRequest request, Ipv6Subnet subnet, CancellationToken cancellationToken)
    {
        IPAddress? wanted = request.Address.Length == 0 ? null : Ipv6Address(request.Address, "wanted address");
        if (request.IsGateway)
        {
            return wanted ?? Ipv6Gateway(subnet);
        }

        if (await OffsetPoolAsync(subnet, cancellationToken) is not { } offsets)
        {
            return (await calls.AskAsync<Ipv6AddressGranted>(new RequestIpv6Address(subnet, wanted), cancellationToken)).Address;
        }

        uint offset = 0;
        if (wanted is not null && !subnet.TryFind(wanted, subnet.Offsets, out offset))
        {
            throw new PluginException($"address {wanted} is not among the first {subnet.Offsets.Size} of {subnet}: choose a lower --ip6, or leave it out");
        }

        AddressGranted granted = await calls.AskAsync<AddressGranted>(
            new RequestAddress(offsets, wanted is null ? null : offset, ForGateway: false) { Name = request.EndpointName ?? "" }, cancellationToken);
        return (granted.Ipv6 ?? subnet).Counterpart(granted.Address, granted.Subnet);
    }

    /// <summary>The pool of host offsets for an IPv6-only network's subnet; null if each IPv6 address is derived from an IPv4 address.</summary>
    private async Task<string?> OffsetPoolAsync(Ipv6Subnet subnet, CancellationToken cancellationToken) =>
        (await calls.AskAsync<Ipv6OffsetPool>(new GetIpv6OffsetPool(subnet), cancellationToken)).PoolId is { Length: > 0 } pool ? pool : null;

    /// <summary>One gateway for all hosts: naming it in the pool's data keeps Docker from requesting another address on each host.</summary>
    private static ImmutableSortedDictionary<string, string> Gateway(string address) =>
        ImmutableSortedDictionary<string, string>.Empty.Add(RequestPoolResponse.GatewayKey, address);

    /// <summary>The gateway has the same offset as in an IPv4 subnet.</summary>
    private static IPAddress Ipv6Gateway(Ipv6Subnet subnet) => subnet.Counterpart(1, default(Block));

    private static string WithPrefix(IPAddress address, Ipv6Subnet subnet) =>
        string.Create(CultureInfo.InvariantCulture, $"{address}/{subnet.PrefixLength}");

    private static string WithPrefix(uint address, Block subnet) =>
        string.Create(CultureInfo.InvariantCulture, $"{Ipv4.ToText(address)}/{subnet.PrefixLength}");
}
