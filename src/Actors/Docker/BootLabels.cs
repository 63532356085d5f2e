using System.Text;
using MeshNet.Actors.Gossip;
using MeshNet.Protocol;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Docker;

/// <summary>
/// The stored labels of the containers that have a policy or an egress list, or are watched. After a boot, Docker
/// starts containers before its API tells anything about them.
/// </summary>
internal sealed class BootLabels
{
    private static readonly string[] s_kept =
    [
        EgressList.Label, WatchLabel.Name, ComposeNames.ProjectLabel, ComposeNames.ServiceLabel,
        EngineNames.ServiceLabel, EngineNames.VipLabel, EngineNames.AllowLabel,
    ];

    private readonly IDurableStore _store;
    private readonly SortedDictionary<string, ImmutableSortedDictionary<string, string>> _byId =
        new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, byte[]?> _unsaved = new(StringComparer.Ordinal);

    public BootLabels(IDurableStore store)
    {
        _store = store;
        foreach ((byte[] key, byte[] value) in store.Read(Buckets.BootLabels))
        {
            string id = Encoding.UTF8.GetString(key);
            try
            {
                _byId[id] = new WireReader(value).Map();
            }
            catch (WireFormatException)
            {
                // Docker's next listing replaces the damaged row.
                _unsaved[id] = null;
            }
        }
    }

    public bool HasLists => _byId.Values.Any(labels => labels.ContainsKey(EgressList.Label));

    public bool HasPolicies => _byId.Values.Any(labels => labels.ContainsKey(EngineNames.AllowLabel));

    public ImmutableSortedDictionary<string, string>? Of(string id) => _byId.GetValueOrDefault(id);

    /// <summary>A container's labels never change.</summary>
    /// <param name="hasNetworkList">That list applies only once it is known that no label replaces it.</param>
    public void Add(string id, ImmutableSortedDictionary<string, string> labels, bool hasNetworkList = false)
    {
        bool isNeeded = hasNetworkList || labels.ContainsKey(EgressList.Label) || labels.ContainsKey(WatchLabel.Name);

        // The rows of version 0.5.0 lack the policy.
        bool isMissing = labels.ContainsKey(EngineNames.AllowLabel)
            ? Of(id)?.ContainsKey(EngineNames.AllowLabel) != true
            : isNeeded && !_byId.ContainsKey(id);
        if (isMissing && id.Length > 0)
        {
            _byId[id] = labels.RemoveRange(labels.Keys.Except(s_kept));
            WireWriter writer = new();
            writer.Map(_byId[id]);
            _unsaved[id] = writer.ToArray();
        }
    }

    public void KeepOnly(Func<string, bool> exists)
    {
        foreach (string id in _byId.Keys.Where(id => !exists(id)).ToArray())
        {
            _byId.Remove(id);
            _unsaved[id] = null;
        }
    }

    /// <exception cref="StoreException">The next call tries again.</exception>
    public void Save()
    {
        if (_unsaved.Count > 0)
        {
            _store.Commit([.. _unsaved.Select(row => ToWrite(row.Key, row.Value))]);
            _unsaved.Clear();
        }
    }

    private static StoreWrite ToWrite(string id, byte[]? row) =>
        new(Buckets.BootLabels, Encoding.UTF8.GetBytes(id), row);
}
