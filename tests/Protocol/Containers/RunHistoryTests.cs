using MeshNet.Protocol.Containers;

namespace MeshNet.Protocol.Tests.Containers;

public sealed class RunHistoryTests
{
    private const int ExitCode = 143;

    [Theory]
    [InlineData("start die", ExitCode)]
    [InlineData("start HUP die", ExitCode)]
    [InlineData("start TERM die", 0)]
    [InlineData("start TERM die stop", 0)]
    [InlineData("start TERM stop die", 0)]
    [InlineData("start HUP die stop", 0)]
    [InlineData("start HUP stop die", 0)]
    [InlineData("start TERM die stop start die", ExitCode)]
    [InlineData("start TERM stop die start die", ExitCode)]
    public void A_stop_is_no_crash_in_either_order_of_its_events_and_excuses_no_later_one(string events, int code)
    {
        RunHistory history = RunHistory.None;
        foreach (string name in events.Split(' '))
        {
            history = history.After(EventOf(name), stopSignal: null, TimeSpan.Zero);
        }

        Assert.Equal(code, history.Exit!.ErrorCode);
    }

    private static EngineEvent EventOf(string name) => name switch
    {
        "start" => Of(EngineEventKind.ContainerStarted),
        "stop" => Of(EngineEventKind.ContainerStopped),
        "die" => Of(EngineEventKind.ContainerDied) with { ExitCode = ExitCode },
        _ => Of(EngineEventKind.ContainerSignalled) with { Signal = name == "TERM" ? 15 : 1 },
    };

    private static EngineEvent Of(EngineEventKind kind) => new(kind, "", "", "web", 0);
}
