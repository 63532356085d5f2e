using MeshNet.Actors.Gossip;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Docker.Local;

/// <summary>
/// The stored labels of the containers that have a policy or an egress list, or are watched. After a boot, Docker
/// starts containers before its API tells anything about them.
/// </summary>
internal sealed class BootLabels(IDurableStore store)
{
    private static readonly string[] s_kept =
    [
        EgressList.Label, WatchLabel.Name, ComposeNames.ProjectLabel, ComposeNames.ServiceLabel,
        EngineNames.ServiceLabel, EngineNames.VipLabel, EngineNames.AllowLabel,
        EffectiveLabels.Inherited + EgressList.Label, EffectiveLabels.Inherited + EngineNames.AllowLabel,
        EffectiveLabels.Misspelt + EgressList.Label,
    ];

    private readonly ContainerRows<ImmutableSortedDictionary<string, string>> _rows =
        new(store, Buckets.BootLabels, row => new WireReader(row).Map(), (writer, labels) => writer.Map(labels));

    public bool HasLists => _rows.ById.Values.Any(labels => labels.ContainsKey(EgressList.Label));

    public bool HasPolicies => _rows.ById.Values.Any(labels => labels.ContainsKey(EngineNames.AllowLabel));

    public bool HasOutsideRules => _rows.ById.Values.Any(labels => AccessLabels.OutsideOf(labels) is not null);

    public ImmutableSortedDictionary<string, string>? Of(string id) => _rows.ById.GetValueOrDefault(id);

    /// <param name="hasNetworkList">That list applies only once it is known that no label replaces it.</param>
    public void Add(string id, ImmutableSortedDictionary<string, string> labels, bool hasNetworkList = false)
    {
        bool isNeeded = hasNetworkList || labels.ContainsKey(EgressList.Label) || labels.ContainsKey(WatchLabel.Name)
            || labels.ContainsKey(EngineNames.AllowLabel) || _rows.ById.ContainsKey(id);
        if (!isNeeded || id.Length == 0)
        {
            return;
        }

        ImmutableSortedDictionary<string, string> kept = labels.RemoveRange(labels.Keys.Except(s_kept));
        if (Of(id)?.SequenceEqual(kept) != true)
        {
            _rows.Put(id, kept);
        }
    }

    public void KeepOnly(Func<string, bool> exists) => _rows.KeepOnly(exists);

    /// <exception cref="StoreException">The next call tries again.</exception>
    public void Save() => _rows.Save();
}
