using MeshNet.Actors.Docker;
using MeshNet.Contracts;
using MeshNet.Docker.Import.Bridges;

namespace MeshNet.Node.Tests.Import;

/// <summary>A Docker and a daemon in memory, with the rules that a conversion depends on.</summary>
internal sealed class FakeConversionHost : IConversionHost
{
    public const string Name = "proxy";

    private int _serial;

    public static ImmutableSortedDictionary<string, string> None { get; } =
        ImmutableSortedDictionary<string, string>.Empty;

    public List<LocalNetwork> Networks { get; } = [];

    public SortedDictionary<string, HostContainer> Containers { get; } = [];

    public MeshUsage Mesh { get; set; } = new("here", [], [], []) { Hosts = ["here", "there"] };

    /// <summary>The calls that have changed something, such as "start web".</summary>
    public List<string> Changes { get; } = [];

    /// <summary>Runs before and after each change, and may throw.</summary>
    public Action<string> Before { get; set; } = _ => { };

    public Action<string> After { get; set; } = _ => { };

    /// <summary>Runs in each pause, as the containers' own life does.</summary>
    public Action Meanwhile { get; set; } = () => { };

    /// <summary>The host's firewall drops what comes from a mesh network.</summary>
    public bool HasFirewall { get; set; }

    public HostSurvey Survey =>
        new([.. Networks], [.. Containers.Values], [IPNetwork.Parse("172.16.0.0/12")]) { ForgetsMacAddresses = true };

    /// <summary>What a user would compare, without the ids and automatic addresses that Docker chooses.</summary>
    public string[] State =>
    [
        .. Networks.Select(one => $"{one.Driver} {string.Join(' ', one.Subnets)} {string.Join(' ', one.Labels)}"),
        .. Mesh.Networks.Select(one => $"in the mesh: {one.Network.Name}{(one.IsExposed ? ", exposed" : "")}"),
        .. Containers.Values.Select(one => $"{one.Name} {one.Running} {Describe(one)}".TrimEnd()),
    ];

    public static ImmutableSortedDictionary<string, string> Pairs(params string[] pairs) =>
        pairs.Select(pair => pair.Split('=', 2)).ToImmutableSortedDictionary(pair => pair[0], pair => pair[1]);

    public static FakeConversionHost WithBridge(string subnet, Func<LocalNetwork, LocalNetwork>? change = null)
    {
        FakeConversionHost host = new();
        LocalNetwork bridge = new("b0b0", Name, "bridge", [new(subnet, "", "", None)], None, None);
        host.Networks.Add(change?.Invoke(bridge) ?? bridge);
        return host;
    }

