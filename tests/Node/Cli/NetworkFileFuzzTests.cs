using System.Text;
using MeshNet.Cli;
using MeshNet.Cli.Networks;
using MeshNet.Contracts;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Cli;

public sealed class NetworkFileFuzzTests
{
    [Fact]
    public void Damaged_files_and_durations_are_read_or_refused()
    {
        NetworkRow row = new("1", "a", "10.0.0.0/24", 1, 0, Internal: false, "open", "one");
        byte[] sound = """[{"Name":"a","Subnet":"10.0.0.0/24","FurtherSubnets":["10.1.0.0/24"],"Options":{"mtu":"1400"},"Internal":true},{"Name":"b"}]"""u8.ToArray();
        foreach (Random random in Fuzz.Rounds())
        {
            Fuzz.Takes<CliException>(Fuzz.Damage(random, sound), bytes => Assert.All(
                NetworkFile.Parse(Encoding.UTF8.GetString(bytes), "file"), network => Assert.DoesNotContain("", NetworkFile.Differences(network, row))));
            Fuzz.Takes<CliException>(Fuzz.Damage(random, "1h30m"u8), bytes => DurationOption.Parse("--wait", Encoding.UTF8.GetString(bytes)));
        }
    }
}
