using MeshNet.Actors.Dns;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Mesh;
using LabelMap = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace MeshNet.Actors.Docker.Local;

/// <summary>
/// Keeps the <see cref="TrackerMemory"/>: the labels in the store, for the next boot, and the namespaces in files, for
/// the next daemon (docs/internals/design/dns.md).
/// </summary>
internal sealed class TrackerStore(
    IDurableStore store, ISandboxMemory files, ProblemReporter problems, ILoggingAdapter log)
{
    private readonly ContainerRows<LabelMap> _labels =
        new(store, Buckets.BootLabels, row => new WireReader(row).Map(), (writer, labels) => writer.Map(labels));

    private ImmutableSortedDictionary<EndpointId, EndpointSandbox> _sandboxes = LocalContainers.None.Sandboxes;
    private ImmutableSortedDictionary<string, LabelMap>? _lastLabels;
    private string? _error;

    public TrackerMemory Read()
    {
        Try("read", () =>
        {
            RememberedSandboxes found = files.Read();
            Array.ForEach([.. found.Damaged], sentence => log.Warning("{0}", sentence));
            _sandboxes = _sandboxes.SetItems(found.Sandboxes.Select(one => KeyValuePair.Create(one.Endpoint, one)));
        });
        return new(_labels.ById, _sandboxes);
    }

    public void Save(TrackerMemory memory)
    {
        foreach (EndpointId changed in memory.Sandboxes.KeysChangedSince(_sandboxes, ReferenceEquals))
        {
            if (memory.Sandboxes.TryGetValue(changed, out EndpointSandbox? sandbox))
            {
                Try("written", () => files.Remember(sandbox));
            }
            else
            {
                Try("updated", () => files.Forget(changed));
            }
        }

        _sandboxes = memory.Sandboxes;
        if (memory.Labels != _lastLabels)
        {
            _lastLabels = memory.Labels;
            _labels.KeepOnly(memory.Labels.ContainsKey);
            foreach ((string id, LabelMap labels) in memory.Labels)
            {
                _labels.Put(id, labels);
            }
        }

        SaveLabels();
    }

    public void ClearProblem() => problems.Clear();

    private void SaveLabels()
    {
        try
        {
            _labels.Save();
            _error = null;
        }
        catch (StoreException failure)
        {
            // After a boot, Docker's own files keep such containers closed until its API answers.
            if (_error != failure.Message)
            {
                log.Warning("containers' labels cannot be stored for the next boot: {0}", failure.Message);
            }

            _error = failure.Message;
        }
    }

    /// <summary>A failure is a problem until the next success.</summary>
    private void Try(string what, Action action)
    {
        try
        {
            action();
            problems.Clear();
        }
        catch (IOException failure)
        {
            problems.Report(DnsProblems.StateUnsaved.Raise("", (action: what, reason: failure.Message)));
        }
    }
}
