using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Networks;

/// <summary>
/// What a host remembers of its Compose services on one network, beyond what Docker lists. <c>compose down</c> and a
/// prune remove a service's containers but not its data, and must not send its clients to other data (I20).
/// </summary>
/// <param name="network">Null if it has been removed, or is not known yet.</param>
internal sealed class ServiceHistory(MeshContext context, NetworkView? network)
{
    /// <summary>Leaves room for a restored host, which comes straight after its former id.</summary>
    private const ulong AgeStep = 2;

    /// <summary>The services to publish after a report, with those whose containers are gone.</summary>
    /// <param name="former">The services that this host has published.</param>
    /// <param name="listed">The services that have containers on the network now.</param>
    public IEnumerable<ListedService> Next(
        ValueArray<ListedService> former, ValueArray<ListedService> listed, ReportNetworkUses report)
    {
        ILookup<(string, string, string), ListedService> known =
            former.ToLookup(one => (one.Project, one.Name, one.Bridge));
        Lazy<ulong> next = new(NextAge);
        IEnumerable<ListedService> present =
            from service in listed
            let last = known[(service.Project, service.Name, service.Bridge)].FirstOrDefault()
            select service with
            {
                Since = InheritedAge(service) ?? last?.Since ?? next.Value,

                // Docker tells these only while a container runs.
                Aliases = service.Aliases ?? last?.Aliases,
                DataPath = service.DataPath.Length > 0 ? service.DataPath : last?.DataPath ?? "",
            };
        HashSet<string> titles = [.. report.Services];
        IEnumerable<ListedService> removed =
            from service in former
            where service.Project.Length > 0 && !titles.Contains(service.Title)
            let wasOneOfSeveral = service.IsRemoved || IsOneOfSeveralCopies(service)
            let hasData = !report.DeletedData.Contains(service.DataPath) && !DataPaths.IsAnonymous(service.DataPath)
            let dataPath = wasOneOfSeveral && hasData ? service.DataPath : ""
            select service with { IsRemoved = true, Containers = 0, DataPath = dataPath };
        return Needed([.. present, .. removed]);
    }

    /// <summary>Leaves out the removed services whose clients cannot reach other data under their names.</summary>
    public IEnumerable<ListedService> Needed(ValueArray<ListedService> own) =>
        own.Where(service => !service.IsRemoved
            || (network is { Closing: false } && (service.IsCopy || IsNameContested(service, own))));

    private ulong NextAge()
    {
        IEnumerable<NetworkUse> all = network?.Uses.Values ?? [];
        return all.SelectMany(use => use.Services).Select(one => one.Since).DefaultIfEmpty().Max() + AgeStep;
    }

    private ulong? InheritedAge(ListedService service)
    {
        NetworkUse? use = context.Former is { IsClone: false } self ? network?.Uses.GetValueOrDefault(self.Id) : null;
        ListedService? old = use?.Services.FirstOrDefault(one => one.Bridge == "" && one.Title == service.Title);
        return old?.Since + 1;
    }

    /// <summary>The only copy ends with its containers, so that a service can move to another host.</summary>
    private bool IsOneOfSeveralCopies(ListedService service) => service.IsCopy
        && network is not null
        && OthersOn(network).Any(other => other.IsCopy && other.Title == service.Title);

    /// <summary>
    /// The rest of its project would reach another project's service of that name. One on this host does not count,
    /// because a bridge leads there too.
    /// </summary>
    private bool IsNameContested(ListedService service, ValueArray<ListedService> own)
    {
        bool hasMoved = OthersOn(network!).Any(other => !other.IsRemoved && other.Title == service.Title);
        bool hasClients = own.Concat(OthersOn(network!)).Any(IsOfProject);
        IEnumerable<string> rivals =
            from shared in context.Table.Networks
            where shared.Uses.Values.Any(use => use.Services.Any(IsOfProject))
            from other in OthersOn(shared)
            where other.Project != service.Project
            from name in other.Names
            select name;
        return hasClients && !hasMoved && rivals.Intersect(service.Names, NameComparer.Instance).Any();

        bool IsOfProject(ListedService one) => !one.IsRemoved && one.Project == service.Project;
    }

    /// <summary>The other hosts' services, without those on their bridges.</summary>
    private IEnumerable<ListedService> OthersOn(NetworkView shared) =>
        shared.Uses.Remove(context.Self).Values.SelectMany(use => use.Services).Where(one => one.Bridge == "");
}
