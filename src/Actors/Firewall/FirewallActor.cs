using MeshNet.Actors.Health;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Firewall;

/// <summary>
/// Watches the host's firewall, which Docker and the operator change without notice. It has the reconcilers restore our rules, and reports what they cannot
/// restore. It polls, because iptables-legacy sends no events.
/// </summary>
internal sealed class FirewallActor : TaskActor, IWithTimers, IBlocks
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);

    /// <summary>While nothing changes and nothing is wrong, only every fourth poll sends packets.</summary>
    private const int PollsPerCheck = 4;

    private const string Subject = "firewall";

    private readonly IHostFirewall _firewall;
    private readonly ProblemReporter _problems = new(Context.System);
    private ImmutableArray<PortRange> _proxied = [];
    private LocalContainers _containers = LocalContainers.None;
    private string? _layout;
    private bool _hadChanged;
    private bool _isFailing;
    private bool _isChecking;
    private int _polls;

    public FirewallActor(IHostFirewall firewall)
    {
        _firewall = firewall;
        Receive<ProxiedPorts>(open => _proxied = open.Ports);
        Receive<LocalContainers>(containers => _containers = containers);
        Receive<Poll>(_ => Try(OnPoll));
        Receive<Check>(_ =>
        {
            _isChecking = false;
            Try(() => Report(_firewall.Check(_proxied)));
        });
        Receive<Status.Failure>(failure => throw new InvalidOperationException("the firewall check failed", failure.Cause));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<ProxiedPorts>(Self);
        Context.SubscribeToContainers();
        Timers.StartPeriodicTimer(nameof(Poll), new Poll(), Interval);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _problems.Clear();
    }

    private void OnPoll()
    {
        string layout = _firewall.ReadLayout();
        bool hasChanged = layout != _layout;

        // Once more after a change: a second flush between two polls leaves the same layout as the first.
        if (hasChanged || _hadChanged)
        {
            Context.System.EventStream.Publish(new FirewallChanged());
        }

        (_layout, _hadChanged) = (layout, hasChanged);
        if ((++_polls % PollsPerCheck == 0 || hasChanged || _isFailing) && !_isChecking)
        {
            _isChecking = true;
            Await(_firewall.RefreshAsync(_containers), () => new Check(), defect => new Status.Failure(defect));
        }
    }

    private void Try(Action step)
    {
        KernelResult result = new();
        if (!result.Try(KernelObject.Rules, Subject, step))
        {
            Report([ReconcilerProblems.KernelError.Raise(Subject, (part: Subject, error: result.Faults[0].Message))]);
        }
    }

    private void Report(ImmutableArray<Problem> problems)
    {
        _isFailing = problems.Any(problem => problem.Type.Severity != Severity.Notice);
        _problems.Report(problems);
    }

    private sealed record Poll;

    private sealed record Check;
}

/// <summary>On the event stream: the host's firewall was changed, possibly by this daemon.</summary>
public sealed record FirewallChanged;

/// <summary>On the event stream after each pass of ingress: the host's ports that its containers must reach.</summary>
public sealed record ProxiedPorts(ImmutableArray<PortRange> Ports);

/// <summary>The host's firewall as containers experience it. Thread-safe. Kernel and iptables errors are thrown as for <see cref="KernelResult.Try"/>.</summary>
public interface IHostFirewall : IBlockingAdapter
{
    /// <summary>A text that is cheap to read, and changes when the firewall is flushed or its FORWARD chain is reordered.</summary>
    string ReadLayout();

    /// <summary>Asks the engine which of these can send probe packets. An unreachable engine is no failure.</summary>
    Task RefreshAsync(LocalContainers containers);

    /// <summary>Sends probe packets from containers, and names the cause where they are lost.</summary>
    ImmutableArray<Problem> Check(ImmutableArray<PortRange> ingress);

    /// <summary>Whether a probe packet from a container on this gateway bridge is lost, or leaves without NAT.</summary>
    bool LacksEgress(string bridge);
}
