using Akka.Actor;
using MeshNet.Actors.Health;
using MeshNet.Contracts;
using MeshNet.Daemon.Health;
using MeshNet.Docker.Import.Bridges;
using MeshNet.Features.Import;
using MeshNet.Hosting.Configuration;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Import;

/// <summary>What the daemon does with the records that it finds at its start, while Docker is down.</summary>
public sealed class ImportsTests
{
    [Theory]
    [InlineData(false, "import-unfinished", "interrupted while stopping web")]
    [InlineData(true, "import-record-unreadable", "other.json is damaged")]
    public async Task An_unfinished_or_damaged_record_is_a_problem_and_no_other_import_begins(
        bool isDamaged, string code, string words)
    {
        using TemporaryDirectory state = new();
        LocalNetwork bridge = FakeConversionHost.WithBridge("10.9.0.0/24").Networks[0];
        new ConversionStore(state.Path).Write(new(bridge, []) { Step = "stopping web" });
        if (isDamaged)
        {
            await File.WriteAllTextAsync($"{state.Path}/imports/other.json", "{");
        }

        Imports imports = new(SettingsLoader.LoadAll(
            null,
            new SettingOverride("state-dir", state.Path, "the test"),
            new SettingOverride("run-dir", state.Path, "the test"),
            new SettingOverride("docker-socket", $"{state.Path}/docker.sock", "the test")).Settings);
        using ActorSystem system = ActorSystem.Create("imports");
        using CancellationTokenSource stop = new(TimeSpan.FromMinutes(1));
        Task running = imports.RunAsync(system, _ => throw ControlException.NotInMesh(), stop.Token);
        while (ProblemFilter.Shown(ProblemBoard.Of(system), []).IsEmpty)
        {
            await Task.Delay(10, stop.Token);
        }

        Problem problem = Assert.Single(ProblemFilter.Shown(ProblemBoard.Of(system), []));
        Assert.Equal(code, problem.Type.Code);
        Assert.Contains(words, problem.Message, StringComparison.Ordinal);
        Assert.Equal(RefusalCode.Busy, Assert.Throws<ControlException>(() => imports.Begin(new("other"))).Code);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }
}
