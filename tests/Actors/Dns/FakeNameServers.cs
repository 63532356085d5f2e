using MeshNet.Actors.Dns;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Tests.Dns;

/// <summary>The edge of the names, in the test's hands: a start completes when the test says so.</summary>
internal sealed class FakeNameServers : INameServers
{
    private Action<string>? _drifted;

    public List<Start> Starts { get; } = [];

    /// <summary>False: starts are too far on to be given up.</summary>
    public bool CanBeGivenUp { get; set; } = true;

    public NameCounts Counts { get; set; } = new(0, 0, 0, 0, 0);

    public Start Last => Starts[^1];

    /// <summary>Reports missing rules in the last sandbox that was started.</summary>
    public void Drift() => _drifted!(Last.Sandbox.Path);

    public void WatchRules(Action<string> drifted) => _drifted = drifted;

    public void WatchLookups(IReadOnlyDictionary<string, LookupObserver> observers)
    {
        // These servers resolve no outside names.
    }

    public bool HasAppeared(string sandboxPath) => true;

    public Task<INameServer> StartAsync(NameSandbox sandbox, NameTable table, CancellationToken cancellation)
    {
        Start start = new(sandbox, new FakeNameServer { Table = table });
        if (CanBeGivenUp)
        {
            cancellation.Register(() => start.Completion.TrySetCanceled(cancellation));
        }

        Starts.Add(start);
        return start.Completion.Task;
    }

    internal sealed record Start(NameSandbox Sandbox, FakeNameServer Server)
    {
        public TaskCompletionSource<INameServer> Completion { get; } = new();

        public bool IsGivenUp => Completion.Task.IsCanceled;

        public void Succeed() => Completion.SetResult(Server);

        public void Fail(Exception exception) => Completion.SetException(exception);
    }
}
