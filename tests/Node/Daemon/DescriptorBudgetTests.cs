using MeshNet.Hosting.Service;

namespace MeshNet.Node.Tests.Daemon;

public sealed class DescriptorBudgetTests
{
    [Theory]
    [InlineData(256)]
    [InlineData(1024)]
    [InlineData(524_288)]
    [InlineData(int.MaxValue)]
    public void All_that_others_can_open_leaves_over_a_third_of_the_limit(int limit)
    {
        DescriptorBudget budget = new(limit);
        long taken = (2L * budget.IngressConnections) + (2L * budget.DnsConnections) + budget.UpstreamQueries + budget.ManagementConnections + budget.GossipConnections
            + budget.DockerApiConnections;
        Assert.InRange(taken, 1, limit * 5L / 8);
    }

    [Fact]
    public void A_problem_comes_before_the_descriptors_run_out()
    {
        Assert.Null(new DescriptorBudget(1000).Problem(open: 899));
        Assert.Contains("LimitNOFILE=", new DescriptorBudget(1000).Problem(open: 900)?.Message, StringComparison.Ordinal);
    }
}
