using System.CommandLine;
using System.Numerics;
using MeshNet.Daemon.Api;
using MeshNet.Diagnostics.Probes;
using MeshNet.Node;
using MeshNet.Node.Tests.Api;
using MeshNet.Node.Tests.Storage;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Page.Tests;

/// <summary>A mesh of any size, and the management server of its first host with the default settings: read-only, and without a token.</summary>
internal sealed class MadeUpMesh : IAsyncDisposable
{
    /// <summary>Whoever takes it for markup runs its code.</summary>
    public const string HostileName = "<img src=x onerror=\"document.title='taken over'\">";

    /// <summary>Networks that are there however few hosts there are.</summary>
    private const int NetworksMin = 3;

    private static readonly string[] s_networks = ["demo", "backend", "monitoring"];
    private static readonly string[] s_services = ["shop", "search", "metrics"];
    private static readonly string[] s_containers = ["web", "api", "redis", "worker", "proxy", "mail", "cron", "db"];

    private readonly TemporaryDirectory _directory = new();
    private readonly FakeControl _control;
    private readonly MadeUpHosts _hosts;
    private ManagementServer? _server;

    private MadeUpMesh(int hosts, int containers, bool isHealthy)
    {
        IsHealthy = isHealthy;
        Members = [.. Enumerable.Range(0, hosts).Select(MemberOf)];
        View = ViewOf(containers);
        _hosts = new(this, _directory.Path);
        _control = new()
        {
            Journal = _hosts.JournalOf(Members[0]),
            Hosts = _hosts,
            Ingress = _hosts.IngressOf(Members[0]),
            Mesh = View,
            AddressSpace = SpaceOf,
            KnownPaths = KnownPaths(PathTo),
        };
        _control.Members.AddRange(Members);
        _control.Status = _hosts.StatusOf(Members[0]);
    }

    /// <summary>Nothing is wrong, not even with <see cref="Dead"/> and <see cref="Deaf"/>.</summary>
    public bool IsHealthy { get; }

    /// <summary>The second host's packets do not arrive at <see cref="Deaf"/>, which reports that.</summary>
    public bool IsFarPathCut { get; set; }

    /// <summary>WireGuard's port is blocked at <see cref="Deaf"/>, and the network "demo" is encrypted.</summary>
    public bool IsWireGuardBlocked { get; set; }

    /// <summary>The last host has <c>admin.enabled = off</c>.</summary>
    public bool IsLastUnaskable { get; set; }

    /// <summary>With all changes since the start.</summary>
    public MeshView Current => _control.Mesh ?? View;

    public ImmutableArray<Member> Members { get; }

    public MeshView View { get; }

    /// <summary>Does not answer.</summary>
    public Member Dead => Members[1];

    /// <summary>Does not get the packets that containers of the first host send to its own.</summary>
    public Member Deaf => Members[2];

    private string Socket => Path.Combine(_directory.Path, "cli.sock");

    /// <param name="listen">The setting <c>management.host</c>.</param>
    public static async Task<MadeUpMesh> StartAsync(
        int hosts, int containers, bool isHealthy = false, string listen = "127.0.0.1")
    {
        MadeUpMesh mesh = new(hosts, containers, isHealthy);
        (EventKind kind, string what) = isHealthy
            ? (EventKind.MemberJoined, "joined the mesh")
            : (EventKind.MemberLost, "is unreachable; if only its daemon is down, its containers still work");
        mesh.Happens(mesh.Members[0], kind, $"{mesh.Dead.Name} {what}");
        mesh.Happens(mesh.Deaf, kind, $"{mesh.Dead.Name} {what}");
        mesh._server = await ManagementServer.StartAsync(
            mesh.Socket, new(IPEndPoint.Parse(listen), IsReadOnly: true, Token: null), mesh._control, (_, _, _) => { });
        return mesh;
    }

    /// <summary>What <c>meshnet page</c> prints.</summary>
    public async Task<string> LinkAsync(params string[] options)
    {
        using StringWriter output = new();
        ParseResult command = CommandTree.Create().Parse(["page", .. options, "--socket", Socket]);
        Assert.Equal(0, await command.InvokeAsync(new() { Output = output }));
        return output.ToString().Trim();
    }

    /// <summary>Changes a container's record, or stops the container if the change gives null.</summary>
    public void Change(string container, Func<EndpointRecord, EndpointRecord?> change) => ChangeNetworks(network =>
    {
        IEnumerable<EndpointView> endpoints =
            from one in network.Endpoints.Values
            let record = one.Name == container ? change(one.Record) : one.Record
            where record is not null
            select one with { Record = record };
        return network with { Endpoints = EndpointTable.Evaluate(endpoints) };
    });

