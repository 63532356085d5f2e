using MeshNet.Daemon.Http;

namespace MeshNet.Node.Tests.Api;

public sealed class SharedAnswersTests
{
    [Fact]
    public async Task Who_asks_the_same_meanwhile_gets_the_same_answer()
    {
        using SharedAnswers<int> answers = new(TimeSpan.FromHours(1));
        TaskCompletionSource<int> found = new();
        Task<int> first = answers.GetAsync("a", () => found.Task, default);
        Task<int> second = answers.GetAsync("a", () => Task.FromResult(2), default);
        Assert.False(second.IsCompleted);

        found.SetResult(1);

        Assert.Equal((1, 1, 3), (await first, await second, await answers.GetAsync("b", () => Task.FromResult(3), default)));
    }

    [Fact]
    public async Task An_old_answer_is_found_anew()
    {
        using SharedAnswers<int> answers = new(TimeSpan.Zero);
        Assert.Equal(1, await answers.GetAsync("a", () => Task.FromResult(1), default));
        Assert.Equal(2, await answers.GetAsync("a", () => Task.FromResult(2), default));
    }

    [Fact]
    public async Task A_failure_is_told_to_who_asked_and_kept_for_nobody()
    {
        using SharedAnswers<int> answers = new(TimeSpan.FromHours(1));
        await Assert.ThrowsAsync<IOException>(() => answers.GetAsync("a", () => Task.FromException<int>(new IOException()), default));
        Assert.Equal(2, await answers.GetAsync("a", () => Task.FromResult(2), default));
    }
}
