using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Daemon.Mesh;
using MeshNet.Dns;
using MeshNet.Docker.Engine;
using MeshNet.Features;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Service;
using MeshNet.Hosting.Transport;
using MeshNet.Hosting.Underlay;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;

namespace MeshNet.Node.Wiring;

/// <summary>This host's own sockets, kernel and engine.</summary>
internal sealed class HostAdapters(MeshNetSettings settings, EngineAdapter engine, SocketHandover handover) : IMeshAdapters
{
    private volatile MeshNetSettings _current = settings;
    private volatile NameServers? _nameServers;
    private volatile Action? _underlayChanged;
    private volatile IPEndPoint? _listen;
    private volatile IPAddress? _external;

    /// <summary>The gossip socket's address family; null while this host is in no mesh.</summary>
    public AddressFamily? Listening => _listen?.AddressFamily;

    public SocketHandover Handover => handover;

    public IHostDiagnostics Diagnostics => new HostDiagnostics(() => _current, engine);

    /// <summary>The settings with the public address in effect, which a flag or a DNS name may have given.</summary>
    private MeshNetSettings Resolved => _current with { AdvertiseExternal = _external?.ToString() };

    /// <summary>Applies the settings that can change live.</summary>
    public void Use(MeshNetSettings changed)
    {
        _current = changed;
        _nameServers?.Use(changed.Dns.Upstreams);
        _underlayChanged?.Invoke();
    }

    /// <summary>Begins the socket handover: the next daemon may need what is closed from now on.</summary>
    public void PrepareToStop() => handover.Begin();

    public UnderlayLink FindUnderlay(string advertise, IPAddress? contact) => UnderlayLink.Find(advertise, contact, Resolved);

    public UnderlayLink? ResumeUnderlay(string advertise, LastUnderlay? last) => UnderlayLink.Resume(advertise, last, Resolved, Listening);

    public void UseExternal(IPAddress? address)
    {
        _external = address;
        _underlayChanged?.Invoke();
    }

    public IDisposable WatchUnderlay(Func<string> link, Action changed)
    {
        UnderlayEvents events = new(link, changed);
        _underlayChanged = changed;
        return new UnderlayRegistration(this, events);
    }

    public MeshNodeAdapters Open(UnderlayLink underlay, IDurableStore store, Action<Problem> warn, DisposeStack opened)
    {
        IPEndPoint listen = ListenAddress.Of(_current, underlay.Address);
        int inboundMax = Math.Min(_current.Packets.InboundMax, DescriptorBudget.Current.GossipConnections);
        SocketPacketNetwork network = opened.Add(new SocketPacketNetwork(_current.Packets with { Listen = listen, InboundMax = inboundMax }));
        _listen = listen;
        opened.Add("the settings reload hooks", ForgetMesh);
        OverlayHost overlayHost = opened.Add(OverlayHosts.Open(_current));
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
        HostResources host = new(Resolved, store, engine, overlayHost, gatewayHost, nameServers, opened, warn);
        IEnumerable<FeatureActor?> actors = FeatureList.All.Select(feature => feature.Open?.Invoke(host));
        return new(store, network, [.. actors.OfType<FeatureActor>()], new ProcessTable());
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
