using MeshNet.Actors.Docker.Local;
using MeshNet.Actors.Egress;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;

namespace MeshNet.Actors.Tests.Containers;

/// <summary>A host's namespaces, links and egress rules, which outlast a daemon.</summary>
internal sealed class ModelKernel : ISandboxReader, IEgressKernel
{
    private readonly SortedSet<int> _filtered = [];

    /// <summary>The gateway links that are not held; null while none is.</summary>
    private SortedSet<int>? _released;
    private Action _changed = () => { };
    private int _links;

    public List<ModelSandbox> Sandboxes { get; } = [];

    /// <summary>The paths of the gates that the running daemon knows.</summary>
    public List<string> Gates { get; set; } = [];

    public bool HoldsNewLinks => _released is not null;

    /// <summary>How many of the next readings of a namespace fail.</summary>
    public int FailingReadings { get; set; }

    /// <summary>Called after every change of the rules.</summary>
    public Action Reconciled { get; set; } = () => { };

    public void AddLink(ModelSandbox sandbox, bool isOnBridge)
    {
        _links++;
        sandbox.Links.Add(new(_links, $"veth{_links}", IsIngress: false) { HasNeighbours = isOnBridge });
        _changed();
    }

    public void Delete(ModelSandbox sandbox)
    {
        Sandboxes.Remove(sandbox);
        _filtered.ExceptWith(sandbox.Links.Select(link => link.Index));
        _changed();
    }

    public void Boot()
    {
        Sandboxes.Clear();
        Remove();
    }

    /// <summary>Whether anything may leave by a link.</summary>
    public bool IsOpen(ModelSandbox sandbox, ContainerLink link) => !_filtered.Contains(link.Index)
        && (link.HasNeighbours || _released?.Contains(link.Index) != false)
        && sandbox.Passable?.Contains(link.Index) != false;

    public SandboxLinks? FindLinks(string sandboxPath, ImmutableArray<EndpointId> endpoints)
    {
        if (FailingReadings > 0)
        {
            FailingReadings--;
            throw new IOException("the link has just been moved");
        }

        return Find(sandboxPath) is { } sandbox
            ? new([.. sandbox.Links], [], HasForeignGateway: sandbox.Links.Any(link => link.HasNeighbours))
            {
                Path = sandboxPath,
                GatewayAddresses = [.. sandbox.Links.Where(link => !link.HasNeighbours).Select(AddressOf)],
            }
            : null;
    }

    public IEnumerable<int> ListLinks() => Sandboxes.SelectMany(one => one.Links).Select(link => link.Index);

    public string? FindContainerId(string sandboxPath) => Find(sandboxPath)?.ContainerId;

    public string FindEngineRoot() => "/var/lib/docker";

    public IDisposable? WatchLinks(Action changed)
    {
        _changed = changed;
        return null;
    }

    public (ImmutableArray<int> Filtered, bool HoldsNewLinks) ReadState() => ([.. _filtered], HoldsNewLinks);

    public KernelResult Reconcile(EgressPlan plan, bool comparesAll)
    {
        int[] filtered = [.. plan.Filtered.Select(one => one.Link.Index).Intersect(ListLinks())];
        int[] open = [.. plan.Open.Select(link => link.Index)];
        _filtered.UnionWith(filtered);
        _filtered.ExceptWith(open);
        _released = plan.HoldsNewLinks ? [.. _released ?? ListLinks(), .. filtered, .. open] : null;
        Gates = [.. plan.Gated.Select(one => one.Path)];
        foreach (SandboxLinks gated in plan.Gated)
        {
            Find(gated.Path)?.Passable = [.. gated.Links.Select(link => link.Index)];
        }

        foreach (string path in plan.Ungated)
        {
            Find(path)?.Passable = null;
        }

        Reconciled();
        return new();
    }

    public KernelResult Remove()
    {
        _filtered.Clear();
        _released = null;
        Gates.ForEach(path => Find(path)?.Passable = null);
        Gates = [];
        Reconciled();
        return new();
    }

    public EgressSite ReadSite() => EgressSite.Empty;

    public ImmutableArray<string> FindSavedRulesets() => [];

    public ImmutableArray<EgressCount> TakeCounts(ImmutableArray<int> links, ImmutableArray<IPAddress> watched) => [];

    public void Learn(int link, DnsLookup lookup) => throw new NotSupportedException("no container resolves a name");

    public bool IsAlias(int link, string name) => false;

    public IReadOnlyCollection<LearnedAddress> LearnedBy(int link) => [];

    private static IPAddress AddressOf(ContainerLink link) => new([172, 18, 0, (byte)link.Index]);

    private ModelSandbox? Find(string path) =>
        Sandboxes.Find(one => (one.IsMounted && one.Path == path) || $"/proc/{one.ProcessId}/ns/net" == path);
}

/// <summary>The network namespace of one run of a container.</summary>
internal sealed class ModelSandbox(string containerId, int processId)
{
    public string ContainerId => containerId;

    public int ProcessId => processId;

    public string Path => $"/var/run/docker/netns/{processId}";

    /// <summary>Docker has made it appear at <see cref="Path"/>.</summary>
    public bool IsMounted { get; set; }

    public List<ContainerLink> Links { get; } = [];

    /// <summary>The links that its gate lets pass; null without a gate.</summary>
    public int[]? Passable { get; set; }
}
