using System.Text;
using MeshNet.Docker.Import.Bridges;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Import;

public sealed class ComposeFileTests
{
    [Theory]
    [InlineData("networks:\n  proxy:\n    name: proxy\n    external: true # shared\n", "true")]
    [InlineData("networks:\r\n  'proxy': {name: proxy, external: true}\r\n", "true")]
    [InlineData("networks:\n  proxy:\n    external: false\n", "false")]
    [InlineData("networks:\n  proxy:\n    # external: true\n  other:\n    external: true\n", null)]
    [InlineData("networks:\n  proxy:\n    labels:\n      external: true\n", null)]
    [InlineData("networks:\n  proxy: {labels: {a: b, external: true}}\n", null)]
    [InlineData("volumes:\n  proxy:\n    external: true\n", null)]
    [InlineData("services:\n  networks:\n    proxy:\n      external: true\n", null)]
    public void Only_the_networks_own_setting_counts(string yaml, string? value) =>
        Assert.Equal(value, ComposeFile.ExternalIn(yaml, "proxy"));

    [Fact]
    public void A_damaged_file_is_read()
    {
        byte[] sample = [.. "networks:\n  proxy: {external: true}\n  other:\n    external: true\n"u8];
        foreach (Random random in Fuzz.Rounds())
        {
            string damaged = Encoding.UTF8.GetString(Fuzz.Damage(random, sample));
            Assert.Contains(ComposeFile.ExternalIn(damaged, "proxy") ?? "", damaged, StringComparison.Ordinal);
        }
    }
}
