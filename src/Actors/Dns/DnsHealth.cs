using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Ipam;

namespace MeshNet.Actors.Dns;

/// <summary>Finds containers without DNS. It starts from the endpoints, not from the DNS servers, so that it also finds a container for which none was ever started.</summary>
internal sealed class DnsHealth
{
    private readonly OwnEndpoints _own = new();

    public void Follow(MeshView view) => _own.Follow(view);

    /// <summary>The log fields for a sandbox: its container's name, once the view has it.</summary>
    public About LogFieldsOf(Sandbox sandbox) =>
        new(Container: _own.All.Select(own => own.Endpoint).FirstOrDefault(endpoint => sandbox.Endpoints.ContainsKey(endpoint.Id))?.Name);

    public IEnumerable<Problem> Problems(IEnumerable<Sandbox> sandboxes, LocalContainers local)
    {
        ILookup<EndpointId, Sandbox> byEndpoint = sandboxes.SelectMany(sandbox => sandbox.Endpoints.Keys, (sandbox, endpoint) => (sandbox, endpoint))
            .ToLookup(pair => pair.endpoint, pair => pair.sandbox);
        IEnumerable<Problem> unattached =
            from container in local.Unattached
            from sandbox in byEndpoint[container.Endpoints[0]]
            where sandbox.Status.Error is not null
            select DnsProblems.Missing.Raise(container.Name, (container.Name, sandbox.Status.Error!));
        return _own.All
            .SelectMany(own => ProblemsOf(own.Endpoint, byEndpoint[own.Endpoint.Id].FirstOrDefault(), !local.Dns.IsStale && local.Dns.ByEndpoint.ContainsKey(own.Endpoint.Id)))
            .Concat(unattached)
            .Concat(MissingVirtualIps())
            .DistinctBy(problem => problem.Key);
    }

    private IEnumerable<Problem> MissingVirtualIps() =>
        from own in _own.All.DistinctBy(one => one.Network.Id)
        from service in VirtualIpService.Missing(own.Network, own.Endpoint.Owner)
        let network = own.Network.Record.Name
        let reason = own.Network.Record.HasIpv4 ? "this host cannot get a free address" : "the network has no IPv4"
        select DnsProblems.VirtualIpMissing.Raise($"{service}.{network}", (service, network, reason));

    private static IEnumerable<Problem> ProblemsOf(EndpointView endpoint, Sandbox? sandbox, bool isRunning)
    {
        string name = endpoint.Name.Length > 0 ? endpoint.Name : EndpointRecord.ShortId(endpoint.Record.ContainerId);
        string? reason = sandbox?.Status.Error ?? sandbox?.State switch
        {
            SandboxState.Serving => null,
            // Docker may take minutes between registering an endpoint and starting its container.
            _ when !isRunning => null,
            null => "the daemon does not know its network namespace",
            _ => "its network namespace is not where Docker says it is",
        };
        if (reason is not null)
        {
            yield return DnsProblems.Missing.Raise(name, (container: name, reason));
        }
        else if (sandbox?.Server?.Bypass is { } server)
        {
            yield return DnsProblems.Bypassed.Raise(name, (container: name, server: server.ToString()));
        }

        if (sandbox?.VirtualIpError is { } error)
        {
            yield return DnsProblems.VirtualIpsFailed.Raise(name, (container: name, reason: error));
        }
    }
}
