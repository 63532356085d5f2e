using System.Diagnostics;
using static MeshNet.Linux.Interop.LibcAdditions;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Processes;

/// <summary>
/// Stops a process's main thread with ptrace until this is disposed of. The kernel resumes it when the tracing thread exits, so the hold outlives neither its
/// timeout nor this process.
/// </summary>
public sealed class ProcessHold : IDisposable
{
    private const int StackBytes = 256 * 1024;

    /// <summary>A thread stops when it next leaves the kernel, which takes microseconds unless it waits for a disk.</summary>
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly int _process;
    private volatile bool _hasExpired;
    private readonly TimeSpan _limit;
    private readonly TaskCompletionSource _taken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ProcessHold(int process, TimeSpan limit)
    {
        _process = process;
        _limit = limit;
    }

    /// <summary>True once the process has resumed because the hold timed out.</summary>
    public bool HasExpired => _hasExpired;

    /// <summary>Returns once the process is stopped.</summary>
    /// <param name="process">The process id.</param>
    /// <param name="limit">The timeout, after which the process resumes in any case.</param>
    /// <exception cref="SystemCallException">It has ended, or the kernel forbids it.</exception>
    public static async Task<ProcessHold> TakeAsync(int process, TimeSpan limit)
    {
        ProcessHold hold = new(process, limit);
        // Only the tracing thread can resume the process.
        new Thread(hold.Run, StackBytes) { IsBackground = true, Name = "process hold" }.Start();
        await hold._taken.Task;
        return hold;
    }

    public void Dispose() => _release.TrySetResult();

    private void Run()
    {
        if (ptrace(PTRACE_SEIZE, _process, 0, 0) != 0 || ptrace(PTRACE_INTERRUPT, _process, 0, 0) != 0)
        {
            _taken.SetException(new SystemCallException($"hold process {_process}", errno));
            return;
        }

        long begin = Stopwatch.GetTimestamp();
        Change change;
        while (!(change = Poll()).Happened)
        {
            if (Stopwatch.GetElapsedTime(begin) > StopLimit)
            {
                // The kernel detaches when this thread exits.
                _taken.SetException(new SystemCallException($"hold process {_process}", ETIMEDOUT));
                return;
            }
            _release.Task.Wait(1);
        }
        if (change.HasEnded)
        {
            _taken.SetException(new SystemCallException($"hold process {_process}", ESRCH));
            return;
        }
        _taken.SetResult();
        // The parent is notified of the process's exit only after this thread has detached.
        bool isReleased = false;
        while (!isReleased && Stopwatch.GetElapsedTime(begin) < _limit && !Poll().HasEnded)
        {
            isReleased = _release.Task.Wait(Pause);
        }

        _hasExpired = !isReleased && Stopwatch.GetElapsedTime(begin) >= _limit;
        _ = ptrace(PTRACE_DETACH, _process, 0, change.Signal);
    }

    /// <summary>Polls the process's state, without consuming the status that its parent waits for.</summary>
    private unsafe Change Poll()
    {
        byte* info = stackalloc byte[SiginfoBytes];
        new Span<byte>(info, SiginfoBytes).Clear();
        return waitid(P_PID, _process, info, WSTOPPED | WEXITED | WNOHANG | WNOWAIT | __WNOTHREAD | __WALL) == 0 && *(int*)(info + SiginfoProcess) == _process
            ? new(true, *(int*)(info + SiginfoCode), *(int*)(info + SiginfoStatus))
            : default;
    }

    /// <param name="Status">For a stopped process: the signal in the lowest 8 bits, and the ptrace event, if any, above.</param>
    private readonly record struct Change(bool Happened, int Code, int Status)
    {
        public bool HasEnded => Happened && Code != CLD_TRAPPED;

        /// <summary>The signal that stopped the process and must still be delivered; 0 when we stopped it.</summary>
        public int Signal => Status >> 8 == PTRACE_EVENT_STOP ? 0 : Status & 0xff;
    }
}
