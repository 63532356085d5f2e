using MeshNet.Protocol.Endpoints;

namespace MeshNet.Node.Tests.DockerApi;

/// <summary>Views of two hosts with the networks <c>front</c> and <c>back</c>. A container's id is its letter, 64 times.</summary>
internal static class TestMesh
{
    public static readonly NodeId Here = new(1);
    public static readonly NodeId There = new(2);

    private static readonly ImmutableSortedDictionary<string, string> s_none = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    public static MeshView View(EndpointView[] front, params EndpointView[] back) => new(
        1,
        Here,
        ImmutableSortedDictionary<NodeId, NodeRecord>.Empty.Add(Here, new("here", IPAddress.Loopback, 1500, "")).Add(There, new("there", IPAddress.Loopback, 1500, "")),
        new[] { Network(1, "front", front), Network(2, "back", back) }.ToImmutableSortedDictionary(network => network.Id, network => network),
        ImmutableSortedDictionary<string, NetworkId>.Empty,
        []);

    public static EndpointView Endpoint(char letter, string name, EndpointHealth health = EndpointHealth.None, string tier = "", uint network = 1)
    {
        uint address = 0x0A000000 + (network << 8) + letter;
        return new(new(address), There, new EndpointRecord(name, 1, address, new([2, 0, 0, 0, 0, (byte)letter]), 1, 1, new(letter, 64), [], health)
        {
            Ports = [new("tcp", 80, 81)],
            Labels = ContainerLabels.Of(tier.Length == 0 ? s_none : s_none.Add("traefik.enable", "true").Add("traefik.tier", tier)),
        });
    }

    private static NetworkView Network(uint id, string name, EndpointView[] endpoints)
    {
        Block subnet = new(0x0A000000 + (id << 8), 24);
        NetworkRecord record = new(name, 1, subnet, subnet.Start + 1, id, 0, Internal: false, FromPool: false, s_none.Add("zone", name), s_none);
        return new(new(id), record, Here, Closing: false, NameLoses: false, EndpointTable.Evaluate(endpoints));
    }
}
