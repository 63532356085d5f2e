using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>The running containers that share another's network stack, as behind a VPN sidecar. They are published in the endpoints of the stack's owner.</summary>
internal sealed class SharedStacks
{
    private const string ModePrefix = "container:";

    /// <summary>By container id, each with the id or name of the container whose stack it has joined.</summary>
    private readonly SortedDictionary<string, (string Joined, StackSharer Sharer)> _sharers = new(StringComparer.Ordinal);

    /// <summary>False on the many hosts that have had no such container since the daemon started.</summary>
    public bool WasUsed { get; private set; }

    public static bool Shares(string networkMode) => networkMode.StartsWith(ModePrefix, StringComparison.Ordinal);

    /// <summary>The name, or else the short id, of the container that a network mode refers to.</summary>
    public static string OwnerOf(string networkMode, IEnumerable<EndpointView> endpoints)
    {
        string joined = networkMode[ModePrefix.Length..].TrimStart('/');
        return endpoints.FirstOrDefault(one => one.Record.ContainerId == joined)?.Name
            ?? (joined.All(char.IsAsciiHexDigit) ? EndpointRecord.ShortId(joined) : joined);
    }

    public bool Lacks(EngineContainerDetails container) =>
        Shares(container.NetworkMode) && !_sharers.ContainsKey(container.Id);

    public void Put(EngineContainerDetails container, ImmutableArray<PortRange> ports, ContainerLabels labels)
    {
        WasUsed = true;
        string name = TextLimits.Fitting([container.Name]).FirstOrDefault("");
        _sharers[container.Id] = (container.NetworkMode[ModePrefix.Length..].TrimStart('/'), new(container.Id, name, container.Health, ports, labels));
    }

    public bool Remove(string containerId) => _sharers.Remove(containerId);

    /// <summary>The descriptions that differ from the endpoints' records. One with more than <see cref="StackSharer.PerStackMax"/> is cut by the mesh.</summary>
    public IEnumerable<DescribeSharers> Changes(IEnumerable<EndpointView> endpoints) =>
        from endpoint in endpoints
        let record = endpoint.Record
        let sharers = In(record.ContainerId, record.Name)
        where !sharers.Take(StackSharer.PerStackMax).SequenceEqual(record.Sharers)
        select new DescribeSharers(endpoint.Id, sharers);

    /// <summary>Includes the containers that have joined the stack through another sharer.</summary>
    private ImmutableArray<StackSharer> In(string ownerId, string ownerName)
    {
        SortedDictionary<string, StackSharer> found = new(StringComparer.Ordinal);
        Queue<(string Id, string Name)> members = new([(ownerId, ownerName)]);
        while (members.TryDequeue(out (string Id, string Name) member))
        {
            foreach ((string joined, StackSharer sharer) in _sharers.Values)
            {
                if ((joined == member.Id || joined == member.Name || joined == EndpointRecord.ShortId(member.Id)) && found.TryAdd(sharer.ContainerId, sharer))
                {
                    members.Enqueue((sharer.ContainerId, sharer.Name));
                }
            }
        }

        return [.. found.Values];
    }
}
