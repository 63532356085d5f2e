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

    [Fact]
    public void The_address_of_each_join_is_corrected_when_Docker_writes_it()
    {
        string path = Path.Combine(_directory.Path, "hosts");
        File.WriteAllText(path, "");
        HostsFileWatch watch = new(TimeProvider.System);
        string? failure = null;

        foreach (string address in (string[])["10.1.0.5", "10.2.0.5"])
        {
            watch.Expect(path, address, reason => failure = reason);
            Append("127.0.0.1\tlocalhost\n");
            Append($"::ffff:{address}\tweb\n");
            Assert.True(SpinWait.SpinUntil(() => IsCorrected(address), TimeSpan.FromMinutes(1)), failure);
        }

        bool IsCorrected(string address) => File.ReadAllText(path).Contains($"\n{address} ", StringComparison.Ordinal);

        void Append(string line)
        {
            using StreamWriter file = new(new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite));
            file.Write(line);
        }
    }
}
