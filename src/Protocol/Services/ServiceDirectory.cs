namespace MeshNet.Protocol.Services;

/// <summary>
/// Applies <see cref="ServiceRule"/> to the names of one network. Immutable and thread-safe. Its indexes are built at
/// the first question, since most views are replaced before any, and a repeated question allocates nothing.
/// </summary>
public sealed class ServiceDirectory
{
    private readonly Indexes _former;
    private readonly Lazy<Indexes> _indexes;

    private ServiceDirectory(NetworkView network, Indexes former)
    {
        Network = network;
        _former = former;
        _indexes = new(() => new(former.Running.Next(network.Endpoints), former.Listed.Next(network.Uses)));
    }

    public NetworkView Network { get; }

    public NameIndex Running => _indexes.Value.Running;

    /// <summary>The names by which containers are reached.</summary>
    public static ServiceDirectory Of(NetworkView network) => new(network, new(NameIndex.Empty, ListedNames.Empty));

    /// <summary>The names by which allow rules know containers, which includes a service's jobs.</summary>
    public static ServiceDirectory OfSenders(NetworkView network) =>
        new(network, new(NameIndex.ForPolicy, ListedNames.Empty));

    /// <summary>The directory of a later state of the network, which reuses what has not changed.</summary>
    public ServiceDirectory Next(NetworkView network) =>
        new(network, _indexes.IsValueCreated ? _indexes.Value : _former);

    /// <summary>Who answers a client that asks for a name, or for <c>NAME.PROJECT</c>, and why.</summary>
    /// <param name="name">In lower case.</param>
    /// <param name="onHost">Only this host's containers count, whichever copy of the data the client has.</param>
    public ServiceAnswer Resolve(
        ServiceClient client, NameText name, NameScope scope = NameScope.Requests, NodeId? onHost = null)
    {
        ServiceQuestion question = new(client.Host, client.Project, IsOnBridge: false, scope, onHost, InProject: null);
        if (Find(name) is { } holders)
        {
            bool isOnBridge = onHost is null && holders.IsOnBridgeOf(client);
            return holders.Answer(Network, question with { IsOnBridge = isOnBridge });
        }

        int dot = name.Span.LastIndexOf('.');
        return dot > 0 && Find(name[..dot]) is { } shared && shared.FindProject(name[(dot + 1)..]) is { } project
            ? shared.Answer(Network, question with { InProject = project })
            : ServiceAnswer.None;
    }

    /// <summary>Whether a container has exactly this name, running or not.</summary>
    public bool Has(NameText name) => !Running[name].Endpoints.IsEmpty || !_indexes.Value.Listed[name].IsEmpty;

    /// <summary>The projects that have the name; an empty one stands for the containers without.</summary>
    public ImmutableArray<string> ProjectsWith(NameText name) => Find(name)?.Projects ?? [];

    /// <summary>A host's networks outside the mesh on which a project has the name.</summary>
    public IEnumerable<(string Project, string Bridge)> BridgesWith(NameText name, NodeId host) =>
        from one in Find(name)?.OnBridges ?? []
        where one.Host == host
        select (one.Project, one.Bridge);

    private NameHolders? Find(NameText name)
    {
        NamedEndpoints running = Running[name];
        if (running.Holders is { } known && known.IsCurrent(Network))
        {
            return known;
        }

        ImmutableArray<(NodeId, ListedService)> listed = _indexes.Value.Listed[name];
        if (running.Endpoints.IsEmpty)
        {
            return listed.IsEmpty ? null : new(Network, $"{name}", [], listed);
        }

        NameHolders holders = new(Network, $"{name}", running.Endpoints, listed);
        running.Holders = holders;
        return holders;
    }

    private sealed record Indexes(NameIndex Running, ListedNames Listed);
}
