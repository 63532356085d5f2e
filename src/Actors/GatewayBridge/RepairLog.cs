namespace MeshNet.Actors.GatewayBridge;

/// <summary>Counts and logs repairs of drift.</summary>
internal sealed class RepairLog(string bridge, ILoggingAdapter log)
{
    public long Count { get; private set; }

    /// <summary>Describes the last repair; empty if there was none.</summary>
    public string Last { get; private set; } = "";

    public void Add(ImmutableArray<string> edits)
    {
        if (edits.IsEmpty)
        {
            return;
        }

        Count += edits.Length;
        Last = string.Join(", ", edits);
        log.Warning("drift found in {0}; repaired: {1}", bridge, Last);
    }
}
