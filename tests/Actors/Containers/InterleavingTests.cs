using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Containers;

/// <summary>
/// Draws the order of what the plugin, Docker's API, its files and the kernel report, with a silent API, lost events,
/// restarts of both daemons and boots.
/// </summary>
public sealed class InterleavingTests : ModelHost
{
    private const int Steps = 400;

    private readonly List<string> _history = [];
    private readonly List<string> _violations = [];
    private (int Daemon, LocalContainers View) _published = (0, LocalContainers.None);
    private int _publications;

    public InterleavingTests()
    {
        TestProbe reader = CreateTestProbe("reader");
        reader.SetAutoPilot((_, view) => OnPublished((LocalContainers)view));
        Sys.EventStream.Subscribe(reader.Ref, typeof(LocalContainers));
        Kernel.Reconciled = CheckClosed;
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 150)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Restrictions_hold_and_nothing_else_is_held_back(int seed)
    {
        // With the test runner's context, a search that a step ends would go on in another thread.
        SynchronizationContext.SetSynchronizationContext(null);
        Random random = new(seed);
        CreatesProcessFirst = random.Next(2) == 0;
        IsApiUp = random.Next(2) == 0;
        StartDaemon();
        Create(random);
        for (int step = 0; step < Steps && _violations.Count == 0; step++)
        {
            Act(random);
            CheckClosed();
        }

        Settle();
        CheckSettled();
        string history = string.Join('\n', [.. Containers.Select(one => $"{one}"), .. _history]);
        Assert.True(_violations.Count == 0, $"{_violations.FirstOrDefault()}\n{history}");
    }

    private void Act(Random random)
    {
        ModelContainer container = Containers[random.Next(Containers.Count)];
        (string name, Action action) = random.Next(100) switch
        {
            < 1 => ("boot", () => RestartDaemon(isBoot: true)),
            < 3 => ("the daemon restarts", () => RestartDaemon(isBoot: false)),
            < 5 => ("the API comes or goes", () => SetApi(!IsApiUp)),
            < 6 => ("dockerd restarts", RestartDocker),
            < 10 when IsApiUp => ("listing", ListContainers),
            < 12 when Containers.Count < 5 => ("create", () => Create(random)),
            < 14 when container.Sandbox is not null => ($"kill {container.Letter}", () => Kill(container)),
            < 16 => ("a reading fails", () => Kernel.FailingReadings = 1),
            < 18 when Containers.All(one => one.Steps.Count == 0) => ("20 s", () => Advance(TimeSpan.FromSeconds(20))),
            < 24 => ("200 ms", () => Advance(TimeSpan.FromMilliseconds(200))),
            < 45 => ("the actors run", RunAndCheckHolds),
            _ when container is { Sandbox: null, Steps.Count: 0 } =>
                ($"start {container.Letter}", () => PlanStart(container, losesEvent: random.Next(4) == 0)),
            _ => ($"{container.Letter} has {container.Steps.Count} steps left", (Action)(() => TakeStep(container))),
        };
        _history.Add(name);
        action();
    }

    private static void TakeStep(ModelContainer container)
    {
        if (container.Steps.TryPeek(out Func<bool>? step) && step())
        {
            container.Steps.Dequeue();
        }
    }

    private void SetApi(bool isUp)
    {
        IsApiUp = isUp;
        Sys.EventStream.Publish(InspectedContainers.None with { IsStale = true });
    }

    /// <summary>Without live-restore. With it, only the API goes.</summary>
    private void RestartDocker()
    {
        Containers.FindAll(one => one.Sandbox is not null).ForEach(Kill);
        SetApi(isUp: false);
    }

    private void Settle()
    {
        for (int round = 0; round < 30; round++)
        {
            Containers.ForEach(TakeStep);
            RunAndCheckHolds();
            CheckClosed();
        }

        IsApiUp = true;
        ListContainers();
        Advance(TimeSpan.FromSeconds(30));
        Containers.ForEach(one => one.WasUnseen = false);
    }

    /// <summary>The model's holds have no timeout, so only the daemon can end one.</summary>
    private void RunAndCheckHolds()
    {
        RunUntilIdle();
        if (Engine.StandStill.Count > 0)
        {
            Kernel.FailingReadings = 0;
            Advance(TimeSpan.FromSeconds(1));
        }

        Expect(Engine.StandStill.Count == 0, "a process is still held");
    }

    private void CheckClosed()
    {
        foreach (ModelContainer container in Containers.Where(one => one is { RunsProgram: true, WasUnseen: false }))
        {
            Expect(!container.HasList || !IsOpen(container), $"{container.Letter} has a list, and is open");
            Expect(!container.HasPolicy || IsRestricted(container), $"{container.Letter} lacks its policy");
        }
    }

    private void CheckSettled()
    {
        CheckClosed();
        Expect(Containers.All(one => one.Steps.Count == 0), "a start never ends");
        Expect(!Kernel.HoldsNewLinks, "new links are still held");
        foreach (ModelContainer container in Containers.Where(one => one.RunsProgram))
        {
            bool isClosed = container.Network is not null && IsRestricted(container);
            Expect(container.HasList || IsOpen(container), $"{container.Letter} has no list, and is closed");
            Expect(container.HasPolicy || !isClosed, $"{container.Letter} has no policy, and admits nobody");
        }

        int publications = _publications;
        ListContainers();
        Advance(TimeSpan.FromSeconds(30));
        Expect(_publications == publications, "the containers were published although none has changed");
    }

    private void OnPublished(LocalContainers view)
    {
        LocalContainer[] former = _published.Daemon == Daemons ? [.. _published.View.WithUnattached().All] : [];
        foreach (LocalContainer container in view.WithUnattached().All)
        {
            bool isCopy = former.Any(one => one == container && !ReferenceEquals(one, container));
            Expect(!isCopy, $"{container.Name} has not changed, and is another object");
        }

        _published = (Daemons, view);
        _publications++;
    }

    private bool IsOpen(ModelContainer container) =>
        container.Sandbox!.Links.Any(link => Kernel.IsOpen(container.Sandbox, link));

    private void Expect(bool holds, string violation)
    {
        if (!holds)
        {
            _violations.Add($"after {_history.Count} steps, {violation}");
        }
    }
}
