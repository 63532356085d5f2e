using MeshNet.Actors.Health;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>Reports the running containers whose labels do not all fit into their records.</summary>
internal sealed class OmittedLabels(ProblemReporter problems)
{
    private readonly SortedDictionary<string, Problem> _open = new(StringComparer.Ordinal);

    /// <param name="keys">Largest first. Values may be secrets, so the problem has none.</param>
    public void Put(EngineContainerDetails container, ImmutableArray<string> keys)
    {
        if (keys.IsEmpty)
        {
            Forget(container.Id);
            return;
        }

        string others = keys.Length > 1 ? $" and {keys.Length - 1} more" : "";
        _open[container.Id] = ContainerProblems.LabelsOmitted.Raise(
            container.Name, (container: container.Name, limit: $"{LabelSelection.BytesMax}", labels: Printable.Of(keys[0]) + others));
        problems.Report(_open.Values);
    }

    public void Forget(string containerId)
    {
        if (_open.Remove(containerId))
        {
            problems.Report(_open.Values);
        }
    }

    public void Clear()
    {
        _open.Clear();
        problems.Clear();
    }
}
