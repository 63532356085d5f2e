namespace MeshNet.Actors.Docker.Local;

/// <summary>
/// Tells from Docker's files which containers have a restriction, while its API is too busy to give their labels. The
/// files do not say which labels are an image's, so such a container stays closed until the API answers. So does one
/// whose file cannot be found or read.
/// </summary>
internal sealed class ContainerFiles(ISandboxReader sandboxes, IContainerProcesses processes, ILoggingAdapter log)
{
    /// <summary>Stands for the containers of a directory that cannot be listed.</summary>
    private const string Any = "";

    /// <summary>Null for a file that should exist, but has not been read.</summary>
    private readonly SortedDictionary<string, StoredContainer?> _byId = new(StringComparer.Ordinal);

    /// <summary>Docker's API answers and has named its directory, so a container without a file is not its own.</summary>
    public bool IsEngineConnected { get; set; }

    /// <param name="id">Empty for any container that was read.</param>
    public bool HasList(string id) => Find(id).Any(one => one?.HasEgressLabel != false);

    /// <inheritdoc cref="HasList"/>
    public bool HasPolicy(string id) => Find(id).Any(one => one?.HasAllowLabel != false);

    /// <summary>Whether only the lack of a file keeps a container closed.</summary>
    public bool IsUnread(string id) => _byId.TryGetValue(id, out StoredContainer? config) && config is null;

    /// <summary>Reads a starting container, which may be that of another engine on this host.</summary>
    /// <returns>Null if the container has no file that can be read.</returns>
    public StoredContainer? Read(string id) => Read(sandboxes.FindEngineRoot(), id, mustExist: !IsEngineConnected);

    /// <summary>Reads the containers that are new, while one is joining. A container's labels never change.</summary>
    public void ReadAll(Func<string, bool> isKnown)
    {
        string root = sandboxes.FindEngineRoot();
        try
        {
            ImmutableArray<string> ids = processes.ListConfigs(root);
            _byId.Remove(Any);
            foreach (string id in ids.Where(id => !isKnown(id) && _byId.GetValueOrDefault(id) is null))
            {
                Read(root, id, mustExist: true);
            }
        }
        catch (IOException failure)
        {
            log.Warning("Docker's containers cannot be listed in {0}: {1}", root, failure.Message);
            _byId[Any] = null;
        }
    }

    public void KeepOnly(Func<string, bool> isNeeded) =>
        Array.ForEach([.. _byId.Keys.Where(id => !isNeeded(id))], id => _byId.Remove(id));

    private IEnumerable<StoredContainer?> Find(string id) =>
        _byId.Where(one => id == Any || one.Key == id || one.Key == Any).Select(one => one.Value);

    private StoredContainer? Read(string root, string id, bool mustExist)
    {
        try
        {
            StoredContainer? config = processes.ReadConfig(root, id);
            if (config is not null)
            {
                _byId[id] = config;
            }
            else if (mustExist)
            {
                _byId.TryAdd(id, null);
            }

            return config;
        }
        catch (IOException failure)
        {
            log.Warning("container {0}: its configuration cannot be read: {1}", id, failure.Message);
            _byId.TryAdd(id, null);
            return null;
        }
    }
}
