using MeshNet.Protocol.Dns;
using MeshNet.Simulation.Adapters;

namespace MeshNet.Simulation.Scenarios;

/// <summary>
/// The shop has a database on two hosts, and a wiki has one under the same name and port on a third. After each drawn
/// command, drain and power cut, every way of every client must lead to the copy that the operator expects.
/// </summary>
internal sealed class ServiceWays
{
    private const string Network = "demo";
    private const string Database = "shop/db";
    private const int Rounds = 16;

    private static readonly TimeSpan s_bound = TimeSpan.FromSeconds(60);

    private readonly Stage _stage;
    private readonly Dictionary<Host, Container> _copies = [];
    private readonly Dictionary<Host, Container> _clients = [];
    private ChooseService _choice = new(Database, ServiceUse.Undecided);
    private readonly HashSet<Host> _drained = [];

    private ServiceWays(int nodes, ulong seed)
    {
        _stage = new(nodes, seed);
        _stage.Gather();
        _stage.CreateNetwork(_stage.Hosts[0], Network, "10.77.0.0/24");
        foreach (Host host in _stage.Hosts)
        {
            _clients[host] = Run(host, "shop-app-1", "shop", "app", []);
        }
    }

    public static void Play(int nodes, ulong seed, TextWriter output)
    {
        ServiceWays ways = new(nodes, seed);
        Stage stage = ways._stage;
        ways.RunCopy(stage.Hosts[0], "shop-db-1");
        ways.RunCopy(stage.Hosts[1], "shop-db-1");
        ways.Run(stage.Hosts[2], "wiki-db-1", "wiki", "db", new() { [EngineNames.IngressLabel] = "5432" });
        ways.Run(stage.Hosts[2], "wiki-app-1", "wiki", "app", []);
        SplitMix64 random = stage.World.Random.Child("choices");
        for (int round = 0; round < Rounds; round++)
        {
            ways.PlayRound(random);
            stage.Until(s_bound, () => stage.FindStranger() ?? ways.FindWrongWay(), stepMilliseconds: 100);
        }

        output.WriteLine($"all ways agree after each of {Rounds} choices");
    }

    public static void Replace(int nodes, ulong seed, TextWriter output)
    {
        ServiceWays ways = new(nodes, seed);
        (Stage stage, Host dead, Host spare) = (ways._stage, ways._stage.Hosts[0], ways._stage.Hosts[1]);
        ways.RunCopy(dead, "database");
        stage.Part([dead]);
        stage.Until(s_bound, () => EndpointsOn(spare).Any(one => one.IsOnDeadHost) ? null : "no host is dead");
        ways.RunCopy(spare, "database");
        ways._choice = new(Database, ServiceUse.Host, spare.Id);
        stage.World.Underlay.HealCuts();
        stage.Until(s_bound, () => stage.FindStranger() ?? ways.FindWrongWay(), stepMilliseconds: 100);
        output.WriteLine($"all ways lead to {spare.Name}");
    }

    private static IEnumerable<EndpointView> EndpointsOn(Host host) =>
        Stage.View(host).Networks.Values.Single().Endpoints.Values;

    private void RunCopy(Host host, string name)
    {
        _copies[host] = Run(host, name, "shop", "db", new()
        {
            [Container.Volume] = "/srv/db",
            [EngineNames.VipLabel] = "true",
            [EngineNames.IngressLabel] = "5432",
            [EngineNames.AllowLabel] = "from:app tcp/5432",
        });
        _stage.Pass(2000);
    }

    private Container Run(Host host, string name, string project, string service, Dictionary<string, string> labels)
    {
        labels[ContainerLabels.ComposeProject] = project;
        labels[ContainerLabels.ComposeService] = service;
        return _stage.Await(host.Engine.RunAsync(name, Network, null, restartsAlways: true, labels));
    }

