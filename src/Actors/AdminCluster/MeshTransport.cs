using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Remote.Transport;

namespace MeshNet.Actors.AdminCluster;

/// <summary>
/// Carries Akka.Remote over the mesh's encrypted streams instead of its own sockets: no second port, no second secret, and nothing unauthenticated is parsed (I6). Akka
/// creates it from the type name in admin.conf.
/// </summary>
public sealed class MeshTransport : Akka.Remote.Transport.Transport
{
    private readonly ClusterLinks _links;

    public MeshTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        SchemeIdentifier = AdminAddress.TransportScheme;
        MaximumPayloadBytes = ClusterFrame.BytesMax;
        _links = system.Settings.Setup.Get<LinksSetup>().Value.Links;
    }

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        TaskCompletionSource<IAssociationEventListener> listener = new(TaskCreationOptions.RunContinuationsAsynchronously);
        listener.Task.ContinueWith(
            given => _links.Listen(this, given.Result), CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
        return Task.FromResult((AdminAddress.Below(_links.Self), listener));
    }

    public override bool IsResponsibleFor(Address remote) => AdminAddress.NodeOf(remote) is not null;

    public override Task<AssociationHandle> Associate(Address remoteAddress) => AdminAddress.NodeOf(remoteAddress) is { } peer
        ? Task.FromResult<AssociationHandle>(_links.Open(this, peer))
        : Task.FromException<AssociationHandle>(new InvalidAssociationException($"{remoteAddress} is not the address of a host"));

    public override Task<bool> Shutdown()
    {
        _links.Close(this);
        return Task.FromResult(true);
    }
}

/// <summary>Passed to a new admin system so that its transport can find this host's links.</summary>
public sealed class LinksSetup(ClusterLinks links) : Setup
{
    public ClusterLinks Links => links;
}
