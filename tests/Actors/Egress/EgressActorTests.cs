using System.Text;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Egress;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Tests.Docker;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Tests.Egress;

public sealed class EgressActorTests : EngineTestKit
{
    private static readonly NetworkId s_demo = Mesh.Net(7);
    private static readonly EndpointId s_endpoint = new(9);

    private readonly FakeKernel _kernel = new();
    private readonly FakeSandboxes _host = new();

    [Theory]
    [InlineData('a', true)]
    [InlineData('b', false)]
    public void After_a_boot_a_link_is_closed_until_its_container_is_known_to_have_no_list(char id, bool staysClosed)
    {
        StoreList(Mesh.EngineId('a'));
        IActorRef containers = StartDaemon(containerId: "");
        Do(() => containers.Tell(FakeSandboxes.Joining(View, new(s_endpoint, s_demo, "/netns/1", true)), TestActor));
        Assert.Single(_kernel.Filtered);

        _host.ContainerId = Mesh.EngineId(id);
        Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(staysClosed, _kernel.Filtered.Count > 0);
    }

    [Theory]
    [InlineData('a', true)]
    [InlineData('b', false)]
    public void While_Docker_is_too_busy_to_tell_new_labels_its_files_keep_a_container_closed(char id, bool isClosed)
    {
        Engine.Configs[Mesh.EngineId('a')] = new("a", true, "", []) { HasEgressLabel = true, HasAllowLabel = true };
        Engine.Configs[Mesh.EngineId('b')] = new("b", true, "", []);
        IActorRef containers = StartDaemon(containerId: "");
        Do(() => containers.Tell(FakeSandboxes.Joining(View, new(s_endpoint, s_demo, "/netns/1", true)), TestActor));
        Assert.Single(_kernel.Filtered);
        Assert.Equal(0, Assert.Single(Questions<RestrictEndpoint>()).Allow?.Length);

        _host.ContainerId = Mesh.EngineId(id);
        Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(isClosed, _kernel.Filtered.Count > 0);
        Assert.Equal(isClosed, Questions<RestrictEndpoint>().Last().Allow is not null);
    }

