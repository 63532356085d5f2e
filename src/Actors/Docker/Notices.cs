namespace MeshNet.Actors.Docker;

/// <summary>The most recent notices, oldest first. A duplicate moves to the end.</summary>
/// <param name="limit">How many are kept.</param>
/// <param name="age">How long each is kept.</param>
internal sealed class Notices(int limit, TimeSpan age)
{
    private ImmutableArray<(TimeSpan At, string Text)> _all = [];

    /// <returns>False when it was there already.</returns>
    public bool Add(string text, TimeSpan now)
    {
        ImmutableArray<(TimeSpan At, string Text)> others = _all.RemoveAll(notice => notice.Text == text);
        bool isNew = others.Length == _all.Length;
        _all = others.Add((now, text));
        if (_all.Length > limit)
        {
            _all = _all.RemoveAt(0);
        }

        return isNew;
    }

    public ImmutableArray<string> Recent(TimeSpan now)
    {
        _all = _all.RemoveAll(notice => notice.At + age <= now);
        return [.. _all.Select(notice => notice.Text)];
    }
}

/// <summary>A message for the operator, shown in the log and the status. Sent by a child actor or published on the event stream.</summary>
public sealed record Notice(string Text)
{
    public Notice(Problem problem)
        : this(problem.ToString())
    {
    }
}
