using MeshNet.Protocol.Bootstrap;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Simulation.Adapters;
using MeshNet.Simulation.Sabotages;
using MeshNet.Simulation.Scenarios;
using static MeshNet.Simulation.Cluster.Placement;

namespace MeshNet.Simulation.Coincidences;

/// <summary>The mesh of one coincidence, and what operators do to it. Each host serves one ingress port.</summary>
internal sealed class OperatedMesh
{
    public const string Network = "demo";

    /// <summary>Longer than the detection of a failure, and than a lock-out may take.</summary>
    public const int StepMilliseconds = 15_000;

    private readonly Coincidence _case;
    private readonly List<Host> _lost = [];
    private readonly List<Host> _cutOff = [];
    private int _waitingJoiners;

    public OperatedMesh(Coincidence coincidence, Action<string>? trace)
    {
        _case = coincidence;
        WorldOptions options = new() { Places = Layout(coincidence) };
        options = options with { Mesh = options.Mesh with { FoundsWithLockout = !Procedure.IsLegacyMesh } };
        ulong seed = new SplitMix64(0).Child(coincidence.ToString()).NextUInt64();
        Stage = new(new World(seed, coincidence.Hosts, Broken.None, options, trace));
        World.Hosts.ForEach(host => host.HasAdmin = false);
        Server = World.Hosts[0];
        Stage.Gather();
        if (!Procedure.IsLegacyMesh)
        {
            TargetToken = AdmissionToken.Find(Stage.Ask<JoinSecret>(Target, new GetOwnToken()).Secret)!.Id;
        }

        Stage.CreateNetwork(Server, Network, "10.77.0.0/24");
        World.Hosts.ForEach(host => Serve(host, PortOf(host)));
        Stage.Pass(3000);
        TargetKey = Target.Network.Tunnel.Key;
        TargetContainer = Serving(Target, PortOf(Target))!.Endpoint;
    }

    public Stage Stage { get; }

    public World World => Stage.World;

    public Procedure Procedure => _case.Procedure;

    public Host Author => World.Hosts[_case.Author];

    public Host Target => World.Hosts[_case.Target];

    public Host Bystander => World.Hosts[_case.Bystander];

    /// <summary>The open host that stays. New hosts join through it, and lost hosts are removed on it.</summary>
    public Host Server { get; private set; }

    public string TargetToken { get; } = "";

    public WireGuardKey? TargetKey { get; }

    public EndpointId TargetContainer { get; }

    public IssuedInvitation? Invitation { get; set; }

    /// <summary>The host that has joined with an ended token. Nothing is promised to it.</summary>
    public Host? Intruder { get; set; }

    /// <summary>The hosts for which the invariants must hold.</summary>
    public Host[] Honest =>
    [
        .. World.Members.Where(host => !host.IsLeaving && host != Intruder)
            .Except(Procedure.EndsTarget ? [Target] : []),
    ];

    public static int PortOf(Host host) => 8000 + host.Index;

    public static Container? Serving(Host host, int port) =>
        host.Engine.Containers.Values.FirstOrDefault(one => one.IsRunning && one.Name == $"web{port}");

    public static IEnumerable<(NetworkId, EndpointId)> ClientsSeenBy(Host host, NodeId? owner = null) =>
        from network in Stage.View(host).Networks.Values
        from endpoint in network.Endpoints.Values
        where endpoint.IsClient && (owner is null || endpoint.Owner == owner)
        select (network.Id, endpoint.Id);

    /// <returns>The key that the host gives to a joiner; null while it admits nobody.</returns>
    public static JoinSecret? JoinKeyOf(Host host) =>
        host.Ask<object>(host.Parts!.Mesh, GetJoinSecret.Instance) as JoinSecret;

    /// <summary>Wraps a command that cannot be refused.</summary>
    public static Func<OperatedMesh, bool> Always(Action<OperatedMesh> run) => mesh =>
    {
        run(mesh);
        return true;
    };

    public static void Restart(Host host)
    {
        host.Crash();
        Start(host);
    }

    /// <returns>False if the author refuses the request.</returns>
    public bool Order(IMeshRequest request) => Accepts(Author, request);

    public bool IsConnected(Host host) => host.Engine.IsUp && !_cutOff.Contains(host);

    public void Serve(Host host, int port)
    {
        Dictionary<string, string> labels = new() { [EngineNames.IngressLabel] = $"{port}:80" };
        Stage.Await(host.Engine.RunAsync($"web{port}", Network, address: null, restartsAlways: true, labels));
    }

    public void Reload(Host host, Action<HostNetwork> edit)
    {
        edit(host.Network);
        host.TellAddress();
        Stage.Pass(100);
    }

