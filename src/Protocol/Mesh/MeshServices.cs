using MeshNet.Protocol.Bridges;
using MeshNet.Protocol.Clients;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Epochs;
using MeshNet.Protocol.Expose;
using MeshNet.Protocol.Ipam;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Networks;

namespace MeshNet.Protocol.Mesh;

/// <summary>The parts of the mesh state machine that handle requests.</summary>
internal sealed class MeshServices
{
    /// <param name="epoch">The start epoch.</param>
    /// <param name="secret">The secret that this node joined with.</param>
    public MeshServices(MeshContext context, uint epoch, ReadBucket read, ClusterSecret secret)
    {
        Subnets = new Subnets(context);
        Bridges = new BridgeService(context);
        Bindings = new NetworkBindings(context);
        Mirrors = new ExpectedMirrors(context, Bindings);
        Ipv6Subnets ipv6 = new(context);
        WithheldMirrors withheld = new(context, Bindings);
        Pools = new PoolService(context, Subnets, ipv6, Mirrors, Bindings, withheld);
        Encryption = new Encryption(context);
        Networks = new NetworkService(context, Pools, Subnets, ipv6, Mirrors, Encryption, Bindings, withheld);
        IpamOnlyNetworks = new IpamOnlyNetworks(context, Pools, Networks, Subnets);
        Choices = new ChoiceService(context, Networks.Uses);
        Drains = new DrainService(context);
        Addresses = new AddressService(context, Pools, Networks, Bindings);
        VirtualIps = new VirtualIpService(context, Addresses);
        Ipv6Addresses = new Ipv6Addresses(context, Bindings);
        Endpoints = new EndpointService(context, Networks, Addresses);
        Exposures = new ExposeService(context, Endpoints, Addresses);
        Clients = new ClientService(context, Endpoints, Addresses);
        Epochs = new EpochService(context, epoch, Networks, Endpoints);
        Keys = new KeyService(context, Epochs, read, secret);
        Leaving = new LeaveService(context, Networks, Epochs, Keys);
        Join = new PendingJoin(context);
        context.Former = FormerSelf.Read(read, context.Self);
        Former = new FormerSelfService(context, this, read);
    }

    public Subnets Subnets { get; }

    public BridgeService Bridges { get; }

    public ExpectedMirrors Mirrors { get; }

    public NetworkBindings Bindings { get; }

    public PoolService Pools { get; }

    public Encryption Encryption { get; }

    public NetworkService Networks { get; }

    public IpamOnlyNetworks IpamOnlyNetworks { get; }

    public ChoiceService Choices { get; }

    public DrainService Drains { get; }

    public AddressService Addresses { get; }

    public VirtualIpService VirtualIps { get; }

    public Ipv6Addresses Ipv6Addresses { get; }

    public EndpointService Endpoints { get; }

    public ExposeService Exposures { get; }

    public ClientService Clients { get; }

    public EpochService Epochs { get; }

    public KeyService Keys { get; }

    public LeaveService Leaving { get; }

    public PendingJoin Join { get; }

    public FormerSelfService Former { get; }
}
