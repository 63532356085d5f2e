namespace MeshNet.Node.Tests.Cli;

/// <summary>What the shells' completions ask for: the line up to the cursor, and its length.</summary>
public sealed class CompletionTests
{
    [Theory]
    [InlineData("meshnet network i", "inspect")]
    [InlineData("meshnet log-level ", "warning")]
    [InlineData("meshnet import --from ", "swarm")]
    public void The_program_says_what_can_follow(string line, string expected)
    {
        using StringWriter output = new();
        Assert.Equal(0, CommandTree.Create().Parse([$"[suggest:{line.Length}]", line]).Invoke(new() { Output = output }));
        Assert.Contains(expected, output.ToString().Split(Environment.NewLine));
    }
}
