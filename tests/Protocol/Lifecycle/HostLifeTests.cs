using MeshNet.Protocol.Lifecycle;

namespace MeshNet.Protocol.Tests.Lifecycle;

public sealed class HostLifeTests
{
    [Theory]
    [InlineData(HostPhase.Leaving)]
    [InlineData(HostPhase.Left)]
    [InlineData(HostPhase.Quarantined)]
    [InlineData(HostPhase.Removed)]
    public void A_host_on_its_way_out_never_becomes_a_member_again(HostPhase phase)
    {
        HostLife life = new();
        life.MoveTo(phase);

        Assert.Throws<InvalidOperationException>(() => life.MoveTo(HostPhase.Member));
        Assert.Equal(phase, life.Phase);
    }

    [Fact]
    public void Only_a_host_that_nobody_depends_on_may_be_erased() => Assert.Equal(
        [HostPhase.Joining, HostPhase.Left, HostPhase.Removed],
        Enum.GetValues<HostPhase>().Where(phase => HostLife.Allows(phase, HostPhase.Outside)));
}
