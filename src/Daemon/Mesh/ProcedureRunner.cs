using System.Runtime.ExceptionServices;
using Akka.Event;
using MeshNet.Contracts;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Protocol;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Daemon.Mesh;

/// <summary>Executes the steps of a <see cref="HostProcedure"/> on this host.</summary>
internal sealed class ProcedureRunner(DaemonContext context, MeshPresence presence)
{
    /// <summary>Needed for an init or join.</summary>
    public Action<ImmutableArray<StoreWrite>>? CreateIdentity { get; init; }

    /// <summary>Throws the procedure's failure, if it ends with one.</summary>
    public async Task RunAsync(HostProcedure procedure, CancellationToken interrupted)
    {
        object? answer = null;
        while (procedure.Advance(answer, context.System.Scheduler.MonotonicClock) is { } step)
        {
            try
            {
                CancellationToken cancellation = procedure.Failure is null ? interrupted : CancellationToken.None;
                answer = await ExecuteAsync(step, cancellation);
            }
            catch (Exception error)
            {
                RefusalCode code = (error as ControlException)?.Code ?? RefusalCode.Internal;
                answer = new StepFailure(error.Message, code) { Cause = error };
            }
        }

        if (procedure.Failure is { } failure)
        {
            ExceptionDispatchInfo.Throw(ExceptionOf(failure));
        }
    }

    private static Exception ExceptionOf(StepFailure failure) => failure.Cause switch
    {
        null when failure.Code == RefusalCode.Timeout => ControlException.Late(failure.Reason),
        null => ControlException.Conflict(failure.Reason, failure.Code),
        { } cause when cause.Message == failure.Reason => cause,
        ControlException cause => cause.With(failure.Reason),
        { } cause => ControlException.Unavailable(failure.Reason, cause),
    };

    /// <summary>Labels name hosts, so a clone must not keep the original's name, nor its public address.</summary>
    private void ChangeIdentity(FormerSelf former)
    {
        string name = context.Identities.Read()!.Name;
        if (former.IsClone)
        {
            string hostname = System.Net.Dns.GetHostName();
            name = hostname == name ? $"{name.Split('.')[0]}-{former.Successor.ToShortString()[..4]}" : hostname;
            presence.Rows.ForgetExternal();
        }

        context.Identities.Change(former, name, context.Machine);
    }

    private async Task<object?> ExecuteAsync(HostStep step, CancellationToken cancellation)
    {
        switch (step)
        {
            case HostStep.CreateIdentity create:
                CreateIdentity!(create.Rows);
                return null;
            case HostStep.ChangeIdentity change:
                ChangeIdentity(change.Former);
                return null;
            case HostStep.Start:
                return await presence.StartAsync(cancellation);
            case HostStep.Shutdown shutdown:
                await presence.StopAsync(shutdown.IsRestart);
                return null;
            case HostStep.Commit commit:
                context.Store.Commit([commit.Row]);
                return null;
            case HostStep.EndBootstrap:
                if (context.Settings.Bootstrap is not null)
                {
                    new BootstrapRows(context.Store).MarkLeft();
                }

                return null;
            case HostStep.Erase:
                StateEraser.Erase(context.Store, context.Settings.StateDirectory);
                return null;
            case HostStep.AskMesh ask:
                return await presence.Mesh().Parts.Mesh
                    .AskAsync<object>("the mesh state", ask.Request, ask.Timeout, cancellation);
            case HostStep.AskMembership ask:
                return await presence.Mesh().Parts.Membership
                    .AskAsync<object>("the membership actor", ask.Request, ask.Timeout, cancellation);
            case HostStep.ReadStanding read:
                await Task.Delay(read.Delay, cancellation);
                return await presence.StandingAsync(cancellation);
            case HostStep.Connect connect:
                return await ConnectAsync(connect.Address) == SocketError.Success;
            case HostStep.ExplainSilence silent:
                SocketError tcp = await ConnectAsync(silent.Address);
                return JoinFailure.Explain(silent.Address, presence.Mesh().Underlay.Address, tcp);
            case HostStep.Warn warning:
                context.System.Log.Warning("{0}", warning.Text);
                return null;
            default:
                throw new InvalidOperationException($"the daemon cannot execute {step}");
        }

        Task<SocketError> ConnectAsync(IPEndPoint to) => context.Adapters.Diagnostics.ConnectAsync(to, cancellation);
    }
}