    /// <param name="change">Null removes a network.</param>
    public void ChangeNetworks(Func<NetworkView, NetworkView?> change) => _control.Mesh = View with
    {
        Networks = _control.Mesh!.Networks.Values.Select(change).OfType<NetworkView>()
            .ToImmutableSortedDictionary(network => network.Id, network => network),
    };

    /// <summary>Changes only what the first host's own prober knows of its path to <see cref="Deaf"/>.</summary>
    public void SetPath(bool isCut) =>
        _control.KnownPaths = KnownPaths(peer => isCut && peer == Deaf ? new(PathKind.None, true) : PathTo(peer));

    public void Happens(Member host, EventKind kind, string text) => _hosts.Publish(host, new(kind, "", text));

    /// <summary>As with <c>admin.enabled = off</c>.</summary>
    public void Drain(Member host, HostDrain drain)
    {
        MeshView view = _control.Mesh ?? View;
        AttributesRecord attributes = AttributesRecord.None.With(HostDrain.Attribute, $"{drain}");
        _control.Mesh = view with { Attributes = view.Attributes.SetItem(host.Id, attributes) };
    }

    public void StopAsking() => _control.Status = _control.Status! with { Admin = null };

    /// <summary>The first host suspects another, which no host reports as a problem yet.</summary>
    public void Suspect(int index)
    {
        _control.Members[index] = Members[index] with { Status = MemberStatus.Suspect };
        _control.Status = _control.Status! with { NodesAlive = Members.Length - 1 };
    }

    public void AddEdge(Contracts.EdgeRow edge) => _control.Status = _control.Status! with { Edges = [edge] };

    public void AddClient()
    {
        NetworkView network = View.Networks.Values.First();
        EndpointRecord record = new("laptop", 1, network.Record.Subnet.Last - 1, MacAddress.Zero, 1, 1, "", [], EndpointHealth.None) { Kind = EndpointKind.Client };
        EndpointView client = new(new EndpointId(UInt128.MaxValue), Members[0].Id, record);
        _control.Mesh = View with { Networks = View.Networks.SetItem(network.Id, network with { Endpoints = network.Endpoints.Put(client) }) };
    }

    public string AddVirtualIp(string service)
    {
        NetworkView network = View.Networks.Values.First();
        uint address = network.Record.Subnet.Last - 1;
        network = network with { VirtualIps = [new(service, address, 1, 1, IsRetired: false)] };
        _control.Mesh = View with { Networks = View.Networks.SetItem(network.Id, network) };
        return Ipv4.ToText(address);
    }

    /// <summary>Attaches containers of "demo" to "backend" too.</summary>
    public void AttachTwice(params string[] containers)
    {
        NetworkView[] networks = [.. View.Networks.Values];
        NetworkView backend = networks[1];
        foreach ((int index, string name) in containers.Index())
        {
            EndpointView first = networks[0].Endpoints.Values.Single(one => one.Name == name);
            EndpointRecord record = first.Record with { Address = backend.Record.Subnet.Last - 1 - (uint)index };
            EndpointView second = new(new EndpointId(UInt128.MaxValue - (uint)index), first.Owner, record);
            backend = backend with { Endpoints = backend.Endpoints.Put(second) };
        }

        _control.Mesh = View with { Networks = View.Networks.SetItem(backend.Id, backend) };
    }

    public async ValueTask DisposeAsync()
    {
        await _server!.DisposeAsync();
        _directory.Dispose();
    }

    /// <summary>So many address bits tell the hosts' blocks of a subnet apart.</summary>
    private int OwnerBits => BitOperations.Log2(BitOperations.RoundUpToPowerOf2((uint)Members.Length));

    private Member MemberOf(int index) => new(
        new NodeId((UInt128)(index + 100)),
        $"docker-node{index + 1}",
        new IPEndPoint(new IPAddress([192, 168, (byte)(205 + (index / 200)), (byte)(10 + (index % 200))]), 7947),
        new Incarnation(1, 0),
        7,
        index == 1 && !IsHealthy ? MemberStatus.Dead : MemberStatus.Alive);

    private static NodeRecord RecordOf(Member host) =>
        new(host.Name, host.Address.Address, 1500, "0.1.0") { JoinedOver = [IPNetwork.Parse("192.168.0.0/16")] };

    private PathAnswers KnownPaths(Func<Member, PeerStatus> pathTo) => new(
        new(Inbound.Open, NatKind.None, null, Members.Skip(1).ToImmutableSortedDictionary(member => member.Id, pathTo)),
        new(Members.ToImmutableSortedDictionary(member => member.Id, _ => TimeSpan.FromMilliseconds(0.3))));

