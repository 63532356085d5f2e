using System.Diagnostics;
using MeshNet.Actors.Clients;
using MeshNet.Actors.Driver;
using MeshNet.Cli;
using MeshNet.Cli.Clients;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Edges;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Policy;

namespace MeshNet.Features.Clients;

/// <summary>Adds, lists and removes clients for the management API. Each change returns once it has taken effect (I10).</summary>
/// <param name="port">The UDP port that this host's clients connect to.</param>
internal sealed class MeshClients(IMeshAccess presence, int port) : IMeshClients
{
    /// <summary>As many as resolver libraries use.</summary>
    private const int DnsServersMax = 3;

    private static readonly TimeSpan s_removalTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_removalPoll = TimeSpan.FromMilliseconds(50);

    public async Task<ClientConfiguration> AddAsync(ClientRequest request, CancellationToken cancellation)
    {
        AddClient asked = Read(request) with { Destinations = ReadDestinations(request.To) };
        asked = Unqualify(asked, await ViewAsync(cancellation));
        (string endpoint, string? edge) = await OpenEndpointAsync(request.Endpoint, cancellation);

        // Not cancelled from here on: a client whose configuration nobody has would only block its name.
        await presence.AskAsync<Acknowledged>(asked, CancellationToken.None);
        MeshView view = await ViewAsync(CancellationToken.None);
        ClientView client = ClientView.All(view).FirstOrDefault(client => client.Host == view.Self && client.Record.Key.Equals(asked.Key))
            ?? throw ControlException.Conflict($"client {request.Name} expired or was removed at once: try again", RefusalCode.Missing);
        bool isAdded = false;
        try
        {
            ClientsStatus status = await AskAsync(new AwaitClients(view, client.Name), cancellation);
            isAdded = status.Key is not null && status.Traffic.ContainsKey(client.Name) && status.Errors.IsEmpty;
            return isAdded ? Configuration(view, client, status.Key!, endpoint) with { Edge = edge }
                : asked.Key.Equals(status.Key) ? throw ControlException.BadRequest("this is the host's own public key: give the device's")
                : throw ControlException.Conflict($"client {request.Name} was not added: {KernelResult.Summary("; ", status.Errors)}", RefusalCode.StepFailed);
        }
        finally
        {
            if (!isAdded)
            {
                await presence.AskAsync<Acknowledged>(client.Revocation, CancellationToken.None);
            }
        }
    }

    public async Task<ClientRow[]> ListAsync(CancellationToken cancellation)
    {
        MeshView view = await ViewAsync(cancellation);
        ClientsStatus status = await AskAsync(new GetClientsStatus(), cancellation);
        return [.. ClientView.All(view).Select(client => Row(view, client, client.Host == view.Self ? status.Traffic.GetValueOrDefault(client.Name) : null))];
    }

    /// <summary>Two hosts that could not reach each other may each have added a client of this name. Both are removed.</summary>
    public async Task<string> RemoveAsync(string name, CancellationToken cancellation)
    {
        MeshView view = await ViewAsync(cancellation);
        ClientView[] named = [.. ClientView.All(view).Where(client => NameComparer.AreOne(client.Name, name))];
        if (named.Length == 0)
        {
            throw ControlException.NotFound($"there is no client {name}: see 'meshnet client ls'");
        }

        RevokeClients revocation = new([.. named.SelectMany(client => client.Revocation.Endpoints)]);
        await presence.AskAsync<Acknowledged>(revocation, cancellation);
        for (long since = Stopwatch.GetTimestamp(); Remaining(view, revocation) is { } left; view = await ViewAsync(cancellation))
        {
            if (Stopwatch.GetElapsedTime(since) > s_removalTimeout)
            {
                string host = Rows.NameOf(view, left.Owner);
                throw ControlException.Late(
                    $"client {left.Name} is revoked, but keeps its access until its host {host} learns of that, and {host} does not answer. "
                    + $"If that host is gone for good, run 'meshnet node rm {ShellCommand.Word(host)}'");
            }

            await Task.Delay(s_removalPoll, cancellation);
        }

        ClientsStatus status = await AskAsync(new AwaitClients(view, named[0].Name), cancellation);
        return status.Errors.IsEmpty ? $"removed client {named[0].Name}" : $"removed client {named[0].Name}, but: {KernelResult.Summary("; ", status.Errors)}";
    }

    private static EndpointView? Remaining(MeshView view, RevokeClients revocation) =>
        revocation.Endpoints.Select(one => view.Networks.GetValueOrDefault(one.Network)?.Endpoints.GetValueOrDefault(one.Endpoint)).FirstOrDefault(left => left is not null);

