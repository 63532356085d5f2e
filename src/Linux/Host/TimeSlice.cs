namespace MeshNet.Linux.Host;

/// <summary>How long a thread may have a processor at a time (sched_setattr(2)). Linux before 6.12 has one length for all.</summary>
internal static unsafe class TimeSlice
{
    private const ulong ShortestNanoseconds = 100_000;

    /// <summary>SCHED_FLAG_KEEP_POLICY of linux/sched.h.</summary>
    private const ulong KeepPolicy = 0x08;

    private static readonly long s_number = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 314 : 274;

    /// <summary>When the calling thread wakes, it no longer waits until another has used up its slice. It gets no larger share for that.</summary>
    /// <returns>False when the kernel refused, and the thread is as it was.</returns>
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
