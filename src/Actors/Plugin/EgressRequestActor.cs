using MeshNet.Actors.Docker;
using MeshNet.Actors.GatewayBridge;

namespace MeshNet.Actors.Plugin;

/// <summary>Connects a plugin container to MeshNet's gateway bridge once its process exists, which is after Docker's Join.</summary>
internal sealed class EgressRequestActor(
    IActorRef gateway, IEngine engine, IContainerProcesses processes, PluginOptions options, SandboxWithoutGateway sandbox)
    : RequestActor(options.Timeout)
{
    private readonly ILoggingAdapter _log = Context.GetLogger();

    protected override void Begin()
    {
        if (sandbox.ContainerId.Length == 0)
        {
            Fail("Docker did not identify the container");
            return;
        }

        engine.FindContainerAsync(sandbox.ContainerId, CancellationToken.None).PipeTo(NextReply, success: container => new NetworksCounted(container?.NetworkCount ?? 0));
        Await<NetworksCounted>("Docker", counted => AwaitProcess(counted.Count), otherwise: _ => AwaitProcess(networks: 1));
    }

    private void AwaitProcess(int networks)
    {
        processes.FindAsync(sandbox.ContainerId, CancellationToken.None)
            .PipeTo(NextReply, success: process => new ProcessFound(process));
        Await<ProcessFound>("the container's process", found =>
        {
            if (found.Process == 0)
            {
                Fail("the container has no process yet");
            }
            else
            {
                Connect(found.Process, networks);
            }
        });
    }

    protected override void Fail(string reason)
    {
        _log.Warning("endpoint {0}: no egress through the gateway bridge: {1}", sandbox.Endpoint.ToShortString(), reason);
        Finish();
    }

    private void Connect(int process, int networks) => Ask<Acknowledged>(
        gateway, new ConnectGatewayBridge(sandbox.Endpoint, sandbox.ContainerId, process, sandbox.Ports) { FirstInterface = Math.Max(1, networks) }, _ => Finish(), OnRefused);

    /// <summary>A container that has ended meanwhile is no reason for a notice.</summary>
    private void OnRefused(string reason)
    {
        processes.FindAsync(sandbox.ContainerId, CancellationToken.None).PipeTo(NextReply, success: process => new ProcessFound(process));
        Await<ProcessFound>("the container's process", found =>
        {
            if (found.Process != 0)
            {
                string container = EndpointRecord.ShortId(sandbox.ContainerId);
                Context.System.EventStream.Publish(new Notice(GatewayProblems.ConnectFailed.Raise(container, container, reason)));
            }

            Fail(reason);
        });
    }

    private sealed record NetworksCounted(int Count);

    private sealed record ProcessFound(int Process);
}
