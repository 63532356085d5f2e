using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Policy;
using LabelMap = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace MeshNet.Protocol.Containers;

/// <summary>
/// Knows containers' labels from Docker's API, or else from the store: after a boot, Docker starts containers before
/// its API answers. Docker's files do not say which labels are an image's, so they only tell that a container may have
/// rules. It then stays closed until the API answers, as does one whose file cannot be found or read.
/// </summary>
internal sealed class LabelSources(ImmutableSortedDictionary<string, LabelMap> stored)
{
    /// <summary>Stands for the containers of a directory that cannot be listed.</summary>
    private const string Unlisted = "";

    private static readonly string[] s_kept =
    [
        EgressList.Label, WatchLabel.Name, ComposeNames.ProjectLabel, ComposeNames.ServiceLabel,
        EngineNames.ServiceLabel, EngineNames.VipLabel, EngineNames.AllowLabel,
        EffectiveLabels.Inherited + EgressList.Label, EffectiveLabels.Inherited + EngineNames.AllowLabel,
        EffectiveLabels.Misspelt + EgressList.Label,
    ];

    private readonly SortedDictionary<string, RuleKinds> _files = new(StringComparer.Ordinal);

    /// <summary>Every join of a boot asks for them, and to read an allow rule takes a parser.</summary>
    private (ImmutableSortedDictionary<string, LabelMap>? Of, RuleKinds Rules) _ofStored;

    public ContainerTable Table { get; private set; } = ContainerTable.Empty;

    public ImmutableSortedDictionary<string, LabelMap> Stored { get; private set; } = stored;

    /// <returns>Null while they are not known.</returns>
    public LabelMap? Of(string id) => Table.ById.GetValueOrDefault(id)?.Labels ?? Stored.GetValueOrDefault(id);

    /// <summary>The rules that a container has, or may have by its file.</summary>
    public RuleKinds RulesOf(string id) =>
        Of(id) is { } labels ? RulesIn(labels) : _files.GetValueOrDefault(id) | _files.GetValueOrDefault(Unlisted);

    /// <summary>The rules that a container may have whose id is not known.</summary>
    public RuleKinds RulesOfAny()
    {
        if (_ofStored.Of != Stored)
        {
            _ofStored = (Stored, Stored.Values.Aggregate(RuleKinds.None, (all, labels) => all | RulesIn(labels)));
        }

        return _files.Values.Aggregate(_ofStored.Rules, (all, one) => all | one);
    }

    /// <summary>Whether only the lack of a file keeps a container closed.</summary>
    public bool IsUnread(string id) => _files.GetValueOrDefault(id).HasFlag(RuleKinds.Unread);

    /// <param name="isTracked">Whether a container that the table lacks is still of interest.</param>
    public void Follow(ContainerTable table, Func<string, bool> isTracked)
    {
        IReadOnlyList<string> changed = table.ById.KeysChangedSince(Table.ById, ReferenceEquals);
        Table = table;
        foreach (EngineContainer row in changed.Select(table.ById.GetValueOrDefault).OfType<EngineContainer>())
        {
            Store(row.Id, row.Labels, hasNetworkList: false);
        }

        Stored = Stored.RemoveRange(Stored.Keys.Where(IsGone));
        Array.ForEach([.. _files.Keys.Where(id => Of(id) is not null || IsGone(id))], id => _files.Remove(id));

        bool IsGone(string id) => !table.MayHave(id) && !isTracked(id);
    }

    /// <param name="hasNetworkList">That list applies only once it is known that no label replaces it.</param>
    public void Store(string id, LabelMap labels, bool hasNetworkList)
    {
        bool hasRules = RulesIn(labels) != RuleKinds.None || labels.ContainsKey(WatchLabel.Name);
        if (id.Length == 0 || !(hasRules || hasNetworkList || Stored.ContainsKey(id)))
        {
            return;
        }

        LabelMap kept = labels.RemoveRange(labels.Keys.Except(s_kept));
        if (Stored.GetValueOrDefault(id)?.SequenceEqual(kept) != true)
        {
            Stored = Stored.SetItem(id, kept);
        }
    }

    /// <summary>Reads the files of the containers that are new. A container's labels never change.</summary>
    public IEnumerable<TrackerStep> ReadNewFiles()
    {
        TrackerStep.ListFiles listing = new();
        yield return listing;
        if (listing.ContainerIds is not { } ids)
        {
            _files[Unlisted] = RuleKinds.Unknown;
            yield break;
        }

        _files.Remove(Unlisted);
        foreach (string id in ids.Where(id => Of(id) is null && (IsUnread(id) || !_files.ContainsKey(id))))
        {
            TrackerStep.ReadFile file = new(id);
            yield return file;
            OnFile(file, mustExist: true);
        }
    }

    public void OnFile(TrackerStep.ReadFile file, bool mustExist)
    {
        if (file.Config is { } config)
        {
            RuleKinds policy = config.HasAllowLabel ? RuleKinds.Policy | RuleKinds.Outside : RuleKinds.None;
            _files[file.ContainerId] = config.HasEgressLabel ? policy | RuleKinds.List : policy;
        }
        else if (mustExist || file.HasFailed)
        {
            _files.TryAdd(file.ContainerId, RuleKinds.Unknown);
        }
    }

    private static RuleKinds RulesIn(LabelMap labels) =>
        (labels.ContainsKey(EgressList.Label) ? RuleKinds.List : RuleKinds.None)
        | (labels.ContainsKey(EngineNames.AllowLabel) ? RuleKinds.Policy : RuleKinds.None)
        | (AccessLabels.OutsideOf(labels) is not null ? RuleKinds.Outside : RuleKinds.None);
}

[Flags]
internal enum RuleKinds
{
    None = 0,
    List = 1,
    Policy = 2,

    /// <summary>An allow rule with an address.</summary>
    Outside = 4,

    /// <summary>The container's file has not been read.</summary>
    Unread = 8,

    /// <summary>They apply on all of a container's networks, also on those that are not the mesh's.</summary>
    OnAllLinks = List | Outside,
    Unknown = List | Policy | Outside | Unread,
}
