using System.Text.Json;

namespace MeshNet.Lab.Tests.Oracle;

/// <summary>An endpoint, as `meshnet endpoint ls --json` prints it.</summary>
public sealed record MeshEndpoint(string Id, string Network, string Name, string Address, string Mac, string Node, string Container)
{
    /// <summary>Empty where its network carries only IPv4.</summary>
    public string IPv6Address { get; init; } = "";

    /// <summary>The host's own, on a network that it exposes.</summary>
    public bool IsHost { get; init; }

    /// <summary>Its addresses of both families.</summary>
    public IEnumerable<string> Addresses => new[] { Address, IPv6Address }.Where(address => address.Length > 0);

    /// <summary>The name of its veth: nine digits of its id are enough for one host.</summary>
    public string Link => $"mn{Id[..9]}";
}

/// <summary>A network, as `meshnet network ls --json` prints it.</summary>
public sealed record MeshNetwork(string Id, string Name, string Subnet, uint Vni, bool Internal)
{
    /// <summary>The other IPv4 subnets, if it has several.</summary>
    public string[] FurtherSubnets { get; init; } = [];

    /// <summary>Empty where it carries only IPv4.</summary>
    public string IPv6Subnet { get; init; } = "";
}

/// <summary>A node, as `meshnet node ls --json` prints it.</summary>
public sealed record MeshNode(string Id, string Name, string Status, string Vtep, bool Self, string Version)
{
    /// <summary>The reporting host reaches it inside WireGuard on every network.</summary>
    public bool Tunnelled { get; init; }

    /// <summary>Empty from an earlier version, like the next two.</summary>
    public string Path { get; init; } = "";

    public string Inbound { get; init; } = "";
}

/// <summary>The replicated state as one host tells it.</summary>
public sealed record MeshState(MeshNode[] Nodes, MeshNetwork[] Networks, MeshEndpoint[] Endpoints)
{
    /// <summary>Some service has a port of every host.</summary>
    public bool HasIngress { get; init; }

    public MeshNode Self => Nodes.Single(node => node.Self);

    /// <summary>What must be the same on every host, as text.</summary>
    public string Replicated => string.Join('\n',
        Networks.Select(network => network.ToString()).Concat(Endpoints.Select(endpoint => endpoint.ToString())).Order(StringComparer.Ordinal));

    /// <summary>An endpoint's name in queries: the bare name of one on several networks means the first shared with who asks. A replica's has its host.</summary>
    public string ClearName(MeshEndpoint endpoint)
    {
        MeshEndpoint[] sameName = [.. Endpoints.Where(other => other.Name == endpoint.Name)];
        string name = sameName.Any(other => other.Network == endpoint.Network && other.Node != endpoint.Node) ? $"{endpoint.Name}.{endpoint.Node}" : endpoint.Name;
        return sameName.Any(other => other.Network != endpoint.Network) ? $"{name}.{endpoint.Network}" : name;
    }

    /// <summary>This host's own endpoints.</summary>
    public IEnumerable<MeshEndpoint> Exposed => Endpoints.Where(endpoint => endpoint.IsHost && endpoint.Node == Self.Name);

    public static MeshState Parse(string nodes, string networks, string endpoints) => new(
        JsonSerializer.Deserialize<MeshNode[]>(nodes)!,
        JsonSerializer.Deserialize<MeshNetwork[]>(networks)!,
        JsonSerializer.Deserialize<MeshEndpoint[]>(endpoints)!);

    public IEnumerable<MeshEndpoint> LocalsOf(MeshNetwork network, string node) =>
        Endpoints.Where(endpoint => endpoint.Network == network.Name && endpoint.Node == node);

    public IEnumerable<MeshEndpoint> RemotesOf(MeshNetwork network, string node) =>
        Endpoints.Where(endpoint => endpoint.Network == network.Name && endpoint.Node != node);
}
