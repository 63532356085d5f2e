using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Linux.Inbound;

/// <summary>Applies an <see cref="InboundPlan"/> to the host's namespace and its containers'.</summary>
/// <param name="openSandbox">Opens a container's namespace by its path; returns null if that is gone.</param>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
internal sealed class InboundFilters(RoutingNetlink host, Func<string, NetworkNamespace?> openSandbox)
{
    private readonly InboundTag _tag = new(host);
    private readonly InboundHold _hold = new(host.Namespace);
    private readonly InboundGates _gates = new(host.Namespace, openSandbox);

    /// <summary>What each link has been given. A flush may have removed its tables since.</summary>
    private readonly Dictionary<int, GuardedLink> _written = [];

    /// <summary>The links whose last write succeeded.</summary>
    private readonly HashSet<int> _complete = [];

    public static bool IsOfContainers(string table) => table.Contains(" meshnet_inbound", StringComparison.Ordinal);

    /// <summary>The links that have a table, or had one before a flush.</summary>
    public ImmutableArray<int> List() => [.. LinksOf(NftablesTable.Names(host.Namespace)).Union(_written.Keys)];

    public ImmutableArray<EgressCount> TakeRefusals() =>
    [
        .. _written.Keys.SelectMany(link =>
            CounterSets.Take(host.Namespace, $"{InboundRules.TablePrefix}{link}", one => Decode(one, link))),
    ];

    /// <summary>Whether the link has its rules, or needs none.</summary>
    public bool IsReady(InboundPlan plan, ContainerLink link) =>
        _complete.Contains(link.Index) || !plan.Links.Any(one => one.Link.Index == link.Index);

    /// <summary>Writes the links' rules. One that the plan does not mention keeps them while it exists.</summary>
    public void EnsureLinks(EgressPlan plan, bool comparesAll, KernelResult result)
    {
        HashSet<string> tables = [.. NftablesTable.Names(host.Namespace)];
        GuardedLink[] wanted = [.. plan.Inbound.Links];
        HashSet<int> open =
        [
            .. plan.Open.Select(link => link.Index),
            .. plan.Filtered.Where(one => one.Routes is not null).Select(one => one.Link.Index),
        ];
        int[] others = [.. LinksOf(tables).Union(_written.Keys).Except(wanted.Select(one => one.Link.Index))];
        foreach (GuardedLink guarded in wanted)
        {
            int link = guarded.Link.Index;
            bool isPresent = tables.Contains($"{InboundRules.TablePrefix}{link}");
            bool isWhole = isPresent && _complete.Contains(link)
                && guarded.Link.HasNeighbours == tables.Contains($"{InboundRules.NeighboursPrefix}{link}");
            if (comparesAll || !isWhole || _written.GetValueOrDefault(link) != guarded)
            {
                Ensure(guarded, isPresent, plan.Settings.IsDryRun, result);
            }
        }

        // Last, because an ended link's table guards the ports of a container that has restarted without the daemon.
        foreach (int link in others.Where(link => open.Contains(link) || host.Links.Find(link) is null))
        {
            Remove(link);
        }
    }

    /// <summary>Closes what has no rules yet.</summary>
    /// <param name="known">The links that are not held; null if none is.</param>
    public void EnsureHolds(EgressPlan plan, ImmutableSortedSet<string>? known, bool comparesAll, KernelResult result)
    {
        InboundPlan inbound = plan.Inbound;
        if (plan.Settings.IsDryRun)
        {
            _hold.Remove();
            _gates.Remove([.. inbound.Containers.Select(one => one.Sandbox.Path).Where(path => path != "")], result);
            return;
        }

        bool holds = inbound.HoldsNewLinks || !inbound.Links.All(one => _complete.Contains(one.Link.Index));
        if (holds || !inbound.Containers.IsEmpty)
        {
            // A link that an earlier daemon has guarded keeps its traffic until this one has found its container.
            IEnumerable<int> guarded = _complete.Union(List().Except(inbound.Links.Select(one => one.Link.Index)));
            IEnumerable<string> named = inbound.Containers.SelectMany(one => one.Endpoints).Select(GatewayLinks.NameOf);
            _hold.Ensure(holds ? known : null, named, guarded);
        }
        else
        {
            _hold.Remove();
        }

        _gates.Ensure(inbound, link => _complete.Contains(link.Index), comparesAll, result);
    }

    public void Remove(KernelResult result)
    {
        foreach (int link in List())
        {
            Remove(link);
        }

        _hold.Remove();
        _gates.Remove(result);
    }

    private static IEnumerable<int> LinksOf(IEnumerable<string> tables) => tables
        .Where(name => name.StartsWith(InboundRules.TablePrefix, StringComparison.Ordinal))
        .Select(name => int.TryParse(name.AsSpan(InboundRules.TablePrefix.Length), out int index) ? index : 0)
        .Where(index => index > 0);

    private static EgressCount? Decode(CountedElement one, int link) => one.Key.Length is 12 or 24
        ? new(ConnectionOutcome.Refused, new(one.Key.AsSpan(..^8)), one.What, one.Packets, one.Age)
        {
            LinkIndex = link,
            IsInbound = true,
        }
        : null;

    /// <summary>A new link's rules, or new rules for a link, are no drift.</summary>
    private void Ensure(GuardedLink guarded, bool isPresent, bool isDryRun, KernelResult result)
    {
        int index = guarded.Link.Index;
        if (host.Links.Find(index) is not { } link)
        {
            return;
        }

        GuardedLink? former = _written.GetValueOrDefault(index);

        // A daemon that has just started knows less than the last one did, whose rules must go on working (I3).
        bool keepsTable = isPresent && former is null && (guarded.Rules is null || guarded.Published is null);
        KernelResult own = new();
        if (!keepsTable)
        {
            _written[index] = guarded;
            own.Try(KernelObject.Rules, link.Name, () => Write(guarded, link, isDryRun, own));
        }

        own.TryEdit(KernelObject.Rules, InboundTag.ProgramName, () => EnsureProgram(link, isDryRun));
        _ = own.Succeeded ? _complete.Add(index) : _complete.Remove(index);

        // The container may have ended meanwhile.
        if (!own.IsUnchanged && host.Links.Find(index) is not null)
        {
            result.Faults.AddRange(own.Faults);
            result.Edits.AddRange(former == guarded ? own.Edits : []);
        }
    }

    private void Write(GuardedLink guarded, Link link, bool isDryRun, KernelResult result)
    {
        InboundRules rules = new(guarded, link.MasterIndex ?? link.Index, isDryRun);
        result.Edited(Table(InboundRules.TablePrefix, rules.Body).Ensure());
        if (guarded.Link.HasNeighbours)
        {
            result.Edited(Table(InboundRules.NeighboursPrefix, rules.NeighboursBody).Ensure());
        }

        NftablesTable Table(string prefix, string body) => new($"{prefix}{link.Index}", [], body, host.Namespace);
    }

    private string? EnsureProgram(Link link, bool isDryRun)
    {
        if (isDryRun)
        {
            _tag.Waive(link.Index);
            return null;
        }

        return _tag.Require(link.Index) ? $"attached {InboundTag.ProgramName} to {link.Name}" : null;
    }

    private void Remove(int link)
    {
        if (host.Links.Find(link) is not null)
        {
            _tag.Waive(link);
        }

        NftablesTable.Delete($"{InboundRules.NeighboursPrefix}{link}", host.Namespace);
        NftablesTable.Delete($"{InboundRules.TablePrefix}{link}", host.Namespace);
        _written.Remove(link);
        _complete.Remove(link);
    }
}
