using MeshNet.Hosting.Service;

namespace MeshNet.Node.Tests.Doctor;

public sealed class PlatformTests
{
    [Theory]
    [InlineData("4.19.0.27", "4.19")]
    [InlineData("5.9.16.0", "5.9")]
    public void An_old_kernel_is_named_beside_the_minimum(string kernel, string shown) => Assert.Contains(
        $"Linux {shown}, and MeshNet needs 5.10 or later",
        Platform.KernelProblem(Version.Parse(kernel))?.Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("5.10.0.0")]
    [InlineData("6.1.0.40")]
    public void The_minimum_kernel_and_later_ones_are_no_problem(string kernel) =>
        Assert.Null(Platform.KernelProblem(Version.Parse(kernel)));
}
