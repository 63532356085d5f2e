namespace MeshNet.Contracts;

/// <summary>The subnets, names and addresses that the mesh's hosts use, which an import must avoid.</summary>
/// <param name="Host">The host that answers.</param>
/// <param name="Subnets">The routes and the other Docker networks of all hosts.</param>
/// <param name="Networks">The open mesh networks.</param>
/// <param name="Unreachable">The hosts whose entries may be out of date.</param>
public sealed record MeshUsage(
    string Host,
    ImmutableArray<HostSubnetRow> Subnets,
    ImmutableArray<NetworkUsage> Networks,
    ImmutableArray<string> Unreachable)
{
    /// <summary>The names of the mesh's hosts.</summary>
    public ImmutableArray<string> Hosts { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <summary>A subnet that a host uses outside the mesh.</summary>
/// <param name="Holder">What uses it, such as "interface wg0".</param>
/// <param name="IsLocal">The host is the one that answers.</param>
public sealed record HostSubnetRow(string Host, string Subnet, string Holder, bool IsLocal);

/// <summary>A mesh network, and what is taken in it.</summary>
/// <param name="Users">All but the host that answers and its containers.</param>
public sealed record NetworkUsage(NetworkRow Network, ImmutableArray<NetworkUserRow> Users)
{
    /// <summary>The host that answers has an address of its own in it.</summary>
    public bool IsExposed { get; init; }

    /// <summary>The host that created it, or that took it over when its creator left.</summary>
    public string Owner { get; init; } = "";
}

/// <summary>A container, client or virtual IP that has a name or an address in a mesh network.</summary>
/// <param name="Host">Empty for an address that belongs to no host.</param>
/// <param name="Name">Empty where only the address is known.</param>
/// <param name="Address">Empty where only the name is known.</param>
/// <param name="IsReplica">Containers on other hosts may have the same name.</param>
public sealed record NetworkUserRow(
    string Host, string Name, string Address, bool IsReplica, ImmutableArray<string> Aliases);

/// <summary>What <c>meshnet import --from bridge</c> would do with one network.</summary>
/// <param name="Action">
/// "convert" to a new mesh network, "join" an existing one, "undo" a conversion, "edit-compose-file", or "none".
/// </param>
/// <param name="Summary">The action as a sentence.</param>
public sealed record ConversionPlan(string Network, string Action, string Summary)
{
    public ImmutableArray<string> Subnets { get; init; } = [];

    /// <summary>The subnets afterwards. Automatic ones are not known yet, and are left out.</summary>
    public ImmutableArray<string> NewSubnets { get; init; } = [];

    /// <summary>Whether the mesh network has the option <c>single-interface</c>.</summary>
    public bool SingleInterface { get; init; }

    /// <summary>Why it has one interface or two; empty if no mesh network results.</summary>
    public string ShapeReason { get; init; } = "";

    public ImmutableArray<PlannedContainer> Containers { get; init; } = [];

    /// <summary>What must be corrected before <c>--apply</c> changes anything.</summary>
    public ImmutableArray<PlanFinding> Blockers { get; init; } = [];

    /// <summary>What will behave differently.</summary>
    public ImmutableArray<PlanFinding> Warnings { get; init; } = [];

    /// <summary>The lines to add to the Compose file that defines the network.</summary>
    public ImmutableArray<string> ComposeLines { get; init; } = [];

    /// <summary>The commands that carry out the plan, in order. A step for a person begins with "#".</summary>
    public ImmutableArray<string> Commands { get; init; } = [];
}

/// <summary>A container of a <see cref="ConversionPlan"/>.</summary>
/// <param name="Address">
/// Empty if it is stopped and has no fixed address, or shares another container's network.
/// </param>
/// <param name="NewAddress">Empty for an automatic one.</param>
/// <param name="Effect">What happens to it, as a phrase.</param>
public sealed record PlannedContainer(
    string Name, bool Running, string Address, bool IsFixed, string NewAddress, bool Restarts, string Effect);

/// <param name="Code">Names the kind of finding, for programs.</param>
public sealed record PlanFinding(string Code, string Message);

/// <summary>Which of this host's bridges to convert to a mesh network.</summary>
/// <param name="Undo">Makes the mesh network a bridge again instead.</param>
/// <param name="Subnet">The new network's IPv4 subnet; empty: the plan chooses.</param>
/// <param name="Options">The new network's driver options, which override the plan's.</param>
/// <param name="External">Compose has created the bridge, but all files now declare it external.</param>
public sealed record ConversionRequest(
    string Network,
    bool Undo = false,
    string Subnet = "",
    ImmutableSortedDictionary<string, string>? Options = null,
    bool External = false);

/// <summary>How far the daemon has come with a conversion, or with its undoing.</summary>
/// <param name="Id">Differs for each attempt.</param>
/// <param name="Steps">A line for each step that has begun.</param>
/// <param name="Error">Once it is done: why it has failed, and in which state the network is. Empty on success.</param>
/// <param name="Reason">The code of the refusal that it failed at, if there was one.</param>
public sealed record ConversionProgress(
    string Id,
    string Network,
    ImmutableArray<string> Steps,
    bool IsDone = false,
    string Error = "",
    string Reason = "");
