using System.Text.Json.Serialization;

namespace MeshNet.Contracts;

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

    /// <summary>How containers' packets go to it: "lan", "direct", "punched", "relayed" or "none". Empty for this host, and while it is not known.</summary>
    public string Path { get; init => field = value ?? ""; } = "";

    /// <summary>The name of the host that relays them; otherwise empty.</summary>
    public string Relay { get; init => field = value ?? ""; } = "";

    /// <summary>They travel inside WireGuard on every network.</summary>
    public bool Tunnelled { get; init; }

    /// <summary>"WireGuard", or "clear" if only encrypted networks are private on this path. Empty for this host, and where there is no path.</summary>
    public string Encryption { get; init => field = value ?? ""; } = "";

    public double? RoundTripMs { get; init; }

    /// <summary>Why there is no path, with the remedy; otherwise empty.</summary>
    public string PathError { get; init => field = value ?? ""; } = "";

    /// <summary>The address to which plain VXLAN goes, which need not be <see cref="Vtep"/>. Empty for this host, and for a pair that is not plain.</summary>
    public string PathAddress { get; init => field = value ?? ""; } = "";

    /// <summary>The underlay MTU of the plain path to it, to which containers' packets are limited. 0 for this host, and for a pair that is not plain.</summary>
    public int PathMtu { get; init; }

    /// <summary>If the path to it is narrower than most: the largest packet of a container that fits it, on an unencrypted network. Otherwise 0.</summary>
    public int NarrowMtu { get; init; }

    /// <summary>"open", "translated" (behind NAT) or "filtered" (behind a firewall); empty while it is not known.</summary>
    public string Inbound { get; init => field = value ?? ""; } = "";

    /// <summary>Only for this host: its NAT is "none", "cone", "symmetric", "remapping" (probably symmetric) or "unknown".</summary>
    public string Nat { get; init => field = value ?? ""; } = "";

    /// <summary>Only for this host, behind NAT: where the others see its packets come from.</summary>
    public string PublicAddress { get; init => field = value ?? ""; } = "";

    /// <summary>The credential that it joined with. Absent for the founder, and for a host that joined with the mesh's key.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CredentialRow? AdmittedWith { get; init; }

    /// <summary>
    /// It is locked out, and its removal waits for a majority of the voters. Its status is "dead" meanwhile.
    /// </summary>
    public bool BeingRemoved { get; init; }

    /// <summary>"operator" after <c>node drain</c>, "shutdown" from a shutdown until it is back, or empty.</summary>
    public string Drain { get; init => field = value ?? ""; } = "";

    /// <summary>The status for a person to read.</summary>
    public string DescribeStatus() => (Status, Drain) switch
    {
        _ when BeingRemoved => "being removed",
        ("alive", not "") => "drained",
        ("suspect" or "dead", DrainStatus.ForShutdown) => "shut down",
        ("suspect" or "dead", DrainStatus.ByOperator) => $"{Status}, drained",
        _ => Status,
    };

    public bool IsOutboundOnly() => Inbound is not ("" or "open");

    /// <summary>False once it has left or was removed, also while its removal is pending.</summary>
    public bool IsMember() => Status is not ("left" or "removed");

    public PathSummary ToPath() => new(Path, Tunnelled, Relay, RoundTripMs, PathError);
}

/// <summary>The path of containers' packets to another host, with the values of <see cref="NodeRow"/>.</summary>
public sealed record PathSummary(string Kind, bool Tunnelled, string Relay, double? RoundTripMs, string Error)
{
    public const string None = "none";
    public const string Relayed = "relayed";
    public const string WireGuard = "WireGuard";
    public const string Clear = "clear";

    /// <summary>The packets go to the host as plain VXLAN.</summary>
    public bool IsPlain() => !Tunnelled && Kind != None;

    /// <summary>"WireGuard" or "clear"; empty if there is no path.</summary>
    public string DescribeEncryption() => Kind == None ? "" : Tunnelled ? WireGuard : Clear;

    /// <summary>Such as "relayed by node1"; empty while it is not known.</summary>
    public string DescribeKind() => Relay.Length > 0 ? $"{Kind} by {Relay}" : Kind;

    /// <summary>Such as "12.3 ms"; empty while it is not known.</summary>
    public string DescribeRoundTrip() => RoundTripMs is { } time ? string.Create(CultureInfo.InvariantCulture, $"{time:0.0} ms") : "";

    public override string ToString() => Kind == None ? "no path" : string.Join(
        ", ", new[] { DescribeKind(), Tunnelled ? "inside WireGuard" : "", RoundTripMs is null ? "" : $"round trip {DescribeRoundTrip()}" }.Where(part => part.Length > 0));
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
        $"{Name} ({Id[..8]}) was removed by {By}: {Successor} takes over its addresses and networks"
        + (WaitsFor.IsEmpty ? " soon" : $" after {string.Join(", ", WaitsFor)}");
}

/// <summary>What pings on the plain path to another host have shown. Its kernel answers them, also while its daemon is down.</summary>
/// <param name="PacketBytesWanted">The path's MTU as the daemon has it.</param>
/// <param name="PacketBytesMax">The largest packet that came back unfragmented, up to that size; null if none did.</param>
/// <param name="AnswersInTunnel">A ping inside WireGuard was answered. False also if the pair has no tunnel.</param>
public sealed record PingRow(string Id, int PacketBytesWanted, int? PacketBytesMax, bool AnswersInTunnel);

/// <summary>
/// Which paths between this host and another are open; null where the other did not report. For a pair that is not plain, the VXLAN fields say whether it has a path.
/// </summary>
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
    long? ClockUncertaintyMilliseconds)
{
    /// <summary>"WireGuard", or "clear" if only encrypted networks are private on this path. Empty if it is not known.</summary>
    public string Encryption { get; init => field = value ?? ""; } = "";

    /// <summary>The kinds of network whose packets from the other host are dropped: "encrypted" or "direct".</summary>
    public ImmutableArray<string> BlockedIn { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The same for this host's packets.</summary>
    public ImmutableArray<string> BlockedOut { get; init => field = value.IsDefault ? [] : value; } = [];
}
