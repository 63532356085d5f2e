using System.Text.Json.Serialization;

namespace MeshNet.Node.Contracts;

/// <summary>One line of <c>meshnet node ls</c>.</summary>
public sealed record NodeRow(
    string Id,
    string Name,
    string Status,
    string Address,
    string Vtep,
    string Version,
    int Endpoints,
    bool Self,
    bool Voter)
{
    /// <summary>Reported by the host itself; absent if it was not asked or did not respond.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NodeVitals? Vitals { get; init; }

    /// <summary>How long ago it was last reachable. Absent while it is, and if it has not been since this daemon started.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? LastSeenSecondsAgo { get; init; }
}

/// <param name="MemoryBytes">The daemon's resident memory.</param>
/// <param name="ClockAheadMilliseconds">Offset from the requesting host's clock; 0 if it is less than the round-trip time.</param>
public sealed record NodeVitals(long UptimeSeconds, long MemoryBytes, long ClockAheadMilliseconds);

/// <summary>The epoch's voters and the state of host removals.</summary>
public sealed record EpochRow(ulong Epoch, int Voters, ImmutableArray<RemovalRow> Removals);

/// <summary>One removed host.</summary>
/// <param name="WaitsFor">What the successor waits for before taking over the addresses; empty once it has.</param>
public sealed record RemovalRow(
    string Id,
    string Name,
    ulong Epoch,
    string By,
    [property: JsonPropertyName("Heir")] string Successor,
    bool Settled,
    ImmutableArray<string> WaitsFor)
{
    /// <summary>Describes a removal that is still pending.</summary>
    public string Describe() =>
        $"{Name} ({Id[..8]}) was removed by {By} in epoch {Epoch}: {Successor} takes over its addresses and networks"
        + (WaitsFor.IsEmpty ? " soon" : $" after {string.Join(", ", WaitsFor)}");
}

/// <summary>Which paths between this host and another are open; null where the other did not report.</summary>
/// <param name="ClockAheadMilliseconds">The peer's clock offset: positive if ahead, negative if behind, null if not reported.</param>
/// <param name="ClockUncertaintyMilliseconds">The error bound of that offset.</param>
public sealed record PathRow(
    string Id,
    bool Stream,
    bool DatagramIn,
    bool? DatagramOut,
    bool VxlanIn,
    bool? VxlanOut,
    long? ClockAheadMilliseconds,
    long? ClockUncertaintyMilliseconds);
