namespace MeshNet.Linux.Host;

/// <summary>A thread's scheduler time slice (sched_setattr(2)). Before Linux 6.12 it cannot be set per thread.</summary>
internal static unsafe class TimeSlice
{
    private const ulong ShortestNanoseconds = 100_000;

    /// <summary>SCHED_FLAG_KEEP_POLICY of linux/sched.h.</summary>
    private const ulong KeepPolicy = 0x08;

    private static readonly long s_number = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 314 : 274;

    /// <summary>Lets the calling thread preempt others when it wakes, without waiting for their slice to end. Its CPU share stays the same.</summary>
    /// <returns>False if the kernel refused; the thread is then unchanged.</returns>
    public static bool TryShorten()
    {
        Attributes attributes = new((uint)sizeof(Attributes), Flags: KeepPolicy, Nice: LibcAdditions.nice(0), Runtime: ShortestNanoseconds);
        return LibcAdditions.syscall(s_number, 0, &attributes, 0) == 0;
    }

    /// <summary>struct sched_attr.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Attributes(
        uint Size, uint Policy = 0, ulong Flags = 0, int Nice = 0, uint Priority = 0, ulong Runtime = 0, ulong Deadline = 0, ulong Period = 0);
}
