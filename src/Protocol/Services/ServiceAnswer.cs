namespace MeshNet.Protocol.Services;

/// <summary>Who answers a client that asks for a name, and why. <see cref="ServiceRule"/> decides it.</summary>
/// <param name="Members">The containers of the service that the name means, which <c>from:NAME</c> admits.</param>
public sealed record ServiceAnswer(string Name, NameReason Reason, NamedEndpoints Members)
{
    public static readonly ServiceAnswer None = new("", NameReason.Unknown, NamedEndpoints.None);

    /// <summary>The members that the client may use. The readiest of them get its requests.</summary>
    public NamedEndpoints Eligible { get; init; } = Members;

    /// <summary>The service's name in <c>meshnet service</c>.</summary>
    public string Service { get; init; } = "";

    public CopyReason Copy { get; init; }

    /// <summary>The host with which the client stays because of <see cref="Copy"/>; null if it may use all.</summary>
    public NodeId? Host { get; init; }

    /// <summary>The client's own Compose project has the name, running or not.</summary>
    public bool IsOwn { get; init; }

    /// <summary>The client has named a host or a project.</summary>
    public bool IsQualified { get; init; }

    /// <summary>The name is the mesh's, so no other resolver may answer it, even if nothing is eligible.</summary>
    public bool IsInUse { get; init; }

    /// <summary>The projects that have the name, if it does not make them one service.</summary>
    public ImmutableArray<string> Projects { get; init; } = [];

    /// <summary>The client stays with a host that has no running container, or is dead.</summary>
    public bool IsWaiting => Host is not null && Eligible.Readiest.All(one => one.IsOnDeadHost);

    /// <summary>The members of a cluster become healthy only after they have met, so they ignore health.</summary>
    /// <param name="asker">The endpoints of the container that looks the name up.</param>
    public NamedEndpoints SeenBy(ReadOnlySpan<EndpointId> asker)
    {
        foreach (EndpointId own in asker)
        {
            if (Members.Contains(own))
            {
                return Eligible.WhateverTheirHealth;
            }
        }

        return Eligible;
    }
}

/// <summary>Why a name means its service, in the order of the rules.</summary>
public enum NameReason
{
    /// <summary>Nothing has the name.</summary>
    Unknown,

    /// <summary>The client's project has it on a bridge of the client's host.</summary>
    OwnBridge,

    OwnProject,

    /// <summary>The network has <see cref="DriverOption.OwnHostFirst"/>, and the client's host has the name.</summary>
    OwnHostFirst,

    Only,

    /// <summary>Several services have it, and one of them is on the client's host.</summary>
    OnClientsHost,

    Ambiguous,
}

/// <summary>Why a client gets some or all of its service's containers.</summary>
public enum CopyReason
{
    /// <summary>The service has data on one host at most.</summary>
    Replicas,

    ChosenAll,

    ChosenHost,

    OwnCopy,

    OldestCopy,
}