    /// <summary>Adds a running container on the network.</summary>
    public FakeConversionHost Run(string name, string options = "", Func<HostContainer, HostContainer>? change = null)
    {
        Attachment attachment = new(Name, "", [.. options.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
        HostContainer container = new($"id-{name}", name, [attachment], None) { Running = true, NetworkMode = Name };
        container = change?.Invoke(container) ?? container;
        Containers[container.Id] = container with { Running = false };
        Start(container.Id);
        if (!container.Running)
        {
            Stop(container.Id);
        }

        return this;
    }

    public void Edit(string name, Func<HostContainer, HostContainer> change) =>
        Containers[$"id-{name}"] = change(Containers[$"id-{name}"]);

    /// <summary>Adds the mesh network, as another host has created it.</summary>
    public FakeConversionHost WithMeshNetwork(string subnet, params NetworkUserRow[] users)
    {
        NetworkRow row = new("m", Name, subnet, 1, 0, false, "open", "there") { Labels = Pairs("meshnet.keep=true") };
        Mesh = Mesh with { Networks = [new(row, [.. users]) { Owner = "there" }] };
        return this;
    }

    /// <summary>A power cut and a boot, at which Docker starts what it can of these containers.</summary>
    public void Reboot(params string[] restarting)
    {
        Array.ForEach([.. Containers.Keys], Stop);
        Mirror();
        foreach (string id in restarting.Select(name => $"id-{name}"))
        {
            if (Containers[id].Attachments.All(one => Find(one) is not null))
            {
                Start(id);
            }
        }
    }

    public Task<HostSurvey> SurveyAsync(CancellationToken cancellation) => Task.FromResult(Survey);

    public Task<LocalNetwork?> FindNetworkAsync(string name, CancellationToken cancellation) =>
        Task.FromResult(Survey.Network(name));

    public Task CreateBridgeAsync(LocalNetwork bridge, CancellationToken cancellation) => Change("create bridge", () =>
    {
        Require(Networks.All(network => network.Name != bridge.Name), "network exists");
        Networks.Add(bridge with { Id = $"b{++_serial}" });
    });

    public Task RemoveNetworkAsync(string id, CancellationToken cancellation) => Change("remove network", () =>
    {
        Require(!Containers.Values.Any(one => one.Running && one.On(Name)?.NetworkId == id), "active endpoints");
        Networks.RemoveAll(network => network.Id == id);
    });

    public Task StopAsync(string container, CancellationToken cancellation) =>
        Change($"stop {container[3..]}", () => Stop(container));

    public Task StartAsync(string container, CancellationToken cancellation) =>
        Change($"start {container[3..]}", () => Start(container));

    public Task<EndpointHealth> ReadHealthAsync(string container, CancellationToken cancellation) =>
        Task.FromResult(Containers[container].Health);

    public Task<SocketError> ProbeAsync(string container, IPEndPoint server, CancellationToken cancellation) =>
        Task.FromResult(HasFirewall && Survey.Network(Name)!.IsMesh ? SocketError.TimedOut : SocketError.Success);

    public Task ConnectAsync(string container, Attachment settings, CancellationToken cancellation) =>
        Change($"connect {container[3..]}", () =>
        {
            HostContainer now = Containers[container];
            Attachment fresh = new(Name, "", settings.Options);
            if (now.On(Name) is null)
            {
                Containers[container] = now with { Attachments = [now.Running ? Attach(fresh) : fresh] };
            }
        });

    public Task DisconnectAsync(string container, string network, CancellationToken cancellation) =>
        Change($"disconnect {container[3..]}", () =>
        {
            Require(Containers[container].On(network) is not null, "not connected");
            Containers[container] = Containers[container] with { Attachments = [] };
        });

    public Task<MeshUsage> ReadMeshAsync(CancellationToken cancellation) => Task.FromResult(Mesh);

    public Task CreateMeshNetworkAsync(NetworkRequest network, CancellationToken cancellation) =>
        Change("create mesh network", () =>
        {
            Assert.Empty(Mesh.Networks);
            string subnet = network.Subnet.Length > 0 ? network.Subnet : "10.16.0.0/24";
            NetworkRow row = new("m", Name, subnet, 1, 0, false, "open", "here") { Labels = network.Labels! };
            Mesh = Mesh with { Networks = [new(row, []) { Owner = "here" }] };
        });

    public Task RemoveMeshNetworkAsync(string name, CancellationToken cancellation) =>
        Change("remove mesh network", () => Mesh = Mesh with { Networks = [] });

    public Task UnexposeAsync(string network, CancellationToken cancellation) =>
        Change("unexpose", () => Mesh = Mesh with { Networks = [Mesh.Networks[0] with { IsExposed = false }] });

    public void DeleteUdpFlows(IReadOnlySet<ushort> ports) => Changes.Add($"delete flows {string.Join(' ', ports)}");

    public Task PauseAsync(TimeSpan time, CancellationToken cancellation)
    {
        Mirror();
        Meanwhile();
        return Task.CompletedTask;
    }

    private static void Require(bool condition, string refusal)
    {
        if (!condition)
        {
            throw new EngineException(EngineFault.Refused, refusal);
        }
    }

    private string Describe(HostContainer container)
    {
        bool isStranded = container.Running && Containers.Values.Any(
            owner => container.Needs(owner) && string.CompareOrdinal(owner.StartedAt, container.StartedAt) > 0);
        string settings = container.On(Name) is { } attachment
            ? $"{Find(attachment)?.Driver} {string.Join(' ', attachment.Options.Order())}"
            : "";
        return isStranded ? "in a dead namespace" : settings;
    }

    private void Mirror()
    {
        if (Mesh.Networks is [var shared] && Survey.Network(Name) is null)
        {
            Networks.Add(new($"m{++_serial}", Name, "meshnet", JoinedNetwork.PoolsOf(shared.Network), None, None));
        }
    }

    private LocalNetwork? Find(Attachment attachment) => Networks.Find(network =>
        attachment.NetworkId.Length > 0 ? network.Id == attachment.NetworkId : network.Name == attachment.Network);

    private Attachment Attach(Attachment attachment)
    {
        LocalNetwork? network = Find(attachment);
        Require(network is not null, "network not found");
        Block subnet = Block.Of(network!.Subnets.First());
        string[] used = [.. Containers.Values.Select(one => one.On(Name)?.Address ?? "")];
        string address = attachment.FixedAddress.Length > 0
            ? attachment.FixedAddress
            : Enumerable.Range(2, 250).Select(offset => Ipv4.ToText(subnet.Start + (uint)offset)).Except(used).First();
        Require(!used.Contains(address), "Address already in use");
        Require(subnet.ToNetwork().Contains(IPAddress.Parse(address)), "no subnet contains the address");
        return attachment with { NetworkId = network.Id, Address = address };
    }

    private void Start(string id)
    {
        HostContainer container = Containers[id];
        Assert.False(container.Running);
        Require(Containers.Values.Where(container.Needs).All(owner => owner.Running), "non running container");
        Containers[id] = container with
        {
            Running = true,
            StartedAt = $"{++_serial:D4}",
            Attachments = [.. container.Attachments.Select(Attach)],
        };
    }

    private void Stop(string id)
    {
        HostContainer container = Containers[id];
        Containers[id] = container with
        {
            Running = false,
            Attachments = [.. container.Attachments.Select(one => one with { Address = "" })],
        };
        if (container.AutoRemove)
        {
            Containers.Remove(id);
        }
    }

    private Task Change(string call, Action change)
    {
        Before(call);
        change();
        Changes.Add(call);
        After(call);
        return Task.CompletedTask;
    }
}
