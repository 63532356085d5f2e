namespace MeshNet.Messages;

/// <summary>What Docker has last written to its disk about a container.</summary>
/// <param name="StartError">Docker's error from the last start; empty if that succeeded.</param>
public sealed record StoredContainer(
    string Name, bool Running, string StartError, ValueArray<ConfiguredNetwork> Networks)
{
    /// <summary>One for each network; empty where the container has not run on it yet.</summary>
    public ValueArray<string> NetworkIds { get; init; } = [];

    /// <summary>It has the label of an egress list, perhaps misspelt.</summary>
    public bool HasEgressLabel { get; init; }

    /// <summary>It has the label of a policy, perhaps misspelt.</summary>
    public bool HasAllowLabel { get; init; }

    public bool Has(string network) => Networks.Any(one => one.Name == network);

    /// <summary>A user has stopped it, and no start has come far enough since to make Docker forget that.</summary>
    public bool IsStoppedByUser { get; init; }
}

/// <summary>One of a container's networks, with the settings that the user gave it there.</summary>
/// <param name="Options">The flags of <c>docker network connect</c>, such as <c>--alias=db</c>.</param>
public sealed record ConfiguredNetwork(string Name, ValueArray<string> Options)
{
    /// <summary>Empty unless the user chose one. Only the API can connect a container with it.</summary>
    public string MacAddress { get; init; } = "";

    /// <summary>Docker had already lost the settings when the daemon first saw the container.</summary>
    public bool IsIncomplete { get; init; }

    public IEnumerable<string> ValuesOf(string flag) =>
        Options.Select(option => option.Split('=', 2)).Where(parts => parts[0] == flag).Select(parts => parts[^1]);
}

/// <summary>What decides a network's share in a container's routes.</summary>
public sealed record NetworkKind(string Id, string Driver, bool Internal);
