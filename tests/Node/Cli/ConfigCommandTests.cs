using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Cli;

public sealed class ConfigCommandTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly StringWriter _output = new();
    private readonly StringWriter _error = new();

    private string Settings => Path.Combine(_directory.Path, "meshnet.conf");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_file_that_can_be_used_is_told_with_what_it_sets()
    {
        Assert.Equal(0, Check("meshnet { gossip-port = 7950, management { token = open-sesame-0123456789 } }"));
        Assert.StartsWith($"{Settings} can be used, and sets:", _output.ToString(), StringComparison.Ordinal);
        Assert.Contains($"7950 ", _output.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", _output.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("vxlan-port", _output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_without_settings_changes_nothing()
    {
        Assert.Equal(0, Check("# nothing yet"));
        Assert.Equal($"{Settings} can be used, and changes nothing", _output.ToString().TrimEnd());
    }

    [Theory]
    [InlineData("meshnet { gosip-port = 7950 }", "gossip-port")]
    [InlineData("meshnet { gossip-port = 99999 }", "gossip-port")]
    [InlineData("meshnet { gossip-port = 7950", "meshnet.conf:1:")]
    public void What_is_wrong_in_a_file_is_an_error_that_names_it(string text, string named)
    {
        Assert.Equal(1, Check(text));
        Assert.StartsWith("meshnet: ", _error.ToString(), StringComparison.Ordinal);
        Assert.Contains(named, _error.ToString(), StringComparison.Ordinal);
        Assert.Empty(_output.ToString());
    }

    [Fact]
    public void A_file_that_is_missing_is_named()
    {
        Assert.Equal(1, Run());
        Assert.Contains(Settings, _error.ToString(), StringComparison.Ordinal);
    }

    private int Check(string text)
    {
        File.WriteAllText(Settings, text);
        return Run();
    }

    private int Run() => CommandTree.Create().Parse(["config", "check", Settings]).Invoke(new() { Error = _error, Output = _output });
}
