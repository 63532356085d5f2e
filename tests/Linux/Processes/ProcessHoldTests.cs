using System.Diagnostics;
using MeshNet.Linux.Processes;
using Tmds.Linux;

namespace MeshNet.Linux.Tests.Processes;

/// <summary>A child of a child: the runtime waits for its own children, and would take the news of them from whoever holds them.</summary>
public sealed class ProcessHoldTests : IAsyncLifetime
{
    private const string Script = "sh -c 'echo $$; read line; echo \"$line\"; read line' <&3 & wait $!; echo ended with $?";

    private static readonly TimeSpan Ample = TimeSpan.FromSeconds(60);

    private readonly Process _parent = Process.Start(new ProcessStartInfo("sh", ["-c", $"exec 3<&0; {Script}"])
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
    })!;

    private int _process;

    public async Task InitializeAsync() => _process = int.Parse((await Heard())!, CultureInfo.InvariantCulture);

    public Task DisposeAsync()
    {
        _parent.Kill(entireProcessTree: true);
        _parent.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_held_process_does_nothing_until_it_is_let_go()
    {
        using ProcessHold hold = await ProcessHold.TakeAsync(_process, Ample);
        Task<string?> answer = Say("hello");
        Assert.Equal('t', State());
        Assert.False(answer.IsCompleted);
        hold.Dispose();
        Assert.Equal("hello", await answer);
        Assert.False(hold.HasExpired);
    }

    [Fact]
    public async Task A_held_process_resumes_by_itself_after_the_limit()
    {
        using ProcessHold hold = await ProcessHold.TakeAsync(_process, TimeSpan.FromMilliseconds(20));
        Assert.Equal("hello", await Say("hello"));
        Assert.True(hold.HasExpired);
    }

    [Fact]
    public async Task A_process_can_be_held_again()
    {
        (await ProcessHold.TakeAsync(_process, Ample)).Dispose();
        Assert.True(Eventually.Holds(() => State() == 'S'));
        using ProcessHold again = await ProcessHold.TakeAsync(_process, Ample);
        Assert.Equal('t', State());
    }

    [Fact]
    public async Task One_that_is_killed_meanwhile_ends_at_once()
    {
        using ProcessHold hold = await ProcessHold.TakeAsync(_process, Ample);
        Assert.Equal(0, Command.Run("kill", ["-KILL", $"{_process}"], Ample).ExitCode);
        Assert.Equal("ended with 137", await Heard());
    }

    /// <summary>The signal that stopped it on the way is delivered, and no other.</summary>
    [Fact]
    public async Task A_signal_that_comes_meanwhile_is_not_lost()
    {
        using (ProcessHold hold = await ProcessHold.TakeAsync(_process, Ample))
        {
            Assert.Equal(0, Command.Run("kill", ["-TERM", $"{_process}"], Ample).ExitCode);
            Assert.Equal('t', State());
        }
        Assert.Equal("ended with 143", await Heard());
    }

    [Fact]
    public async Task A_process_that_has_ended_cannot_be_held()
    {
        using Process ended = Process.Start("true");
        await ended.WaitForExitAsync();
        SystemCallException failure = await Assert.ThrowsAsync<SystemCallException>(() => ProcessHold.TakeAsync(ended.Id, Ample));
        Assert.Equal(LibC.ESRCH, failure.Errno);
    }

    private async Task<string?> Say(string line)
    {
        await _parent.StandardInput.WriteLineAsync(line);
        await _parent.StandardInput.FlushAsync();
        return await Heard();
    }

    /// <summary>The next line. Half of what a hold may last: one that ends only by the limit is too late.</summary>
    private Task<string?> Heard() => _parent.StandardOutput.ReadLineAsync().WaitAsync(Ample / 2);

    /// <summary>The letter of /proc/PID/stat: t for one that is held, S for one that waits.</summary>
    private char State() => File.ReadAllText($"/proc/{_process}/stat").Split(") ")[1][0];
}
