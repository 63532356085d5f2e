namespace MeshNet.Protocol.Endpoints;

/// <summary>
/// Finds the originals of this host's containers. A container id is unique only on its host: a clone has the same
/// ones, also after a reset has erased all else that it knew of its original.
/// </summary>
internal sealed class CopiedContainers(MeshContext context)
{
    /// <summary>A copy is retried all the time, and must not slip in while its original restarts or boots.</summary>
    private static readonly TimeSpan s_restartTimeout = TimeSpan.FromMinutes(5);

    private readonly SortedDictionary<EndpointId, (NodeId Host, TimeSpan Until)> _refused = [];
    private ImmutableSortedSet<string> _local = [with(StringComparer.Ordinal)];

    /// <param name="containers">The ids of all containers of this host.</param>
    public void Follow(ImmutableSortedSet<string> containers)
    {
        _local = containers;
        EndpointId[] expired = [.. _refused.Where(one => one.Value.Until <= context.Now).Select(one => one.Key)];
        Array.ForEach(expired, id => _refused.Remove(id));
    }

    /// <summary>At a boot, containers start before Docker lists them.</summary>
    public void Note(string containerId) => _local = containerId.Length > 0 ? _local.Add(containerId) : _local;

    /// <summary>Whether this host has a copy of the endpoint's container.</summary>
    public bool IsOriginal(EndpointView other) => IsElsewhere(other.Owner) && _local.Contains(other.Record.ContainerId);

    /// <summary>The endpoint's id follows from the container's, so a copy's record would hide the original's.</summary>
    /// <returns>Null if the container may be attached.</returns>
    public string? AttachRefusal(NetworkView network, EndpointId endpoint)
    {
        if (network.Endpoints.GetValueOrDefault(endpoint) is { } twin && IsElsewhere(twin.Owner))
        {
            _refused[endpoint] = (twin.Owner, context.Now + s_restartTimeout);
            return Refusal(twin.Owner, "is attached");
        }

        (NodeId host, TimeSpan until) = _refused.GetValueOrDefault(endpoint);
        bool mayReturn = context.Now < until && context.Table.Nodes.ContainsKey(host) && IsElsewhere(host);
        return mayReturn ? Refusal(host, "was attached in the last few minutes") : null;
    }

    private bool IsElsewhere(NodeId host) => host != context.Self && !context.FormerIds.WasThisMachine(host);

    private string Refusal(NodeId host, string state)
    {
        string remedy = context.FormerIds.All.Any(former => former.Id == host)
            ? "'meshnet rejoin'"
            : $"'meshnet node rm {host.ToShortString()} --assert-off'";
        return $"a container with the same id {state} on {context.Table.NameOf(host)}, so one of the two hosts is a "
            + $"copy: create the container again or, if that host is off for good, run {remedy}";
    }
}
