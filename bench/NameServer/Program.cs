// For bench/names: the daemon's name server in one sandbox, for more containers than a machine can run. It ends with the sandbox.
using MeshNet.Actors.Dns;
using MeshNet.Dns;
using MeshNet.Messages;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Endpoints;

if (args is not [var sandbox, var local, var remote])
{
    Console.Error.WriteLine("usage: MeshNet.NameServer NAMESPACE-FILE LOCAL-CONTAINERS REMOTE-CONTAINERS");
    return 2;
}

ImmutableSortedDictionary<string, string> none = ImmutableSortedDictionary<string, string>.Empty;
NetworkRecord record = new("demo", 1, new Block(0x0A00_0000, 8), 0x0A00_0001, 1, 0, Internal: false, FromPool: false, none, none);
NetworkView network = new(
    new NetworkId(1), record, new NodeId(1), Closing: false, NameLoses: false, EndpointTable.Evaluate([.. Endpoints(1, "local", local), .. Endpoints(2, "remote", remote)]));
await using NameServers servers = new(new NameServerSettings());
INameServer server = await servers.StartAsync(new(sandbox, EngineResolver: true, ResolverFile: null), new([new NetworkNames(network)]), default);
await server.Ended;
return 0;

IEnumerable<EndpointView> Endpoints(uint host, string name, string count) =>
    from number in Enumerable.Range(1, int.Parse(count, CultureInfo.InvariantCulture))
    let address = record.Subnet.Start + (host << 20) + (uint)number
    select new EndpointView(
        new EndpointId(address),
        new NodeId(host),
        new EndpointRecord($"{name}{number}", 1, address, MacAddress.LocallyAdministered(address), 1, address, $"{address:x12}{0:x52}", [], EndpointHealth.None));
