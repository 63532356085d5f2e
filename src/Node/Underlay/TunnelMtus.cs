using Akka.Actor;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Tunnel;
using MeshNet.Node.ActorRuntime;
using MeshNet.Node.Api;
using MeshNet.Node.Lifecycle;

namespace MeshNet.Node.Underlay;

/// <summary>
/// Path MTU discovery to tunnelled hosts, by pings inside WireGuard. Gossip probes cannot measure these paths, because gossip between two sites takes a relay even
/// where the tunnel does not.
/// </summary>
internal sealed class TunnelMtus(IMeshAdapters adapters, MeshNodeParts parts)
{
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Null while nothing is measured.</summary>
    private PathMtus? _paths;
    private IPAddress _source = IPAddress.Any;

    /// <summary>Probes the next host whose tunnel works without a relay, and has the tunnel actor publish what has changed.</summary>
    /// <param name="isMtuGiven">The MTU is configured, so earlier findings are withdrawn instead.</param>
    public async Task TryNextAsync(bool isMtuGiven, CancellationToken cancellation)
    {
        if (await AskAsync<MeshView>(parts.Actors.Mesh, GetMeshView.Instance, cancellation).ConfigureAwait(false) is not { } view || !view.Nodes.ContainsKey(view.Self))
        {
            return;
        }

        HostPaths hosts = new(view);
        MeasuredMtus published = hosts.RecordOf(view.Self).TunnelMtus;
        _paths = isMtuGiven || !hosts.NeedsTunnel ? null : _paths ?? new(PassesAsync, published);
        if (_paths is not null && await AskAsync<PathsStatus>(parts.Tunnel, new GetPaths(), cancellation).ConfigureAwait(false) is { } status)
        {
            // A source address is never relayed, and has no route that would limit the probes to what was found before.
            _source = hosts.AddressesOf(view.Self).Source;
            MtuTarget[] peers =
            [
                .. from peer in status.Peers
                   where peer.Value.IsTunnelled && view.Nodes.ContainsKey(peer.Key)
                   select new MtuTarget(peer.Key, hosts.AddressesOf(peer.Key).Source, IsReachable: peer.Value.Kind is PathKind.Direct or PathKind.Punched),
            ];
            await _paths.TryNextAsync(peers, new MeshMtus(view).Own, cancellation).ConfigureAwait(false);
        }

        MeasuredMtus known = _paths?.Known ?? MeasuredMtus.Unlimited;
        if (known != published)
        {
            parts.Tunnel.Tell(new ChangeTunnelMtus(known));
        }
    }

    private static async Task<T?> AskAsync<T>(IActorRef actor, object question, CancellationToken cancellation)
        where T : class
    {
        try
        {
            return await actor.AskAsync<T>("an actor", question, AskTimeout, cancellation).ConfigureAwait(false);
        }
        catch (ControlException)
        {
            // The actor is busy; the next round retries.
            return null;
        }
    }

    private Task<bool> PassesAsync(IPAddress address, int packetBytes, CancellationToken cancellation) =>
        adapters.PingInTunnelAsync(_source, address, packetBytes - OverlayPlan.TunnelOverhead, cancellation);
}
