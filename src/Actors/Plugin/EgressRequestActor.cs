using MeshNet.Actors.Docker;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Plugin;

/// <summary>Connects a plugin container to MeshNet's gateway bridge once its process exists, which is after Docker's Join.</summary>
internal sealed class EgressRequestActor(
    IActorRef gateway, IEngine engine, IContainerProcesses processes, PluginOptions options, SandboxWithoutGateway sandbox)
    : RequestActor(options.Timeout)
{
    /// <summary>In a burst of starts, Docker creates the process long after the join.</summary>
    private static readonly TimeSpan s_startTimeout = TimeSpan.FromMinutes(1);

    private readonly ILoggingAdapter _log = Context.GetLogger();

    protected override void Begin() => AwaitContainer(one => one.Id.Length > 0, CountNetworks, reason =>
        Notify(GatewayProblems.ContainerUnknown.Raise(sandbox.Address, (sandbox.Address, reason)), reason));

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void Fail(string reason)
    {
        _log.Warning("endpoint {0}: no egress through the gateway bridge: {1}", sandbox.Join.Endpoint.ToShortString(), reason);
        Finish();
    }

    /// <summary>A step that needs the containers asks for them again.</summary>
    protected override void Unhandled(object message)
    {
        if (message is not LocalContainers)
        {
            base.Unhandled(message);
        }
    }

    private void AwaitContainer(Predicate<LocalContainer> isReady, Action<LocalContainer> then, Action<string> late)
    {
        Context.SubscribeToContainers();
        Await<LocalContainers>("Docker", all => Check(all.With(sandbox.Join.Endpoint)), late, s_startTimeout);

        void Check(LocalContainer? container)
        {
            if (container is null)
            {
                Finish();
            }
            else if (isReady(container))
            {
                then(container);
            }
        }
    }

    private void CountNetworks(LocalContainer container)
    {
        engine.FindContainerAsync(container.Id, CancellationToken.None)
            .PipeTo(NextReply, success: listed => new NetworksCounted(listed?.NetworkCount ?? 0));
        Await<NetworksCounted>("Docker", counted => AwaitProcess(counted.Count), otherwise: _ => AwaitProcess(networks: 1));
    }

    private void AwaitProcess(int networks) =>
        AwaitContainer(one => one.ProcessId > 0, one => Connect(one.Id, one.ProcessId!.Value, networks), Fail);

    private void Connect(string id, int process, int networks)
    {
        ConnectGatewayBridge request = new(sandbox.Join.Endpoint, id, process, sandbox.Join.Ports);
        Ask<Acknowledged>(gateway, request with { FirstInterface = Math.Max(1, networks) }, _ => Finish(), reason =>
        {
            // A container that has ended meanwhile is no reason for a notice.
            if (!processes.IsRunning(process))
            {
                Fail(reason);
                return;
            }

            string container = EndpointRecord.ShortId(id);
            Notify(GatewayProblems.ConnectFailed.Raise(container, (container, reason)), reason);
        });
    }

    private void Notify(Problem problem, string reason)
    {
        Context.System.EventStream.Publish(new Notice(problem));
        Fail(reason);
    }

    private sealed record NetworksCounted(int Count);
}
