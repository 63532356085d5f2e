namespace MeshNet.Lab.Tests;

public sealed class LongTextTests(DockerLab lab) : LabTest(lab)
{
    [Fact]
    public async Task Texts_beyond_the_limit_are_left_out_or_refused_and_all_else_goes_on()
    {
        string tooLong = new('a', 70_000);
        await CreateNetworkEverywhere("plain");

        await Node1.RunIdle("long", "--network", "plain", "--network-alias", tooLong, "--network-alias", "short");
        _ = (await Node1.CreateNetwork("labelled", "--label", $"k={tooLong}")).Output;

        await Eventually.Prints("the status tells of both", () => Node1.MeshNet("status"), text =>
            text.Contains("the alias 'aaa", StringComparison.Ordinal) && text.Contains("the label 'aaa", StringComparison.Ordinal));
        await Eventually.Becomes("the network is gone", Node1.Networks, networks => !networks.Contains("labelled"));
        await Eventually.Prints("the other alias answers", () => Node2.Docker("run", "--rm", "--network", "plain", "lab", "ping", "-c", "1", "-W", "2", "short"), _ => true);
    }
}
