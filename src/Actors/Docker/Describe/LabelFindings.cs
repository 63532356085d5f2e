using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Health;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>
/// Reports the running containers whose labels do not all fit into their records, seem to hold a credential, or fail
/// one of the <see cref="LabelChecks"/>.
/// </summary>
internal sealed class LabelFindings(ProblemReporter problems)
{
    private readonly SortedDictionary<string, Problem[]> _open = new(StringComparer.Ordinal);

    /// <summary>Values may be secrets, so the problems name only keys.</summary>
    public void Put(
        EngineContainerDetails container,
        LabelSelection labels,
        NetworkRecord[] networks,
        bool isOnMesh,
        string? stackOwner)
    {
        string name = container.Name;
        Problem?[] found =
        [
            .. LabelChecks.Of(container, isOnMesh, stackOwner),
            LabelChecks.FindIgnored(container, networks),
            labels.Omitted.IsEmpty ? null : ContainerProblems.LabelsOmitted.Raise(name, (container: name, limit: $"{LabelSelection.BytesMax}", labels: Summary(labels.Omitted))),
            labels.Secret.IsEmpty ? null : ContainerProblems.SecretReplicated.Raise(name, (container: name, labels: Summary(labels.Secret))),
        ];
        Set(container.Id, [.. found.OfType<Problem>()]);
    }

    /// <summary>The containers that have a problem.</summary>
    public IEnumerable<string> Ids => _open.Keys;

    public void Forget(string containerId)
    {
        if (_open.Remove(containerId))
        {
            Report();
        }
    }

    public void Clear()
    {
        _open.Clear();
        problems.Clear();
    }

    private static string Summary(ImmutableArray<string> keys) => Printable.Of(keys[0]) + (keys.Length > 1 ? $" and {keys.Length - 1} more" : "");

    private void Set(string containerId, Problem[] open)
    {
        if (open.Length == 0)
        {
            Forget(containerId);
            return;
        }

        _open[containerId] = open;
        Report();
    }

    private void Report() => problems.Report(_open.Values.SelectMany(open => open));
}
