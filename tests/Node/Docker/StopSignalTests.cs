using MeshNet.Docker.Engine;

namespace MeshNet.Node.Tests.Docker;

public sealed class StopSignalTests
{
    [Theory]
    [InlineData("", 15)]
    [InlineData("SIGTERM", 15)]
    [InlineData("quit", 3)]
    [InlineData("SIGWINCH", 28)]
    [InlineData("USR1", 10)]
    [InlineData("9", 9)]
    [InlineData("SIGRTMIN+3", 37)]
    [InlineData("RTMAX-1", 63)]
    [InlineData("RTMIN", 34)]
    [InlineData("SIGNOT", 0)]
    [InlineData("RTMIN+x", 0)]
    public void A_signal_has_its_number_by_every_name_that_docker_takes(string text, int number) => Assert.Equal(number, StopSignal.Parse(text));
}
