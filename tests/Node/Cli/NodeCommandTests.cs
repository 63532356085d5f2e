using System.CommandLine;
using MeshNet.Node.Commands;

namespace MeshNet.Node.Tests.Cli;

public sealed class NodeCommandTests
{
    /// <summary>After System.CommandLine's two seconds the process would be gone in the middle of its end.</summary>
    [Theory]
    [InlineData("node", true)]
    [InlineData("node --state-dir /var/lib/meshnet", true)]
    [InlineData("node ls", false)]
    [InlineData("status", false)]
    public void Only_the_daemon_has_all_the_time_it_needs_to_end(string line, bool hasNoTimeout)
    {
        ParseResult asked = CommandTree.Create().Parse(line);

        Assert.Empty(asked.Errors);
        Assert.Equal(hasNoTimeout, NodeCommand.Invocation(asked).ProcessTerminationTimeout == Timeout.InfiniteTimeSpan);
    }
}
