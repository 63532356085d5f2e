using MeshNet.Docker.Engine;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Docker;

public sealed class ContainerHostsFileTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("::ffff:10.71.0.5\tweb\n", "10.71.0.5       \tweb\n")]
    [InlineData("127.0.0.1\tlocalhost\n::ffff:10.1.0.5\tweb\nfd00::5\tweb\n::ffff:10.2.0.5\tweb\n", "127.0.0.1\tlocalhost\n10.1.0.5       \tweb\nfd00::5\tweb\n10.2.0.5       \tweb\n")]
    [InlineData("::1\tlocalhost\n10.1.0.5\tweb # ::ffff:10.1.0.5\n", "::1\tlocalhost\n10.1.0.5\tweb # ::ffff:10.1.0.5\n")]
    [InlineData("", "")]
    public void An_address_of_ipv4_is_written_as_one_and_nothing_moves(string written, string corrected)
    {
        string path = Path.Combine(_directory.Path, "hosts");
        File.WriteAllText(path, written);
        ContainerHostsFile.Correct(path);
        Assert.Equal(corrected, File.ReadAllText(path));
    }
}
