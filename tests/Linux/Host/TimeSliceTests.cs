using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Tests.Host;

public sealed class TimeSliceTests
{
    [Fact]
    public void A_thread_with_short_slices_is_as_nice_as_before()
    {
        (int before, bool isShort, int after) = DedicatedThread.Run(() => (LibcAdditions.nice(3), TimeSlice.TryShorten(), LibcAdditions.nice(0)));
        Assert.Equal((true, before), (isShort, after));
    }
}
