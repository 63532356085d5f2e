using MeshNet.Actors.Docker.Local;
using MeshNet.Actors.Egress;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;

namespace MeshNet.Simulation.Adapters;

/// <summary>A host's egress rules. They outlive the daemon, and end with the host's power.</summary>
internal sealed class SimulatedEgress : IEgressKernel, ISandboxReader
{
    private readonly SortedDictionary<int, FilteredLink> _filtered = [];
    private Engine? _engine;

    public bool HoldsNewLinks { get; private set; }

    public EgressList Served { get; private set; } = EgressList.None;

    private IEnumerable<Container> Running => _engine!.Containers.Values.Where(one => one.IsRunning);

    public SimulatedEgress Over(Engine engine)
    {
        _engine = engine;
        return this;
    }

    /// <summary>A container's link has the number of its process.</summary>
    public FilteredLink? RulesOf(Container container) => _filtered.GetValueOrDefault(container.ProcessId);

    public (ImmutableArray<int> Filtered, bool HoldsNewLinks) ReadState() => ([.. _filtered.Keys], HoldsNewLinks);

    public EgressSite ReadSite() => EgressSite.Empty;

    public ImmutableArray<EgressCount> TakeCounts(ImmutableArray<int> links, ImmutableArray<IPAddress> watched) => [];

    public void Learn(int link, DnsLookup lookup) => throw new NotSupportedException("no outside name is simulated");

    public bool IsAlias(int link, string name) => false;

    public IReadOnlyCollection<LearnedAddress> LearnedBy(int link) => [];

    public ImmutableArray<string> FindSavedRulesets() => [];

    public string FindEngineRoot() => "/var/lib/docker";

    public IDisposable? WatchLinks(Action changed) => null;

    public IEnumerable<int> ListLinks() => Running.Select(one => one.ProcessId);

    public string? FindContainerId(string sandboxPath) =>
        Running.FirstOrDefault(one => one.SandboxPath == sandboxPath)?.Id;

    public SandboxLinks? FindLinks(string sandboxPath, ImmutableArray<EndpointId> endpoints) => Running
        .Where(one => sandboxPath == one.SandboxPath || sandboxPath == $"/proc/{one.ProcessId}/ns/net")
        .Select(one => new SandboxLinks([new(one.ProcessId, "veth", IsIngress: false)], [], HasForeignGateway: false))
        .FirstOrDefault();

    public KernelResult Reconcile(EgressPlan plan, bool comparesAll)
    {
        foreach (FilteredLink one in plan.Filtered)
        {
            _filtered[one.Link.Index] = one.Routes is null ? _filtered.GetValueOrDefault(one.Link.Index, one) : one;
        }

        IEnumerable<int> kept = Running.Select(one => one.ProcessId).Except(plan.Open.Select(link => link.Index));
        Array.ForEach([.. _filtered.Keys.Except(kept)], link => _filtered.Remove(link));
        HoldsNewLinks = plan.HoldsNewLinks;
        Served = plan.Settings.ExitFor;
        return new();
    }

    public KernelResult Remove()
    {
        _filtered.Clear();
        HoldsNewLinks = false;
        Served = EgressList.None;
        return new();
    }
}
