namespace MeshNet.Messages;

/// <summary>The engine has answered a mirror's creation, or was not asked after all.</summary>
/// <param name="EngineNetworkId">Null if no mirror was created.</param>
public sealed record ReportMirror(NetworkId Network, string? EngineNetworkId) : IMeshRequest;

/// <summary>
/// Precedes an IPv4 <see cref="RequestPool"/>. No further mirror is begun until that is answered.
/// Answer: <see cref="RacingMirrors"/>.
/// </summary>
public sealed record BeginCreation(string Pool) : IMeshRequest;

/// <summary>The networks whose mirrors may have the name of the network that is being created.</summary>
/// <param name="Networks">Each with the engine's id of its mirror, if it matters whether the engine shows it.</param>
public sealed record RacingMirrors(ImmutableArray<(NetworkId Network, string? EngineNetworkId)> Networks);

/// <summary>
/// Waits until the engine has created these mirrors, and lets them be removed without closing their networks.
/// Answer: <see cref="MirrorsWithdrawn"/>; refused if the creation that asks is the mirror's own.
/// </summary>
/// <param name="Shown">Those of the networks that the creator may have found in the engine.</param>
public sealed record WithdrawMirrors(string Pool, ImmutableArray<NetworkId> Networks, ImmutableArray<NetworkId> Shown)
    : IMeshRequest;

public sealed record MirrorsWithdrawn(ImmutableArray<string> EngineNetworkIds);