    private static AddClient Read(ClientRequest request) =>
        ClientText.Key(request.PublicKey) is not { } key
            ? throw ControlException.BadRequest("the public key is not a WireGuard key: give the 44 characters that 'wg pubkey' or the app shows")
        : request.TtlSeconds < 0 || request.TtlSeconds > DurationOption.Max.TotalSeconds
            ? throw ControlException.BadRequest($"a TTL of {request.TtlSeconds} s is out of range: give up to {DurationOption.Max.TotalDays:0} days, or 0 for no expiry")
        : request.Networks.IsDefault || request.Networks.Any(network => network is null)
            ? throw ControlException.BadRequest("a network is null: send their names as strings")
        : new(
            request.Name, request.Networks, key,
            request.TtlSeconds == 0 ? null : DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds() + request.TtlSeconds + 1));

    private static ValueArray<AllowRule> ReadDestinations(string? text) => text is null
        ? []
        : Destinations.Parse(text) ?? throw ControlException.BadRequest(
            $"'{Printable.Shorten(Printable.Of(text))}' is not a list of services: write each name with its ports, as "
            + $"in 'photos:80,443, game udp/27015, wiki', and at most {AllowLabel.RulesMax} names or ports");

    /// <summary>An unknown network is left to the mesh, which refuses it.</summary>
    private static AddClient Unqualify(AddClient asked, MeshView view)
    {
        NetworkView[] open = [.. view.Networks.Values.WhereOpen()];
        IEnumerable<NetworkView?> named = asked.Networks.Select(name => open.OpenByName(name) ?? open.ById(name));
        NetworkView[] networks = [.. named.OfType<NetworkView>().DistinctBy(network => network.Id)];
        (AllowRule Rule, string? Error)[] read =
            [.. asked.Destinations.Select(rule => Destinations.Unqualify(rule, networks, view))];
        return read.Select(one => one.Error).OfType<string>().FirstOrDefault() is { } error
            ? throw ControlException.BadRequest(error)
            : asked with { Destinations = [.. read.Select(one => one.Rule)] };
    }

    private static ClientConfiguration Configuration(MeshView view, ClientView client, WireGuardKey hostKey, string endpoint)
    {
        NetworkRecord[] networks = [.. client.Endpoints.Select(own => own.Network.Record)];
        return new(
            client.Name,
            [
                .. from own in client.Endpoints
                   from address in own.Network.Record.AddressesOf(own.Endpoint.Address)
                   select $"{address}/{own.Network.Record.Prefixes.First(subnet => subnet.Contains(address)).PrefixLength}",
            ],
            [.. networks.Where(network => network.HasIpv4).Take(DnsServersMax).Select(network => Ipv4.ToText(network.Gateway))],
            client.Endpoints.Select(own => NetworkPlanner.Mtu(view, own.Network)).Append(ClientsPlan.Mtu).Min(),
            $"{hostKey}",
            endpoint,
            [.. networks.SelectMany(network => network.Prefixes).Select(subnet => $"{subnet}")])
        {
            // One domain serves all networks: a name such as shop_default is no valid host name, and apps check that.
            SearchDomains = [NameTable.Domain],
            Reach = Destinations.Describe(client),
        };
    }

    private static ClientRow Row(MeshView view, ClientView client, ClientTraffic? traffic) => new(
        client.Name,
        Rows.NameOf(view, client.Host),
        [.. client.Endpoints.Select(own => own.Network.Record.Name)],
        [.. client.Endpoints.SelectMany(own => own.Network.Record.AddressesOf(own.Endpoint.Address)).Select(address => $"{address}")],
        $"{client.Record.Key}",
        client.Record.Expires?.UtcDateTime)
    {
        To = client.Record.Destinations is { IsEmpty: false } rules ? Destinations.ToText(rules) : null,
        Traffic = traffic is null ? null : new(traffic.LastHandshake?.UtcDateTime, traffic.Received, traffic.Sent),
    };

    /// <summary>An edge reaches the clients' port only on a host where a client has named it.</summary>
    private async Task<(string Endpoint, string? Edge)> OpenEndpointAsync(string given, CancellationToken cancellation)
    {
        MeshView view = await ViewAsync(cancellation);
        if (await ClientEdge.FindAsync(view, given, IsPublic(view), port)
            is not var (edge, server))
        {
            return (EndpointOf(view, given), null);
        }

        EdgeHost own = edge.Find(view.Self) ?? throw ControlException.Conflict(
            $"the file of edge {edge.Name} lacks this host: "
                    + ShellCommand.Of($"run 'meshnet edge renew {edge.Name}' first"),
            RefusalCode.WrongHost);
        DescribeAttribute use = new(EdgeMembers.ClientsAttribute(edge), "true");
        await presence.AskAsync<Acknowledged>(use, cancellation);
        return ($"{server}:{own.ClientPort}", edge.Name);
    }

    /// <summary>In a mesh at one site, a host counts as open although it has only a private address.</summary>
    private bool IsPublic(MeshView view) => new HostPaths(view).IsOpen(view.Self)
        && view.Nodes.TryGetValue(view.Self, out NodeRecord? self)
        && (presence.ExternalGiven is not null || EgressRule.IsPublic(self.Vtep, []));

    private string EndpointOf(MeshView view, string given) =>
        given.Length > 0 ? ClientText.Endpoint(given, port)
            ?? throw ControlException.BadRequest($"'{given}' is not an endpoint: give a name or an address, and a port if it is not {port}, as in vpn.example.com:51820")
        : new HostPaths(view).IsOpen(view.Self) && view.Nodes.TryGetValue(view.Self, out NodeRecord? self)
            ? AdvertisedEndpoint(self)
        : throw ControlException.Conflict(
            $"clients cannot connect to this host, which is behind NAT or a firewall: add the client on a host with a public address, "
            + $"or forward UDP port {port} to this host and give the public address with --endpoint",
            RefusalCode.WrongHost);

    /// <summary>A DNS name keeps the client's configuration valid when the host's address changes.</summary>
    private string AdvertisedEndpoint(NodeRecord self) =>
        presence.ExternalGiven is { } given ? $"{given}:{port}" : $"{new IPEndPoint(self.Vtep, port)}";

    private Task<MeshView> ViewAsync(CancellationToken cancellation) => presence.AskAsync<MeshView>(GetMeshView.Instance, cancellation);

    private Task<ClientsStatus> AskAsync(object question, CancellationToken cancellation) =>
        presence.AskAsync<ClientsActor, ClientsStatus>("the clients' actor", question, cancellation);
}
