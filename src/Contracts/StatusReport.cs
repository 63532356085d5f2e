using System.Text.Json;
using System.Text.Json.Serialization;
using MeshNet.Protocol.Membership;

namespace MeshNet.Contracts;

/// <summary>What <c>meshnet status</c> shows.</summary>
/// <param name="State">
/// "not in a mesh", "joining", "ready", "read-only", "shut out", "leaving", "quarantined", "removed" or
/// "not answering".
/// </param>
/// <param name="Notices">Recent events of note, oldest first.</param>
/// <param name="Problems">What is wrong and what to do about it; empty when healthy.</param>
public sealed record StatusReport(
    string Version,
    string State,
    string Node,
    string NodeId,
    string ClusterId,
    string Address,
    int NodesAlive,
    int NodesKnown,
    int Networks,
    int Endpoints,
    string Docker,
    ImmutableArray<string> Problems,
    ImmutableArray<string> Notices,
    ImmutableSortedDictionary<string, long> Counters)
{
    /// <summary>The family, interface and MTU that carry this host's packets to the others; empty outside a mesh.</summary>
    public string Underlay { get; init => field = value ?? ""; } = "";

    /// <summary>The address or name that <c>advertise-external</c> gives; null for none.</summary>
    public string? External { get; init; }

    /// <summary>The containers' MTU: the underlay MTU that most hosts have, less the encapsulation; 0 outside a mesh.</summary>
    public int Mtu { get; init; }

    /// <summary>The hosts whose path is narrower than most.</summary>
    public ImmutableArray<NarrowPathRow> NarrowPaths { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>How each direct-mode network with local containers reaches the other hosts.</summary>
    [JsonPropertyName("Ways")]
    public ImmutableArray<WayRow> Paths { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Whether the eBPF fast path is on and, if not, where and why; empty without containers on a network.</summary>
    public string FastPath { get; init => field = value ?? ""; } = "";

    /// <summary>The ports published on MeshNet's own gateway bridge, which Docker does not know about.</summary>
    public ImmutableArray<PublishedRow> Published { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The networks on which this host has an address.</summary>
    public ImmutableArray<ExposureRow> Exposed { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The mesh's edges.</summary>
    public ImmutableArray<EdgeRow> Edges { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>How many hosts have joined the admin cluster; null if <c>meshnet.admin.enabled</c> is off.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Admin { get; init; }

    /// <summary>The network and the step of an import that is under way, or of its undoing; null if none is.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Import { get; init; }

    /// <inheritdoc cref="NodeRow.Drain"/>
    public string Drain { get; init => field = value ?? ""; } = "";

    /// <summary>The same as <see cref="Problems"/>, for programs.</summary>
    public ImmutableArray<ProblemDetail> ProblemDetails { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The same as <see cref="Notices"/>, for programs.</summary>
    public ImmutableArray<ProblemDetail> NoticeDetails { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Sets the problems and notices, in both forms.</summary>
    public StatusReport With(IEnumerable<Problem> shown)
    {
        ILookup<bool, ProblemDetail> isNotice = shown.ToLookup(problem => problem.Type.Severity == Severity.Notice, ProblemDetail.Of);
        return this with
        {
            Problems = [.. isNotice[false].Select(problem => problem.Text)],
            ProblemDetails = [.. isNotice[false]],
            Notices = [.. isNotice[true].Select(notice => notice.Text)],
            NoticeDetails = [.. isNotice[true]],
        };
    }

    /// <summary>The hosts whose absence is no problem yet, because they have announced their shutdown.</summary>
    public string[] ShutDownHosts() =>
        [.. NoticeDetails.Where(one => one.Code == MemberProblems.ShutDown.Code).Select(one => one.Subject)];

    public StatusReport WithoutPrivateNotices()
    {
        ImmutableArray<ProblemDetail> hidden = NoticeDetails.RemoveAll(notice => !notice.IsPrivate);
        return this with
        {
            Notices = Notices.RemoveRange(hidden.Select(notice => notice.Text)),
            NoticeDetails = NoticeDetails.RemoveRange(hidden),
        };
    }
}

/// <summary>A problem or notice.</summary>
/// <param name="Code">Stable; the reference lists them.</param>
/// <param name="Severity">"notice", "warning" or "critical".</param>
/// <param name="Subject">The host, network or container concerned; empty if it is the reporting host as a whole.</param>
/// <param name="Remedy">A shell command to run on the reporting host, with its values escaped; empty if there is none.</param>
/// <param name="Text">The message with the remedy, as <c>meshnet status</c> prints it.</param>
public sealed record ProblemDetail(string Code, string Severity, string Subject, string Message, string Remedy, string Text)
{
    /// <summary>The command in <see cref="Remedy"/> only shows more, and repairs nothing.</summary>
    public bool Inspects { get; init; }

    /// <summary>Known only to the daemon that reports it.</summary>
    internal bool IsPrivate { get; init; }

    public static ProblemDetail Of(Problem problem) => new(
        problem.Type.Code, JsonNamingPolicy.KebabCaseLower.ConvertName(problem.Type.Severity.ToString()), problem.Subject, problem.Message, problem.Remedy, problem.ToString())
    {
        Inspects = problem.Type.Remedy.Inspects,
        IsPrivate = problem.Type.IsPrivate,
    };

    /// <summary>For a problem of which only the text is known, such as a host's failure to answer.</summary>
    public static ProblemDetail OfText(string text) => new("", "", "", text, "", text);

    /// <summary>The text with the code, by which the reference explains it.</summary>
    public override string ToString() => Code.Length == 0 ? Text : $"{Text} [{Code}]";
}

/// <summary>How packets of a network go to another host.</summary>
/// <param name="Path">"direct" or "vxlan".</param>
/// <param name="Reason">Why the direct path to the host is not used; empty if it is.</param>
public sealed record WayRow(string Network, string Host, [property: JsonPropertyName("Way")] string Path, string Reason);

/// <summary>A path that is narrower than most.</summary>
/// <param name="Mtu">The largest packet of a container that fits it, on an unencrypted network.</param>
public sealed record NarrowPathRow(string Host, int Mtu);

/// <summary>A host port that is forwarded to a container.</summary>
/// <param name="Host">Address and port.</param>
public sealed record PublishedRow(string Container, int Port, string Protocol, string Host);

/// <summary>Something that is wrong in the mesh.</summary>
/// <param name="Text">The problem and its remedy.</param>
/// <param name="Hosts">The hosts that report it.</param>
/// <param name="Code">Empty for a host that does not answer, like <paramref name="Command"/>.</param>
/// <param name="Command">The remedy, to run on those hosts.</param>
public sealed record ProblemRow(string Text, ImmutableArray<string> Hosts, string Code = "", string Command = "");
