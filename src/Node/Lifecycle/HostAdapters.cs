using MeshNet.Actors.Docker;
using MeshNet.Actors.Driver;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Paths;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;
using MeshNet.Node.Api;
using MeshNet.Node.Bridges;
using MeshNet.Node.Cli;
using MeshNet.Node.Configuration;
using MeshNet.Node.Contracts;
using MeshNet.Node.Daemon;
using MeshNet.Node.Dns;
using MeshNet.Node.Docker;
using MeshNet.Node.Doctor;
using MeshNet.Node.Driver;
using MeshNet.Node.Expose;
using MeshNet.Node.Firewall;
using MeshNet.Node.GatewayBridge;
using MeshNet.Node.HostSubnets;
using MeshNet.Node.Ingress;
using MeshNet.Node.Paths;
using MeshNet.Node.Trace;
using MeshNet.Node.Transport;
using MeshNet.Node.Underlay;

namespace MeshNet.Node.Lifecycle;

/// <summary>This host's own sockets, kernel and engine.</summary>
internal sealed class HostAdapters(MeshNetSettings settings, EngineAdapter engine, SocketHandover handover) : IMeshAdapters
{
    /// <summary>Timeout for connecting to another host's gossip port: allows one SYN retransmission after a second.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1.5);

    /// <summary>A short timeout, as a running container is found at once.</summary>
    private static readonly CgroupProcessesOptions Running = new() { Limit = TimeSpan.FromMilliseconds(300) };

    private volatile MeshNetSettings _current = settings;
    private volatile NameServers? _nameServers;
    private volatile Action? _underlayChanged;
    private volatile IPEndPoint? _listen;

    /// <summary>The gossip socket's address family; null while this host is in no mesh.</summary>
    public AddressFamily? Listening => _listen?.AddressFamily;

    public SocketHandover Handover => handover;

    /// <summary>Applies the settings that can change live.</summary>
    public void Use(MeshNetSettings changed)
    {
        _current = changed;
        _nameServers?.Use(changed.Dns.Upstreams);
        _underlayChanged?.Invoke();
    }

    /// <summary>Begins the socket handover: the next daemon may need what is closed from now on.</summary>
    public void PrepareToStop() => handover.Begin();

    public UnderlayLink FindUnderlay(string advertise, IPAddress? contact) => UnderlayLink.Find(advertise, contact, _current);

    public UnderlayLink? ResumeUnderlay(string advertise, LastUnderlay? last) => UnderlayLink.Resume(advertise, last, _current, Listening);

    public IDisposable WatchUnderlay(Func<string> link, Action changed)
    {
        UnderlayEvents events = new(link, changed);
        _underlayChanged = changed;
        return new UnderlayRegistration(this, events);
    }

    public MeshNodeAdapters Open(UnderlayLink underlay, IDurableStore store, Action<Problem> warn, DisposeStack opened)
    {
        IPEndPoint listen = Listen(_current, underlay.Address);
        int inboundMax = Math.Min(_current.Packets.InboundMax, DescriptorBudget.Current.GossipConnections);
        SocketPacketNetwork network = opened.Add(new SocketPacketNetwork(_current.Packets with { Listen = listen, InboundMax = inboundMax }));
        _listen = listen;
        opened.Add("the settings reload hooks", ForgetMesh);
        OverlayHost overlayHost = opened.Add(OverlayHosts.Open(_current));
        OverlayKernel overlay = opened.Add(new OverlayKernel(
            overlayHost, new((ushort)_current.VxlanPort, _current.Driver.IsPolicyDryRun, _current.Driver.HasFastPath) { External = _current.AdvertiseExternal }, warn));
        GatewayHost gatewayHost = opened.Add(new GatewayHost(
            NetworkNamespace.OpenCurrent(), new IptablesCommand(), Path.Combine(_current.RunDirectory, "egress"))
        {
            Warn = warn,
        });
        NameServerSettings dns = new()
        {
            Upstreams = _current.Dns.Upstreams,
            AliveInterval = _current.Dns.AliveInterval,
            FailOpen = _current.Dns.FailOpen,
            TimeToLive = _current.Dns.TimeToLive,
        };
        NameServers nameServers = opened.Add(new NameServers(dns, handover));
        _nameServers = nameServers;
        TunnelKernel tunnel = new(overlayHost.Tunnel, (ushort)_current.Tunnel.Port, isTranslated: _current.AdvertiseExternal is not null);
        return new(
            store,
            network,
            overlay,
            new SandboxLocator(engine),
            new DockerGateway(engine),
            new GatewayKernel(gatewayHost),
            nameServers,
            new SandboxFiles(Path.Combine(_current.RunDirectory, "names")),
            engine,
            ContainerProcesses.OfThisHost(_current.Driver.StartTimeout),
            new HostRoutes(),
            new ForwardingFallback(opened.Add(new IngressKernel(gatewayHost)), gatewayHost.Namespace),
            new BridgeKernel(gatewayHost),
            tunnel,
            new PathProbes(opened.Add(OverlayHosts.Open(_current)), overlayHost.Tunnel, _current.VxlanPort, tunnel.Port),
            new HostFirewall(gatewayHost, engine),
            opened.Add(new ExposeKernel(overlayHost, nameServers, (ushort)_current.VxlanPort, _current.Dns.HostPort)),
            new ProcessTable());
    }