    [Fact]
    public void A_joining_container_is_closed_if_Dockers_directory_is_not_found()
    {
        Engine.HasConfigDirectory = false;
        IActorRef containers = StartDaemon(containerId: "");

        Do(() => containers.Tell(FakeSandboxes.Joining(View, new(s_endpoint, s_demo, "/netns/1", true)), TestActor));
        Advance(TimeSpan.FromMinutes(1));

        Assert.Single(_kernel.Filtered);
        Assert.Equal(0, Assert.Single(Questions<RestrictEndpoint>()).Allow?.Length);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_container_without_a_file_is_closed_until_Docker_lists_it_or_does_not(bool isListed)
    {
        string id = Mesh.EngineId('a');
        Engine.Processes[id] = 41;
        IActorRef containers = StartDaemon(containerId: null);

        Do(() => containers.Tell(new RuntimeStarting(id, [containers])));
        Advance(TimeSpan.FromMinutes(1));
        Assert.Single(_kernel.Filtered);

        Do(() => containers.Tell(ContainerTable.Empty.Listed(isListed ? [Mesh.Container('a', "web")] : [], default)));
        Do(() => containers.Tell(InspectedContainers.None with { IsComplete = true }));
        Advance(TimeSpan.FromSeconds(10));
        Assert.Empty(_kernel.Filtered);
    }

    [Fact]
    public void A_previous_daemons_rules_stay_while_the_labels_are_unknown()
    {
        _kernel.Filtered.Add(FakeSandboxes.Link.Index);
        Engine.Processes[Mesh.EngineId('b')] = 41;

        StartDaemon(Mesh.EngineId('b'));
        Advance(TimeSpan.FromSeconds(10));

        Assert.Single(_kernel.Filtered);
    }

    [Fact]
    public void An_idle_container_is_read_every_25_seconds_and_a_new_link_is_filtered_at_once()
    {
        StoreList(Mesh.EngineId('a'));
        Engine.Processes[Mesh.EngineId('a')] = 41;
        _host.Links = _host.Links with { GatewayAddresses = [IPAddress.Parse("172.18.0.2")] };
        IActorRef containers = StartDaemon(Mesh.EngineId('a'));
        Advance(TimeSpan.FromSeconds(26));
        int readings = _host.Readings;
        int comparisons = _kernel.Comparisons;

        Advance(TimeSpan.FromSeconds(75));
        Assert.Equal(3, _host.Readings - readings);
        Assert.Equal(3, _kernel.Comparisons - comparisons);

        _host.Links = _host.Links with { Links = [new(8, "veth8", IsIngress: false)] };
        Do(() => containers.Tell(new KernelChanged()));
        Advance(TimeSpan.FromSeconds(1));
        Assert.Contains(8, _kernel.Filtered);
    }

    [Fact]
    public void Another_containers_start_leaves_a_container_the_same_object_and_a_repeated_record_is_not_published()
    {
        Engine.Processes[Mesh.EngineId('a')] = 41;
        Engine.Processes[Mesh.EngineId('b')] = 42;
        IActorRef containers = StartDaemon(Mesh.EngineId('a'));
        Advance(TimeSpan.FromSeconds(10));
        Sys.EventStream.Subscribe(TestActor, typeof(LocalContainers));
        Do(() => containers.Tell(new LocalContainersWanted()));
        LocalContainers before = ExpectMsg<LocalContainers>();

        Follow(View.WithEndpoint(s_demo, s_endpoint, Mesh.EngineId('a'), "web"));
        Follow(View.WithEndpoint(s_demo, new(10), Mesh.EngineId('b'), "db"));

        Assert.Equal("db", Assert.Single(ExpectMsg<LocalContainers>().ChangedSince(before)).Name);

        void Follow(MeshView view)
        {
            View = view with { Revision = View.Revision + 1 };
            Do(() => containers.Tell(View));
        }
    }

    /// <summary>A name does not open the host's address, so a suggestion with that name would not work.</summary>
    [Theory]
    [InlineData("203.0.113.1", "")]
    [InlineData("203.0.113.2", "shop.example")]
    public void A_connection_to_the_hosts_own_address_is_recorded_without_its_name(string address, string name)
    {
        IPAddress to = IPAddress.Parse(address);
        LocalContainer web = new("c", "web", [], []) { Labels = new(null, true, ""), Links = _host.FindLinks("", []) };
        EgressRecorder recorder = new(_kernel, Sys.Scheduler);
        recorder.Follow(new([web]));
        recorder.Note(web, new("shop.example", [to]));
        _kernel.Counts = [new(ConnectionOutcome.Allowed, to, "tcp/80", 1, default) { LinkIndex = 7 }];

        EgressSite site = EgressSite.Empty.WithAdvertised(IPAddress.Parse("203.0.113.1"));
        ConnectionRecord record = Assert.Single(recorder.Take(View, site));

        Assert.Equal(("web", name), (record.Owner.Name, string.Concat(record.Names)));
    }

    private void StoreList(string id)
    {
        WireWriter labels = new();
        labels.Map(Mesh.Labels((EgressList.Label, "none")));
        _host.Store.Commit([new(Buckets.BootLabels, Encoding.UTF8.GetBytes(id), labels.ToArray())]);
    }

    /// <param name="containerId">That of the host's one endpoint; null for no endpoint.</param>
    private IActorRef StartDaemon(string? containerId)
    {
        View = Mesh.Empty.With(Mesh.Network(s_demo, "demo"));
        View = containerId is null ? View : View.WithEndpoint(s_demo, s_endpoint, containerId, "web");
        MeshNodeParts parts = new(Actors.Mesh, ActorRefs.Nobody, ActorRefs.Nobody, RepairCounters.Of(Sys));
        IActorRef containers = Sys.ActorOf(_host.Publisher(Engine, Actors.Mesh));
        Sys.ActorOf(PropsFactory.Create(() => new EgressActor(_kernel, new(EgressList.None, IsDryRun: false), parts)));
        RunUntilIdle();
        return containers;
    }

    private sealed class FakeKernel : IEgressKernel
    {
        public HashSet<int> Filtered { get; } = [];

        public int Comparisons { get; private set; }

        public ImmutableArray<EgressCount> Counts { get; set; } = [];

        public (ImmutableArray<int> Filtered, bool HoldsNewLinks) ReadState() => ([.. Filtered], false);

        public EgressSite ReadSite() => EgressSite.Empty;

        public ImmutableArray<string> FindSavedRulesets() => [];

        public ImmutableArray<EgressCount> TakeCounts(ImmutableArray<int> links, ImmutableArray<IPAddress> watched) =>
            Counts;

        public void Learn(int link, DnsLookup lookup) => throw new NotSupportedException("no test resolves a name");

        public bool IsAlias(int link, string name) => false;

        public IReadOnlyCollection<LearnedAddress> LearnedBy(int link) => [];

        public KernelResult Reconcile(EgressPlan plan, bool comparesAll)
        {
            Comparisons += comparesAll ? 1 : 0;
            Filtered.UnionWith(plan.Filtered.Select(one => one.Link.Index));
            Filtered.ExceptWith(plan.Open.Select(link => link.Index));
            return new();
        }

        public KernelResult Remove()
        {
            Filtered.Clear();
            return new();
        }
    }
}
