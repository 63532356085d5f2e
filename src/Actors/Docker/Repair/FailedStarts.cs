using MeshNet.Actors.Gossip;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Docker.Repair;

/// <summary>
/// The one rule for starting a container: Docker itself has tried to, and has failed for lack of a network or of
/// another container. Docker tries once after an exit, and once at its own start. Any other start is a user's, who got
/// the error (docs/internals/design/docker.md).
/// </summary>
internal sealed class FailedStarts(IDurableStore store)
{
    /// <summary>"remote: " is Docker's prefix for errors from a network or IPAM plugin.</summary>
    private static readonly string[] s_networkErrors =
        ["plugin", "remote: ", "network", "endpoint", EngineNames.Driver];
    private static readonly string[] s_dependencyErrors = ["non running container", "is not running", "is restarting"];

    /// <summary>
    /// One row: <see cref="_dockers"/>, under the time of dockerd's start. Docker takes a retry for a user's start, so
    /// its own records no longer tell the next daemon.
    /// </summary>
    private readonly ContainerRows<ValueArray<string>> _saved = new(
        store, Buckets.FailedStarts, row => [.. new WireReader(row).Texts()], (writer, ids) => writer.Texts(ids));

    /// <summary>The containers whose start Docker has tried in vain, or may have tried at its own start.</summary>
    private SortedSet<string> _dockers = [];

    /// <summary>Stopped containers that need no other inspection, unless they run again or dockerd restarts.</summary>
    private readonly SortedSet<string> _judged = new(StringComparer.Ordinal);

    /// <summary>Those of <see cref="_dockers"/> that may have run since their last inspection.</summary>
    private readonly SortedSet<string> _doubted = new(StringComparer.Ordinal);
    private string _engineStart = "";

    /// <summary>The containers that may be waiting for another one to run.</summary>
    public IEnumerable<string> Waiting => _dockers.Except(_judged);

    public static bool LackedNetwork(EngineContainerDetails container) => HasFailed(container, s_networkErrors);

    public static bool LackedDependency(EngineContainerDetails container) =>
        !container.Dependencies.IsEmpty && HasFailed(container, s_dependencyErrors);

    public bool Has(string id) => _dockers.Contains(id);

    public bool IsDue(string id) => Has(id) && !_doubted.Contains(id);

    /// <returns>The containers to inspect. A failed restart sends no event.</returns>
    public string[] Follow(EngineListing listing, IEnumerable<string> inMesh)
    {
        IEnumerable<EngineContainer> rows = listing.Containers.Where(one => !one.Running && !one.IsNewOrRemoved);
        SortedSet<string> stopped = new(rows.Select(one => one.Id), StringComparer.Ordinal);
        if (listing.First)
        {
            _engineStart = listing.Engine.StartedAt;
            bool isSameRun = _engineStart.Length > 0 && _saved.ById.ContainsKey(_engineStart);
            _dockers = new(isSameRun ? stopped.Intersect(_saved.ById[_engineStart]) : stopped, StringComparer.Ordinal);
            _judged.Clear();
        }

        _dockers.IntersectWith(listing.Containers.Select(one => one.Id));
        _doubted.IntersectWith(_dockers);
        _judged.IntersectWith(stopped);

        // When a removed network returns, its containers are in the mesh again without an event of their own.
        return listing.Ours.Any() ? [.. stopped.Except(_judged).Union(_dockers.Intersect(inMesh))] : [];
    }

    /// <summary>Applies the rule to an inspection, and remembers the result.</summary>
    /// <param name="isStoppedByUser">Reads <see cref="StoredContainer.IsStoppedByUser"/>.</param>
    public bool Judge(EngineContainerDetails container, Func<bool> isStoppedByUser)
    {
        if (container.Restarting)
        {
            return false;
        }

        // A user's start resets the count. Before Docker 28, one that fails for the network does not get that far.
        bool isRestart = container.RestartCount > 0 && !_judged.Contains(container.Id);
        bool isDockers = (LackedNetwork(container) || LackedDependency(container)) && container.RestartPolicy switch
        {
            "always" when Has(container.Id) => true,
            "always" or "unless-stopped" or "on-failure" => (Has(container.Id) || isRestart) && !isStoppedByUser(),
            _ => false,
        };

        _dockers.Remove(container.Id);
        _judged.Remove(container.Id);
        _doubted.Remove(container.Id);
        if (isDockers)
        {
            _dockers.Add(container.Id);
        }

        if (!container.Running && (!isDockers || container.Dependencies.IsEmpty))
        {
            _judged.Add(container.Id);
        }

        return isDockers;
    }

    /// <summary>For a container that has run. The next inspection tells whether that was after its failure.</summary>
    public void Doubt(string id)
    {
        _judged.Remove(id);
        _doubted.UnionWith(Has(id) ? [id] : []);
    }

    /// <exception cref="StoreException">The next call tries again.</exception>
    public void Save()
    {
        _saved.KeepOnly(start => start == _engineStart);
        if (_engineStart.Length > 0)
        {
            _saved.Put(_engineStart, [.. _dockers]);
        }

        _saved.Save();
    }

    /// <summary>Docker keeps the error of the last failed start, also through a <c>docker stop</c>.</summary>
    private static bool HasFailed(EngineContainerDetails container, string[] errors) =>
        container is { Running: false, NeverRan: false }
        && errors.Any(error => container.StartError.Contains(error, StringComparison.Ordinal));
}
