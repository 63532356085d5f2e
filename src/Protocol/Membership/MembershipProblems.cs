namespace MeshNet.Protocol.Membership;

/// <summary>Keeps a warning about a node in <see cref="MembershipView.Problems"/> for as long as it recurs, and raises it once.</summary>
internal sealed class MembershipProblems(SwimContext context)
{
    private const int ProblemsMax = 16;

    /// <summary>A clone is detected again about every ten seconds.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    private readonly SortedDictionary<NodeId, (Problem Problem, TimeSpan Until)> _open = [];

    public void Report(NodeId about, ProblemType<string> type, MembershipEvent happened)
    {
        if (_open.TryGetValue(about, out (Problem Problem, TimeSpan Until) known))
        {
            _open[about] = (known.Problem, context.Now + Lifetime);
        }
        else if (_open.Count < ProblemsMax)
        {
            string? name = context.Table.TryGet(about, out MemberEntry entry) ? entry.Member.Name : null;
            _open[about] = (type.Raise(name ?? about.ToShortString(), name is null ? happened.Text : $"{name}: {happened.Text}"), context.Now + Lifetime);
            context.Raise(happened);
            Publish();
        }
    }

    public void Advance()
    {
        if (_open.Count == 0)
        {
            return;
        }

        foreach (NodeId over in _open.Where(problem => problem.Value.Until <= context.Now).Select(problem => problem.Key).ToList())
        {
            _open.Remove(over);
            Publish();
        }
    }

    private void Publish() => context.Table.Annotate(view => view with
    {
        Problems = [.. _open.Values.Select(open => open.Problem)],
        HasTwin = _open.GetValueOrDefault(context.Identity.Id).Problem?.Type == MemberProblems.Cloned,
    });
}
