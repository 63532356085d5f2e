using MeshNet.Actors.Dns;
using MeshNet.Actors.Health;
using MeshNet.Protocol.Services;

namespace MeshNet.Actors.Services;

/// <summary>Reports the services for which the operator must decide who answers.</summary>
public sealed class ServicesActor : CoalescingActor, IWithTimers
{
    /// <summary>How long an ambiguous name is reported after its last lookup.</summary>
    private static readonly TimeSpan s_askedFor = TimeSpan.FromMinutes(2);

    private readonly IActorRef _mesh;
    private readonly ServiceCheck _check = new();
    private readonly ProblemReporter _reporter = new(Context.System);
    private readonly List<AmbiguousNameAsked> _asked = [];
    private MeshView? _view;

    public ServicesActor(IActorRef mesh)
    {
        _mesh = mesh;
        ReceiveNewest<MeshView>(OnView);
        Receive<AmbiguousNameAsked>(OnAsked);
        Receive<Expired>(expired =>
        {
            _asked.Remove(expired.Asked);
            Report();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<AmbiguousNameAsked>(Self);
        Context.System.EventStream.Subscribe<MeshView>(Self);
        _mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop() => _reporter.Clear();

    private void OnView(MeshView view)
    {
        _view = view;
        if (_check.Follow(view))
        {
            Report();
        }
    }

    private void OnAsked(AmbiguousNameAsked asked)
    {
        Timers.StartSingleTimer(asked, new Expired(asked), s_askedFor);
        _asked.Remove(asked);
        _asked.Add(asked);
        Report();
    }

    private void Report() => _reporter.Report(_check.Problems().Concat(_asked.SelectMany(ProblemOf)));

    private IEnumerable<Problem> ProblemOf(AmbiguousNameAsked asked)
    {
        if (_view?.Networks.GetValueOrDefault(asked.Network) is not { } network)
        {
            return [];
        }

        ServiceAnswer answer = ServiceDirectory.Of(network).Resolve(new(_view.Self), asked.Name);
        (string, string, string) values = (asked.Name, network.Record.Name, answer.Alternatives());
        return answer.Reason == NameReason.Ambiguous
            ? [ServiceProblems.Ambiguous.Raise($"{asked.Name}.{network.Record.Name}", values)]
            : [];
    }

    private sealed record Expired(AmbiguousNameAsked Asked);
}
