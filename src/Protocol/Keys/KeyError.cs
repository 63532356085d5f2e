namespace MeshNet.Protocol.Keys;

/// <summary>Why this host cannot accept an announced key. Announcements repeat every second, so the error expires when they stop.</summary>
internal sealed class KeyError(MeshContext context)
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private Problem? _problem;
    private TimeSpan _lastSeenAt;

    public Problem? Current => context.Now < _lastSeenAt + Lifetime ? _problem : null;

    /// <summary>The others use a key that this host will never get.</summary>
    public bool IsLeftOut => Current?.Type == KeyProblems.LeftOut;

    public void End() => _problem = null;

    public void LeftOut() =>
        Begin(KeyProblems.LeftOut.Raise("", (count: $"{Keyring.KeysMax - 1}", id: context.Self.ToShortString())));

    public void UnknownMaker(NodeId by) => Begin(KeyProblems.UnknownMaker, by);

    public void Forged(NodeId by) => Begin(KeyProblems.Forged, by);

    public void Stranger(NodeId by) => Begin(KeyProblems.Stranger, by);

    private void Begin(ProblemType<string> type, NodeId by) => Begin(type.Raise(context.Table.NameOf(by), context.Table.NameOf(by)));

    /// <summary>A sender can cause many different errors, so only the first is logged until it expires.</summary>
    private void Begin(Problem problem)
    {
        if (Current is null)
        {
            _problem = problem;
            context.Outbox.Warn(problem.ToString());
        }

        _lastSeenAt = _problem == problem ? context.Now : _lastSeenAt;
    }
}
