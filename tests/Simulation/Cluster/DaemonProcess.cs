using Akka.Actor;
using MeshNet.Actors.Gossip;
using MeshNet.Protocol.Lifecycle.Procedures;

namespace MeshNet.Simulation.Cluster;

/// <summary>One run of a host's daemon. It executes the product's procedures in virtual time.</summary>
internal sealed class DaemonProcess(World world, Host host)
{
    public static readonly ProcedureTimes Times = new();
    public static readonly StepFailure Gone = new("the daemon does not answer", RefusalCode.Unavailable);

    private static readonly TimeSpan s_pausePoll = TimeSpan.FromMilliseconds(100);

    private readonly List<TaskCompletionSource<StepFailure?>> _running = [];
    private bool _isKilled;

    public HostLife Life { get; } = new();

    public bool IsPaused { get; set; }

    /// <param name="then">Runs at the procedure's end, unless the daemon is killed first.</param>
    /// <returns>Null for success.</returns>
    public Task<StepFailure?> Run(HostProcedure procedure, Action<StepFailure?>? then = null)
    {
        TaskCompletionSource<StepFailure?> outcome = new();
        _running.Add(outcome);
        Continue(null);
        return outcome.Task;

        void Continue(object? answer)
        {
            if (_isKilled || host.IsCut)
            {
                return;
            }

            if (IsPaused)
            {
                world.Loop.Schedule(s_pausePoll, () => Continue(answer));
            }
            else if (procedure.Advance(answer, world.Now) is { } step)
            {
                host.BeforeStep?.Invoke(step);
                if (!_isKilled)
                {
                    Execute(step, Continue);
                }
            }
            else
            {
                _running.Remove(outcome);
                then?.Invoke(procedure.Failure);
                outcome.SetResult(procedure.Failure);
            }
        }
    }

    public void Kill()
    {
        _isKilled = true;
        world.Loop.Schedule(TimeSpan.Zero, () => _running.ForEach(outcome => outcome.SetResult(Gone)));
    }

    /// <param name="then">Gets the answer, or a <see cref="StepFailure"/>.</param>
    public void Ask(IActorRef? actor, object question, TimeSpan timeout, Action<object?> then)
    {
        if (actor is null)
        {
            then(new StepFailure("this host is not in a mesh", RefusalCode.NotInMesh));
            return;
        }

        _ = world.Loop.Ask<object>(actor, question, timeout).ContinueWith(
            asked => Deliver(AnswerOf(asked), then),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    private static object AnswerOf(Task<object> asked) => asked switch
    {
        { Exception: { } late } => new StepFailure(late.InnerException!.Message, RefusalCode.Timeout),
        { Result: Refused refused } => new StepFailure(refused.Reason, refused.Code),
        { Result: GossipStatus status } => status.Standing,
        _ => asked.Result,
    };

    /// <summary>A task's continuation would swallow the exception of a forbidden transition.</summary>
    private void Deliver(object answer, Action<object?> then)
    {
        try
        {
            if (!_isKilled)
            {
                then(answer);
            }
        }
        catch (Exception unexpected)
        {
            world.Report(new("procedure", $"{host.Name}: {unexpected}"));
        }
    }

    private void Execute(HostStep step, Action<object?> then)
    {
        switch (step)
        {
            case HostStep.Start:
                host.StartActors(then);
                break;
            case HostStep.AskMesh ask:
                Ask(host.Parts?.Mesh, ask.Request, ask.Timeout, then);
                break;
            case HostStep.AskMembership ask:
                Ask(host.Parts?.Membership, ask.Request, ask.Timeout, then);
                break;
            case HostStep.ReadStanding read:
                world.Loop.Schedule(read.Delay, () => Ask(host.Parts?.Mesh, new GetGossipStatus(), Times.Answer, then));
                break;
            case HostStep.Connect connect:
                then(world.Members.Any(other => other.Address.Equals(connect.Address) && Accepts(other)));
                break;
            default:
                then(Change(step));
                break;
        }
    }

    private bool Accepts(Host other) => other.IsUp && world.Underlay.IsOpen(host.Index, other.Index);

    /// <summary>A simulated host has no seeds, and nobody reads its explanations.</summary>
    private StepFailure? Change(HostStep step)
    {
        Action? change = step switch
        {
            HostStep.CreateIdentity create => () => host.CreateIdentity(create.Rows),
            HostStep.ChangeIdentity next => () => host.ChangeIdentity(next.Former),
            HostStep.Commit commit => () => host.Disk.Commit([commit.Row]),
            HostStep.Shutdown => host.StopActors,
            HostStep.Erase => host.Erase,
            HostStep.EndBootstrap or HostStep.ExplainSilence or HostStep.Warn => null,
            _ => throw new InvalidOperationException($"the simulator cannot execute {step}"),
        };
        try
        {
            change?.Invoke();
            return null;
        }
        catch (StoreException refused)
        {
            return new(refused.Message, RefusalCode.StoreUnwritable);
        }
    }
}
