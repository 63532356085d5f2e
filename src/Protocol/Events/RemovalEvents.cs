namespace MeshNet.Protocol.Events;

/// <summary>The progress of host removals between two reports, as events.</summary>
public static class RemovalEvents
{
    /// <param name="before">Null on a node that has just started: unfinished removals are reported again.</param>
    public static IEnumerable<MeshEvent> Between(EpochReport? before, EpochReport after)
    {
        foreach (RemovalReport removal in after.Removals)
        {
            RemovalReport? former = before?.Removals.FirstOrDefault(former => former.Node == removal.Node);
            if (former is null && (before is not null || !removal.Settled))
            {
                yield return new(EventKind.RemovalBegan, removal.Name, $"{removal.Name} was removed by {removal.By}{Takeover(removal)}");
            }
            else if (former is { Settled: false } && removal.Settled)
            {
                yield return new(EventKind.RemovalEnded, removal.Name, $"the removal of {removal.Name} is complete{Takeover(removal)}");
            }
            else if (former is not null && !former.WaitsFor.SequenceEqual(removal.WaitsFor))
            {
                yield return new(EventKind.RemovalContinued, removal.Name, $"the removal of {removal.Name} continues{Takeover(removal)}");
            }
        }
    }

    private static string Takeover(RemovalReport removal) =>
        removal.Settled ? $": {removal.Successor} has taken over its addresses and networks"
        : removal.WaitsFor.IsEmpty ? $": {removal.Successor} takes over its addresses and networks soon"
        : $": {removal.Successor} takes over its addresses and networks after {string.Join(", ", removal.WaitsFor)}";
}
