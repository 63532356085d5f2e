using MeshNet.Cli.Keys;

namespace MeshNet.Node.Tests.Cli;

public sealed class OwnCommandLineTests
{
    private static string[] Arguments => File.ReadAllText("/proc/self/cmdline").TrimEnd('\0').Split('\0');

    [Fact]
    public void What_is_hidden_stands_in_the_process_list_no_more()
    {
        string[] before = Arguments;
        OwnCommandLine.Hide("nothing that stands there");
        Assert.Equal(before, Arguments);
        Assert.True(OwnCommandLine.Shows(before[^1]));

        OwnCommandLine.Hide(before[^1]);

        Assert.False(OwnCommandLine.Shows(before[^1]));
        Assert.Equal([.. before.Select(argument => argument == before[^1] ? new string('x', argument.Length) : argument)], Arguments);
    }
}
