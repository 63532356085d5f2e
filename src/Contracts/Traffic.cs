namespace MeshNet.Contracts;

/// <summary>The present traffic, the busiest first. What is idle is left out.</summary>
/// <param name="Gaps">A sentence for each host whose figures are missing or incomplete.</param>
public sealed record TrafficReport(
    ImmutableArray<ContainerTrafficRow> Containers, ImmutableArray<PairTrafficRow> Pairs, ImmutableArray<string> Gaps)
{
    public const string Route = "/meshnet/traffic";
    public const string SurveyRoute = "/meshnet/survey/traffic";

    /// <summary>A host has no rates yet, because nobody has asked it within 15 s. Ask again after a second.</summary>
    public bool Measuring { get; init; }
}

/// <summary>A container's traffic on all of its interfaces, in bytes per second.</summary>
public sealed record ContainerTrafficRow(string Name, string Host, long Received, long Sent);

/// <summary>What arrives at one host from the containers and ingress ports of another.</summary>
public sealed record PairTrafficRow(string From, string To, long BytesPerSecond);
