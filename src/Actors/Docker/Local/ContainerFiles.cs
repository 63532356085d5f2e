namespace MeshNet.Actors.Docker.Local;

/// <summary>
/// Tells from Docker's files which containers have a restriction, while its API is too busy to give their labels. The
/// files do not say which labels are an image's, so such a container stays closed until the API answers.
/// </summary>
internal sealed class ContainerFiles(ISandboxReader sandboxes, IContainerProcesses processes, ILoggingAdapter log)
{
    private readonly SortedDictionary<string, StoredContainer> _byId = new(StringComparer.Ordinal);

    /// <param name="id">Empty for any container that was read.</param>
    public bool HasList(string id) => Find(id).Any(one => one.HasEgressLabel);

    /// <inheritdoc cref="HasList"/>
    public bool HasPolicy(string id) => Find(id).Any(one => one.HasAllowLabel);

    /// <returns>Null if the container has no file that can be read.</returns>
    public StoredContainer? Read(string id) => Read(sandboxes.FindEngineRoot(), id);

    /// <summary>Reads the containers that are new. A container's labels never change.</summary>
    public void ReadAll(Func<string, bool> isKnown)
    {
        string root = sandboxes.FindEngineRoot();
        try
        {
            foreach (string id in processes.ListConfigs(root).Where(id => !isKnown(id) && !_byId.ContainsKey(id)))
            {
                Read(root, id);
            }
        }
        catch (IOException failure)
        {
            log.Warning("Docker's containers cannot be listed in {0}: {1}", root, failure.Message);
        }
    }

    public void KeepOnly(Func<string, bool> isNeeded) =>
        Array.ForEach([.. _byId.Keys.Where(id => !isNeeded(id))], id => _byId.Remove(id));

    private IEnumerable<StoredContainer> Find(string id) =>
        _byId.Where(one => id.Length == 0 || one.Key == id).Select(one => one.Value);

    private StoredContainer? Read(string root, string id)
    {
        try
        {
            StoredContainer? config = processes.ReadConfig(root, id);
            if (config is not null)
            {
                _byId[id] = config;
            }

            return config;
        }
        catch (IOException failure)
        {
            log.Warning("container {0}: its configuration cannot be read: {1}", id, failure.Message);
            return null;
        }
    }
}
