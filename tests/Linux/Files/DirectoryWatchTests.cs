using System.Collections.Concurrent;
using System.Diagnostics;
using MeshNet.Linux.Files;

namespace MeshNet.Linux.Tests.Files;

public sealed class DirectoryWatchTests : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    private readonly string _root = Directory.CreateTempSubdirectory("mn-watch-").FullName;
    private readonly BlockingCollection<string> _arrived = [];
    private readonly DirectoryWatch _watch;

    public DirectoryWatchTests() =>
        _watch = DirectoryWatch.Open(_arrived.Add, () => _arrived.Add("lost"), failure => _arrived.Add(failure.Message));

    public void Dispose()
    {
        _watch.Dispose();
        _arrived.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public void What_comes_to_be_in_any_of_its_directories_is_told()
    {
        string inner = Directory.CreateDirectory(Path.Combine(_root, "inner")).FullName;
        Assert.True(_watch.Add(_root));
        Assert.True(_watch.Add(inner));
        Directory.CreateDirectory(Path.Combine(_root, "größe"));
        File.WriteAllText(Path.Combine(inner, "file"), "");
        Directory.Move(Path.Combine(_root, "größe"), Path.Combine(inner, "moved"));
        Assert.Equal(
            [Path.Combine(_root, "größe"), Path.Combine(inner, "file"), Path.Combine(inner, "moved")], Enumerable.Range(0, 3).Select(_ => Next()));
    }

    [Fact]
    public void A_signal_to_its_thread_does_not_end_it()
    {
        Assert.True(_watch.Add(_root));
        string threads = $"grep -sl 'directory watch' /proc/{Environment.ProcessId}/task/*/comm | cut -d/ -f5";
        foreach (string name in new[] { "first", "second" })
        {
            using Process signal = Process.Start("sh", ["-c", $"kill -CHLD $({threads})"]);
            signal.WaitForExit();
            File.WriteAllText(Path.Combine(_root, name), "");
            Assert.Equal(Path.Combine(_root, name), Next());
        }
    }

    [Fact]
    public void A_directory_that_is_not_there_cannot_be_watched()
    {
        Assert.False(_watch.Add(Path.Combine(_root, "none")));
        File.WriteAllText(Path.Combine(_root, "file"), "");
        Assert.False(_watch.Add(Path.Combine(_root, "file")));
    }

    [Fact]
    public void A_directory_that_was_made_anew_is_watched_again()
    {
        string inner = Directory.CreateDirectory(Path.Combine(_root, "inner")).FullName;
        Assert.True(_watch.Add(inner));
        Directory.Delete(inner);
        Directory.CreateDirectory(inner);
        Assert.True(_watch.Add(inner));
        Directory.CreateDirectory(Path.Combine(inner, "one"));
        Assert.Equal(Path.Combine(inner, "one"), Next());
    }

    [Fact]
    public void One_that_watches_nothing_ends_too()
    {
        using DirectoryWatch idle = DirectoryWatch.Open(_arrived.Add, () => { }, failure => _arrived.Add(failure.Message));
        idle.Dispose();
        Assert.Throws<ObjectDisposedException>(() => idle.Add(_root));
    }

    /// <summary>Whoever ends the watch gives away next what it told.</summary>
    [Fact]
    public void Nothing_is_told_any_more_once_it_has_ended()
    {
        using ManualResetEventSlim telling = new();
        bool told = false;
        DirectoryWatch watch = DirectoryWatch.Open(
            _ =>
            {
                telling.Set();
                // A listener that takes its time, longer than an end that does not wait for it.
                Thread.Sleep(TimeSpan.FromMilliseconds(200));
                Volatile.Write(ref told, true);
            },
            () => { },
            failure => _arrived.Add(failure.Message));
        Assert.True(watch.Add(_root));
        Directory.CreateDirectory(Path.Combine(_root, "one"));
        Assert.True(telling.Wait(Deadline));
        watch.Dispose();
        Assert.True(Volatile.Read(ref told));
    }

    [Fact]
    public void A_listener_can_end_it()
    {
        DirectoryWatch? watch = null;
        watch = DirectoryWatch.Open(
            path =>
            {
                watch!.Dispose();
                _arrived.Add(path);
            },
            () => { },
            failure => _arrived.Add(failure.Message));
        Assert.True(watch.Add(_root));
        Directory.CreateDirectory(Path.Combine(_root, "one"));
        Assert.Equal(Path.Combine(_root, "one"), Next());
    }

    private string Next() => _arrived.TryTake(out string? path, Deadline) ? path : "nothing";
}
