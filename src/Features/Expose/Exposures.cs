using MeshNet.Actors.Expose;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Policy;

namespace MeshNet.Features.Expose;

/// <summary>Exposes and withdraws networks for the management API. Each call returns once the host's kernel has followed (I10).</summary>
internal sealed class Exposures(IMeshAccess presence) : IExposures
{
    public static ImmutableArray<ExposureRow> Of(MeshView view) =>
    [
        .. from network in view.Networks.Values
           from endpoint in network.Endpoints.Values
           where endpoint.Owner == view.Self && endpoint.IsHost
           orderby network.Record.Name
           select Row(network.Record, endpoint),
    ];

    public async Task<ExposeResult> ExposeAsync(ExposeRequest request, CancellationToken cancellation)
    {
        EndpointBound bound = await presence.AskAsync<EndpointBound>(Read(request), cancellation);
        (MeshView view, ExposeStatus status) = await FollowAsync(cancellation);
        if (view.Networks.GetValueOrDefault(bound.Network) is not { } network || network.Endpoints.GetValueOrDefault(bound.Endpoint) is not { } endpoint)
        {
            throw ControlException.Conflict($"network {request.Network} was withdrawn or removed at the same time: try again", RefusalCode.Missing);
        }

        string name = network.Record.Name;
        Require(status, name, $"this host has the address {bound.AddressText} in network {name}");
        string forward = string.Create(CultureInfo.InvariantCulture, $"server=/{NameTable.Domain}/{status.DnsServer.Address}#{status.DnsServer.Port}");
        return new(Row(network.Record, endpoint), $"{NameComparer.Fold(name)}.{NameTable.Domain}", $"{status.DnsServer}", status.UsesResolved, forward);
    }

    public async Task<string> UnexposeAsync(string network, CancellationToken cancellation)
    {
        await presence.AskAsync<Acknowledged>(new UnexposeNetwork(network), cancellation);
        string done = $"this host has no address in network {network}";
        Require((await FollowAsync(cancellation)).Status, network, done);
        return done;
    }

    private static ExposeNetwork Read(ExposeRequest request)
    {
        IPAddress? address = request.Address.Length == 0 ? null
            : AddressText.Address(request.Address) ?? throw ControlException.BadRequest($"'{request.Address}' is not an IP address: give one like 10.0.0.9, or none");
        (ImmutableArray<AllowRule> Rules, string? Problem)? allow = request.Allow is null ? null : AllowLabel.Read(request.Allow);
        if (AllowAddress.IsMeant(request.Allow ?? ""))
        {
            throw ControlException.BadRequest("--allow takes no addresses: name the containers, as in 'from:web 80'");
        }

        return allow?.Problem is { } problem ? throw ControlException.BadRequest($"--allow {problem}") : new(request.Network, address, allow?.Rules);
    }

    private static void Require(ExposeStatus status, string network, string done)
    {
        string[] errors = [.. status.Errors.Where(error => error.Network.Length == 0 || error.Network == network).Select(error => error.Message)];
        if (errors.Length > 0)
        {
            throw new ControlException(503, $"{done}, but: {string.Join("; ", errors)}. The daemon keeps trying: see 'meshnet status'");
        }
    }

    private static ExposureRow Row(NetworkRecord network, EndpointView endpoint) => new(
        network.Name, endpoint.Name, network.HasIpv4 ? Ipv4.ToText(endpoint.Address) : "", $"{network.Ipv6Of(endpoint.Address)}", OverlayLinks.HostEndOf(endpoint.Id));

    private async Task<(MeshView View, ExposeStatus Status)> FollowAsync(CancellationToken cancellation)
    {
        MeshView view = await presence.AskAsync<MeshView>(GetMeshView.Instance, cancellation);
        ExposeStatus status = await presence
            .AskAsync<ExposeActor, ExposeStatus>("the expose actor", new AwaitExposures(view), cancellation);
        return (view, status);
    }
}