    public void CutOff(Host host)
    {
        _cutOff.Add(host);
        Stage.Part([host]);
    }

    /// <summary>First ends what <c>meshnet leave</c> would be refused for.</summary>
    public void Leave(Host host)
    {
        Accepts(host, new UnexposeNetwork(Network));
        Accepts(host, new RevokeClients([.. ClientsSeenBy(host, host.Id)]));
        Stage.Workload.Leave(host);
    }

    public void Lose(Host host)
    {
        host.Die();
        _lost.Add(host);
        Stage.Pass(StepMilliseconds);
    }

    /// <summary>A removal that is refused, or cannot be asked for now, is repeated when all hosts are back.</summary>
    public void Remove(params IReadOnlyList<Host> hosts)
    {
        if (hosts.Count > 0 && Server.IsUp)
        {
            Accepts(Server, new RemoveNodes([.. hosts.Select(host => $"{host.Id}")], AssertOff: true));
        }
    }

    public void RemoveLost() => Remove([.. _lost.Except(Procedure.EndsTarget ? [Target] : [])]);

    /// <summary>A host that cannot join now does so when all hosts are back.</summary>
    /// <param name="waitsForAll">A simulated host joins with the mesh's key, so no other may have a newer one.</param>
    public void AddHost(bool waitsForAll)
    {
        if (Server.IsUp && IsConnected(Server) && !(waitsForAll && _cutOff.Count > 0))
        {
            NewHost(Server).Start();
            _cutOff.ForEach(host => Stage.Part([host]));
        }
        else
        {
            _waitingJoiners++;
        }
    }

    /// <summary>A new host in the contact's site, and on its side of every cut, joins with its key.</summary>
    public Host Admit(Host contact, NoteAdmission credential)
    {
        Host joiner = NewHost(contact, World.Options.Places.ElementAtOrDefault(contact.Index));
        _cutOff.ForEach(host => Stage.Part(host == contact ? [host, joiner] : [host]));
        joiner.Start();
        Stage.Pass(1000);
        Stage.Until(
            TimeSpan.FromSeconds(30),
            () => joiner.HasEntered ? null : $"{joiner.Name} has not joined",
            stepMilliseconds: 1000);
        Stage.Ask<Acknowledged>(joiner, credential);
        return joiner;
    }

    /// <summary>Follows docs/operations/replace-a-server.md, which needs the author on the internet.</summary>
    public void AddServer()
    {
        _cutOff.Remove(Author);
        Server = NewHost(Author);
        World.Underlay.HealCuts();
        _cutOff.ForEach(host => Stage.Part([host]));
        Server.Start();
        LostServer.Call(Stage, [Author], Server);
        StepFailure? join = Stage.Await(Server.Joining!);
        Stage.Require(join is null, "R26", $"the new server does not join: {join}");
        Stage.Require(!Stage.Members(Server).Members[Server.Id].IsOutboundOnly, "R26", "the new server is not open");
        CallServer();
    }

    public void BringAllBack()
    {
        _cutOff.Clear();
        World.Underlay.HealCuts();
        Array.ForEach([.. World.Members], Start);
        if (Procedure.LosesServer)
        {
            CallServer();
        }
    }

    public void AddWaitingHosts()
    {
        for (; _waitingJoiners > 0; _waitingJoiners--)
        {
            NewHost(Server).Start();
        }
    }

    private bool Accepts(Host host, IMeshRequest request) => request is RemoveNodes removal
        ? Stage.Await(host.Remove(removal)) is null
        : host.Ask<object>(host.Parts!.Mesh, request) is not Refused;

    private static void Start(Host host)
    {
        host.Start();
        if (!host.Engine.IsUp)
        {
            host.Engine.Start();
        }
    }

    /// <summary>Without NAT the hosts share a private LAN.</summary>
    private static ImmutableArray<Placement> Layout(Coincidence coincidence) => coincidence switch
    {
        { Procedure.LosesServer: true } => [Open, Cone(1), Symmetric(2), Cone(1), Cone(3)],
        { HasNat: true } => [Open, Cone(1), Symmetric(2), Open, Cone(3)],
        _ => [],
    };

    private void CallServer() =>
        LostServer.Call(Stage, [.. World.Members.Where(host => host.IsUp && host != Server)], Server);

    private Host NewHost(Host contact, Placement? place = null)
    {
        int index = World.Hosts.Count;
        place ??= World.Options.Places.FirstOrDefault();
        Host host = new(World, index, World.Random.Child($"new {index}"), place)
        {
            JoinsThrough = contact,
            HasAdmin = false,
        };
        World.Hosts.Add(host);
        return host;
    }
}