    public IPortProbe Probe(Func<IPAddress> own) => new VxlanPortProbe(own, _current.VxlanPort);

    public ISpoofingFilter OpenSpoofingFilter(DisposeStack opened) => new SpoofingFilter(opened.Add(OverlayHosts.Open(_current)));

    public async Task<TraceHalf> TraceAsync(TracePath path, CancellationToken cancellation)
    {
        try
        {
            using OverlayHost host = OverlayHosts.Open(_current);
            Task<bool> paused = IsPausedAsync(path.ContainerId, cancellation);
            int process = await new CgroupProcesses(Running, TimeProvider.System).FindAsync(path.ContainerId, cancellation).ConfigureAwait(false);
            TraceReader reader = new(host, (ushort)_current.VxlanPort);
            TraceHalf half = await reader.ReadAsync(path, process, cancellation).ConfigureAwait(false);
            return half with { Container = half.Container with { IsPaused = await paused.ConfigureAwait(false) } };
        }
        catch (IOException refusal)
        {
            throw ControlException.Unavailable($"the path to {path.PeerTraceEndpoint.Name} cannot be inspected: {refusal.Message}", refusal);
        }
    }

    /// <summary>False if the engine does not respond, so that the trace continues.</summary>
    private async Task<bool> IsPausedAsync(string containerId, CancellationToken cancellation)
    {
        try
        {
            return await engine.InspectContainerAsync(containerId, cancellation).ConfigureAwait(false) is { Paused: true };
        }
        catch (EngineException)
        {
            return false;
        }
    }

    public ImmutableArray<Refusal> ReadRefusals(NetworkId network)
    {
        try
        {
            using OverlayHost host = OverlayHosts.Open(_current);
            using OverlayNetwork overlay = host.Open(network.ToString());
            return overlay.Refusals();
        }
        catch (IOException refusal)
        {
            throw ControlException.Unavailable($"the counters of denied packets cannot be read from the kernel: {refusal.Message}", refusal);
        }
    }

    public async Task<bool> AnswersAsync(IPEndPoint address, CancellationToken cancellation)
    {
        using Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(AnswerTimeout);
        try
        {
            await socket.ConnectAsync(address, limit.Token).ConfigureAwait(false);
            return true;
        }
        catch (SocketException)
        {
            // Refused or unreachable.
            return false;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>The doctor queries the daemon over its socket, like the CLI, so that a stuck part shows up as a timeout.</summary>
    public async Task<ImmutableArray<Diagnosis>> ExamineAsync(CancellationToken cancellation)
    {
        using DaemonClient daemon = new(Path.Combine(_current.RunDirectory, CliContext.SocketName));
        return await new DoctorRun(_current, daemon, engine).RunAsync(cancellation).ConfigureAwait(false);
    }

    public async Task<string> DescribeEngineAsync(CancellationToken cancellation)
    {
        try
        {
            return EngineDescription.Describe((await engine.DescribeAsync(cancellation).ConfigureAwait(false)).Version);
        }
        catch (EngineException error)
        {
            return error.Message;
        }
    }

    /// <summary>The wildcard address of the advertised address's family, unless the settings name an address.</summary>
    public static IPEndPoint Listen(MeshNetSettings current, IPEndPoint reached)
    {
        IPAddress listen = current.Packets.Listen.Address;
        if (listen.AddressFamily != reached.AddressFamily)
        {
            bool isAny = listen.Equals(IPAddress.Any) || listen.Equals(IPAddress.IPv6Any);
            listen = !isAny ? throw ControlException.BadRequest(
                    $"meshnet.listen-address is {listen}, but this host is reached at {reached.Address}: both must be IPv4, or both IPv6")
                : reached.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any
                : IPAddress.Any;
        }

        return new IPEndPoint(listen, reached.Port);
    }

    /// <summary>Keeps a settings reload from touching the resources of a stopped mesh.</summary>
    private ValueTask ForgetMesh()
    {
        _listen = null;
        _nameServers = null;
        return ValueTask.CompletedTask;
    }

    /// <summary>Until this is disposed, a settings reload triggers an immediate resync of the underlay.</summary>
    private sealed class UnderlayRegistration(HostAdapters adapters, UnderlayEvents events) : IDisposable
    {
        public void Dispose()
        {
            adapters._underlayChanged = null;
            events.Dispose();
        }
    }
}