    private PeerStatus PathTo(Member peer) => peer.Status == MemberStatus.Dead ? new(PathKind.None, IsTunnelled: true)
        : peer == Deaf ? new(PathKind.Relayed, IsTunnelled: true) { Relay = Members[1].Id, RoundTrip = TimeSpan.FromMilliseconds(24.3) }
        : new(PathKind.Lan, IsTunnelled: false);

    private MeshView ViewOf(int containers)
    {
        int networks = Math.Max(NetworksMin, Members.Length / 8);
        ILookup<int, EndpointView> endpoints = Enumerable.Range(0, containers).ToLookup(index => index % networks, index => EndpointOf(index, networks));
        return new(
            1,
            Members[0].Id,
            Members.ToImmutableSortedDictionary(member => member.Id, RecordOf),
            Enumerable.Range(0, networks).ToImmutableSortedDictionary(index => new NetworkId((UInt128)(index + 1)), index => NetworkOf(index, endpoints[index])),
            ImmutableSortedDictionary<string, NetworkId>.Empty,
            []);
    }

    private NetworkView NetworkOf(int index, IEnumerable<EndpointView> endpoints)
    {
        ImmutableSortedDictionary<string, string> none = ImmutableSortedDictionary<string, string>.Empty;
        Block subnet = SubnetOf(index);
        string name = index < s_networks.Length ? s_networks[index] : $"team-{index}";
        return new(
            new NetworkId((UInt128)(index + 1)),
            new(name, 1, subnet, subnet.Start + 1, (uint)(4096 + index), 0, Internal: false, FromPool: true, none, none),
            Members[0].Id,
            Closing: false,
            NameLoses: false,
            EndpointTable.Evaluate(endpoints));
    }

    private Block SubnetOf(int network) => new(0x0A000000 + ((uint)network << 16), (byte)(Members.Length > 100 ? 16 : 24));

    /// <summary>Each network has its containers on all hosts in turn, each with an address of its host's block.</summary>
    private EndpointView EndpointOf(int index, int networks)
    {
        int owner = index / networks % Members.Length;
        Block subnet = SubnetOf(index % networks);
        uint address = subnet.Start + ((uint)owner * (uint)(subnet.Size >> OwnerBits)) + 2 + (uint)(index / networks / Members.Length);
        string name = index == 1 ? HostileName : $"{s_containers[index % s_containers.Length]}-{index + 1}";
        EndpointHealth health = index % 97 == 4 && !IsHealthy ? EndpointHealth.Unhealthy : index % 2 == 0 ? EndpointHealth.Healthy : EndpointHealth.None;
        MacAddress mac = new([2, 0x42, .. BitConverter.GetBytes(IPAddress.HostToNetworkOrder((int)address))]);
        // As Compose gives them. The first nine containers of a small mesh are three services with a replica on each host.
        ImmutableArray<string> aliases = index is < 9 or > 100 ? [name, s_services[index % s_services.Length]] : [name];
        EndpointRecord record = new(name, 1, address, mac, 1, 1, $"{index + 1:x64}", aliases, health) { Allow = index is 0 or 3 ? [] : null };
        if (aliases is [_, var service])
        {
            record = record with { Labels = record.Labels.With(ContainerLabels.Joins, service) };
        }

        return new(new EndpointId((UInt128)(index + 1)), Members[owner].Id, record)
        {
            IsOnDeadHost = Members[owner].Status == MemberStatus.Dead,
        };
    }

    private AddressSpaceReport SpaceOf(string network)
    {
        NetworkView? asked = View.Networks.Values.FirstOrDefault(known => known.Record.Name == network);
        Block root = asked?.Record.Subnet ?? new(0x0A000000, 8);
        uint[] used = asked is null ? [.. View.Networks.Values.Select(known => known.Record.Subnet.Start)] : [.. asked.Endpoints.Values.Select(endpoint => endpoint.Record.Address)];
        return new(network, root, [.. Enumerable.Range(0, 1 << OwnerBits).Select(index => OwnedOf(root, index, used))]);
    }

    private OwnedBlock OwnedOf(Block root, int index, uint[] used)
    {
        Block block = new(root.Start + ((uint)index * (uint)(root.Size >> OwnerBits)), (byte)(root.PrefixLength + OwnerBits));
        Member owner = Members[index % Members.Length];
        ulong recentlyReleased = index == 0 ? 1UL : 0;
        return new(block, owner.Id, owner.Name, 1, (ulong)used.Count(block.Contains) + recentlyReleased, recentlyReleased);
    }
}
