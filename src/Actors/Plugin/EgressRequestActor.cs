using MeshNet.Actors.Docker;

namespace MeshNet.Actors.Plugin;

/// <summary>Connects a plugin container to MeshNet's gateway bridge once its process exists, which is after Docker's Join.</summary>
internal sealed class EgressRequestActor(
    IActorRef gateway, IEngine engine, IContainerProcesses processes, PluginOptions options, SandboxWithoutGateway sandbox)
    : RequestActor(options.Timeout)
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private string _containerId = sandbox.ContainerId;

    protected override void Begin()
    {
        if (_containerId.Length > 0)
        {
            CountNetworks();
            return;
        }

        IdentifyAsync().PipeTo(NextReply, success: id => new Identified(id));
        Await<Identified>("Docker", OnIdentified, otherwise: reason =>
        {
            Context.System.EventStream.Publish(new Notice(GatewayProblems.ContainerUnknown.Raise(sandbox.Address, (address: sandbox.Address, reason))));
            Fail(reason);
        });
    }

    /// <summary>The join waited only briefly for a busy engine.</summary>
    private async Task<string?> IdentifyAsync()
    {
        EngineNetwork? network = await engine.InspectNetworkAsync(sandbox.Join.EngineNetworkId, CancellationToken.None);
        EngineAttachment? attachment = network?.Attachments.FirstOrDefault(attachment => attachment.EndpointId == sandbox.Join.EngineEndpointId);
        return attachment is { ContainerId: "" } ? (await engine.FindContainerNamedAsync(attachment.ContainerName, CancellationToken.None))?.Id : attachment?.ContainerId;
    }

    private void OnIdentified(Identified identified)
    {
        if (identified.ContainerId is null)
        {
            Fail("Docker no longer lists the container");
            return;
        }

        _containerId = identified.ContainerId;
        CountNetworks();
    }

    private void CountNetworks()
    {
        engine.FindContainerAsync(_containerId, CancellationToken.None).PipeTo(NextReply, success: container => new NetworksCounted(container?.NetworkCount ?? 0));
        Await<NetworksCounted>("Docker", counted => AwaitProcess(counted.Count), otherwise: _ => AwaitProcess(networks: 1));
    }

    private void AwaitProcess(int networks)
    {
        processes.FindAsync(_containerId, CancellationToken.None)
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
        _log.Warning("endpoint {0}: no egress through the gateway bridge: {1}", sandbox.Join.Endpoint.ToShortString(), reason);
        Finish();
    }

    private void Connect(int process, int networks) => Ask<Acknowledged>(
        gateway,
        new ConnectGatewayBridge(sandbox.Join.Endpoint, _containerId, process, sandbox.Join.Ports) { FirstInterface = Math.Max(1, networks) },
        _ => Finish(),
        OnRefused);

    /// <summary>A container that has ended meanwhile is no reason for a notice.</summary>
    private void OnRefused(string reason)
    {
        processes.FindAsync(_containerId, CancellationToken.None).PipeTo(NextReply, success: process => new ProcessFound(process));
        Await<ProcessFound>("the container's process", found =>
        {
            if (found.Process != 0)
            {
                string container = EndpointRecord.ShortId(_containerId);
                Context.System.EventStream.Publish(new Notice(GatewayProblems.ConnectFailed.Raise(container, (container, reason))));
            }

            Fail(reason);
        });
    }

    private sealed record Identified(string? ContainerId);

    private sealed record NetworksCounted(int Count);

    private sealed record ProcessFound(int Process);
}