    /// <summary>A host that was off during a choice must have it before its first client can ask.</summary>
    private void PlayRound(SplitMix64 random)
    {
        Host toggled = _stage.Hosts[random.Next(2)];
        bool wasDrained = !_drained.Add(toggled) && _drained.Remove(toggled);
        Stage.Ask<Acknowledged>(toggled, wasDrained ? new Resume([]) : new Drain([]));
        Host? off = random.Next(2) == 0 ? _stage.Hosts[random.Next(_stage.Hosts.Count)] : null;
        off?.LosePower();
        _stage.Pass(random.Next(2) == 0 ? 10 : 20_000);
        Host[] running = [.. _stage.Hosts.Where(host => host != off)];
        ServiceUse use = Enum.GetValues<ServiceUse>()[random.Next(3)];
        _choice = new(Database, use, use == ServiceUse.Host ? _stage.Hosts[random.Next(2)].Id : default);
        Stage.Ask<ServiceChosen>(running[random.Next(running.Length)], _choice);
        if (off is null)
        {
            return;
        }

        off.Start();
        off.Engine.Start();
        _stage.Until(s_bound, () => Resolve(off, "db").Length > 0 ? null : $"db does not resolve on {off.Name}");
        bool isRight = !Resolve(off, "db").Except(Chosen(off).Select(AddressOn)).Any();
        Stage.Require(isRight, "I20", $"the first answer after the boot of {off.Name} ignores {_choice}");
    }

    private Host[] Expected(Host client) =>
        Chosen(client).Except(_drained).ToArray() is [_, ..] others ? others : Chosen(client);

    private Host[] Chosen(Host client) => _choice.Use switch
    {
        ServiceUse.All => [.. _copies.Keys],
        ServiceUse.Host => [.. _copies.Keys.Where(host => host.Id == _choice.Host)],
        _ => [_copies.ContainsKey(client) ? client : _stage.Hosts[0]],
    };

    private uint AddressOn(Host host) => _copies[host].Address ?? 0;

    /// <summary>The containers that a host's client reaches under a name, also through a virtual IP.</summary>
    private uint[] Resolve(Host host, string name)
    {
        string sandbox = _clients[host].SandboxPath;
        ImmutableArray<VirtualIp> translated = host.Names.VirtualIpsOf(sandbox);
        return
        [
            .. from address in host.Names.ResolveAll(sandbox, name)
               from container in translated.FirstOrDefault(one => one.Address == address)?.Containers ?? [address]
               orderby container
               select container,
        ];
    }

    private string? FindWrongWay() => (
        from host in _stage.Hosts
        let expected = Expected(host).Select(AddressOn).Order().ToArray()
        from way in new (string Name, bool IsRight)[]
        {
            ("its virtual IP", host.Names.VirtualIpsOf(_clients[host].SandboxPath).Length == 1),
            ("its name", Resolve(host, "db").SequenceEqual(expected)),
            ("its name with the project", Resolve(host, "db.shop").SequenceEqual(expected)),
            ("its ingress port", IsIngressRight(host)),
            ("its policy", IsPolicyRight(host)),
        }
        where !way.IsRight
        select $"on {host.Name}, {way.Name} does not follow {_choice}").FirstOrDefault();

    /// <summary>Ingress prefers a container of its own host.</summary>
    private bool IsIngressRight(Host host)
    {
        IEnumerable<IPAddress> expected = Expected(host).Contains(host)
            ? [Ipv4.ToAddress(SimulatedIngress.AddressOf(_copies[host].ProcessId))]
            : Expected(host).Select(other => other.Address.Address);
        return host.Ingress.Routes is [var route]
            && route.Targets.Select(one => one.Transit?.To ?? one.Address).ToHashSet().SetEquals(expected);
    }

    /// <summary>Each copy admits the shop's application on every host, and not the wiki's.</summary>
    private bool IsPolicyRight(Host host)
    {
        if (!_copies.TryGetValue(host, out Container? copy))
        {
            return true;
        }

        IEnumerable<MacAddress> applications =
            EndpointsOn(host).Where(one => one.Name == "shop-app-1").Select(one => one.Mac);
        OverlayLink? link =
            host.Kernel.Overlays.Values.Single().Policy.FirstOrDefault(one => one.Endpoint == copy.Endpoint);
        return link?.AllowEntries?.Select(entry => entry.From).ToHashSet().SetEquals(applications) == true;
    }
}
