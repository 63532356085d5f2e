using MeshNet.Actors.Docker;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Plugin;

/// <summary>
/// Asks the join hooks before a container leaves a single-interface network. For its other networks Docker then adds a
/// link to its gateway bridge without a join, and an egress list must hold there from the first packet.
/// </summary>
internal sealed class GatewayChangeActor(
    MeshActors mesh, PluginOptions options, ContainerJoining change, IActorRef caller)
    : ConnectionRequestActor(mesh, options.Timeout)
{
    /// <returns>Null if Docker adds no link.</returns>
    public static ContainerJoining? After(MeshView view, NetworkId network, EndpointId leaving)
    {
        if (view.Networks.GetValueOrDefault(network) is not { Record.HasNatGateway: true } left
            || left.Endpoints.GetValueOrDefault(leaving)?.Record.ContainerId is not { Length: > 0 } container)
        {
            return null;
        }

        ImmutableArray<EndpointId> others =
        [
            .. from other in view.Networks.Values
               where other.Record is { HasNatGateway: false, Internal: false }
               from endpoint in other.Endpoints.Values
               where endpoint.Owner == view.Self && endpoint.Record.ContainerId == container
               select endpoint.Id,
        ];
        return others.IsEmpty
            ? null
            : new(view, others, Sandbox: null, Labels: null, UsesOwnGateway: false) { Leaving = leaving };
    }

    protected override IEnumerable<Step> Steps()
    {
        yield return AskHooks();
        caller.Tell(Acknowledged.Instance);
    }

    protected override ContainerJoining Joining() => change;

    protected override void Fail(string reason)
    {
        caller.Tell(new Refused(reason, RefusalCode.StepFailed));
        Finish();
    }
}
