namespace MeshNet.Protocol.Containers;

/// <summary>
/// How one of the engine's containers starts and ends. A <see cref="LocalContainer"/> lasts for one run, and this until
/// the container is removed. Times are on the monotonic clock.
/// </summary>
public sealed record RunHistory
{
    public static readonly RunHistory None = new();

    /// <summary>Docker ends its own back-off once a container has run this long.</summary>
    public static readonly TimeSpan Steady = TimeSpan.FromSeconds(10);

    /// <summary>A container that still runs this long after a stop signal has survived it.</summary>
    public static readonly TimeSpan StoppingMax = TimeSpan.FromMinutes(5);

    private const int Kill = 9;
    private const int Terminate = 15;

    /// <summary>So many crashes in a row are a loop, even if each run was steady.</summary>
    private const int CrashesOfLoop = 3;

    /// <summary>A crash after a longer run is no part of a loop.</summary>
    private static readonly TimeSpan s_loopRunMax = TimeSpan.FromMinutes(5);

    /// <summary>Null until the container has been looked up.</summary>
    public EngineContainer? Row { get; private init; }

    /// <summary>Counts its starts and exits.</summary>
    public int Transitions { get; private init; }

    /// <summary>Counts the changes of its name and networks.</summary>
    public int Edits { get; private init; }

    /// <summary>Its last exit, or the stop that followed it; null if this daemon has seen neither.</summary>
    public ContainerExit? Exit { get; private init; }

    /// <summary>Null while it does not run.</summary>
    public TimeSpan? RunsSince { get; private init; }

    /// <summary>Since when Docker restarts it; null if it has been stopped, or had recovered before its exit.</summary>
    public TimeSpan? RestartsSince { get; private init; }

    public bool IsInLoop => CrashedRuns.Length == CrashesOfLoop;

    /// <summary>A run of this length ends its restarts.</summary>
    public TimeSpan RecoveryTime => IsInLoop ? CrashedRuns.Select(run => 2 * run).Append(Steady).Max() : Steady;

    private TimeSpan? SignalledAt { get; init; }

    /// <summary>The lengths of its last runs, as far back as each has ended in a crash and a restart.</summary>
    private ValueArray<TimeSpan> CrashedRuns { get; init; } = [];

    /// <summary>Whether a signal stops any container, whatever its own stop signal.</summary>
    public static bool IsEnd(int signal) => signal is Terminate or Kill;

    /// <summary>Whether a signal is meant to stop a container, and not, for example, to reload it.</summary>
    /// <param name="stopSignal">The container's own; null if it has not been inspected.</param>
    public static bool IsStop(int signal, int? stopSignal) => IsEnd(signal) || signal == stopSignal;

    public bool IsSteady(TimeSpan now) => now - RunsSince >= Steady;

    public bool IsRestarting(TimeSpan now) => RestartsSince is not null && !HasRecovered(now);

    internal RunHistory After(EngineEvent happened, int? stopSignal, TimeSpan now) => happened.Kind switch
    {
        EngineEventKind.ContainerStarted =>
            this with { Transitions = Transitions + 1, RunsSince = now, SignalledAt = null },
        EngineEventKind.ContainerSignalled when IsStop(happened.Signal, stopSignal) => this with { SignalledAt = now },
        EngineEventKind.ContainerDied => AfterExit(happened.ExitCode, now),

        // Docker reports a stop before or after the exit.
        EngineEventKind.ContainerStopped => this with { Exit = new(now, ErrorCode: 0), SignalledAt = now },
        EngineEventKind.NetworkConnected or EngineEventKind.NetworkDisconnected or EngineEventKind.ContainerRenamed =>
            this with { Edits = Edits + 1 },
        _ => this,
    };

    /// <summary>Takes a newer row. One that says "restarting" may be older than the last start.</summary>
    internal RunHistory With(EngineContainer row, TimeSpan now)
    {
        bool isSame = (Row?.Name, Row?.Running, Row?.Restarting) == (row.Name, row.Running, row.Restarting)
            && Row!.References.SequenceEqual(row.References);
        RunHistory next = isSame ? this : this with { Row = row };
        return row switch
        {
            { Restarting: true } => next with { RestartsSince = RestartsSince ?? now },
            { Running: true } => next with { RunsSince = RunsSince ?? now },

            // No event tells of that exit.
            { IsLost: true } when (Row, Exit) is (null, null) || (RunsSince, SignalledAt) is (not null, null) =>
                next.AtRest() with { Exit = new(now, EngineContainer.LostCode) },
            _ => next.AtRest(),
        };
    }

    private RunHistory AtRest() => this with { RunsSince = null, RestartsSince = null, CrashedRuns = [] };

    private bool HasRecovered(TimeSpan now) => now - RunsSince >= RecoveryTime;

    private RunHistory AfterExit(int code, TimeSpan now)
    {
        int error = now - SignalledAt < StoppingMax ? 0 : code;
        TimeSpan run = now - (RunsSince ?? now);
        RunHistory next = this with
        {
            Transitions = Transitions + 1,
            Exit = new(now, error),
            RunsSince = null,
            RestartsSince = HasRecovered(now) ? null : RestartsSince,
            SignalledAt = null,
            CrashedRuns = error != 0 && run < s_loopRunMax ? [.. CrashedRuns.Append(run).TakeLast(CrashesOfLoop)] : [],
        };

        // After a steady run, Docker restarts a container too quickly for a listing to show it.
        return next.IsInLoop ? next with { RestartsSince = next.RestartsSince ?? now } : next;
    }
}

/// <param name="ErrorCode">0 unless it has crashed: a stop on purpose is no error, whatever its code.</param>
public sealed record ContainerExit(TimeSpan At, int ErrorCode);
