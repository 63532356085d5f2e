using MeshNet.Dns;

namespace MeshNet.Node.Tests.Dns;

public sealed class SandboxWatchTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly string _directory = Directory.CreateTempSubdirectory("mn-t-").FullName;
    private readonly SandboxWatch _watch = new();

    [Fact]
    public async Task Each_new_sandbox_file_ends_the_wait_for_one()
    {
        foreach (string name in new[] { "first", "second" })
        {
            Task next = _watch.NextFileIn(_directory)!;
            Assert.False(next.IsCompleted);
            await File.WriteAllTextAsync(Path.Combine(_directory, name), "");
            await next.WaitAsync(Timeout);
        }
    }

    [Fact]
    public void A_sandbox_directory_that_does_not_exist_yet_must_be_polled() => Assert.Null(_watch.NextFileIn(Path.Combine(_directory, "netns")));

    [Fact]
    public void A_watch_that_ends_sends_its_callers_back_to_polling()
    {
        Task next = _watch.NextFileIn(_directory)!;
        _watch.Dispose();

        Assert.True(next.IsCompleted);
        Assert.Null(_watch.NextFileIn(_directory));
    }

    public void Dispose()
    {
        _watch.Dispose();
        Directory.Delete(_directory, recursive: true);
    }
}
