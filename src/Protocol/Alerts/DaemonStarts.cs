namespace MeshNet.Protocol.Alerts;

/// <summary>Notices the restarts of daemons. One that has just started may not have found its problems again.</summary>
public sealed class DaemonStarts
{
    /// <summary>Docker pauses a crash loop for up to a minute, and a problem may have a delay besides.</summary>
    public static readonly TimeSpan Settling = TimeSpan.FromSeconds(90);

    private readonly SortedDictionary<NodeId, (ulong Nonce, TimeSpan SettlesAt)> _starts = [];

    /// <summary>A start that is seen for the first time counts as new, because its age is not known.</summary>
    /// <param name="hasOpenAlerts">Without any, a new daemon has nothing to find again.</param>
    public void Follow(MembershipView members, bool hasOpenAlerts, TimeSpan now)
    {
        foreach (NodeId gone in _starts.Keys.Except(members.Members.Keys).ToArray())
        {
            _starts.Remove(gone);
        }

        foreach (Member member in members.Members.Values)
        {
            if (!_starts.TryGetValue(member.Id, out (ulong Nonce, TimeSpan) known) || known.Nonce != member.StartNonce)
            {
                _starts[member.Id] = (member.StartNonce, hasOpenAlerts ? now + Settling : now);
            }
        }
    }

    public bool HasSettled(NodeId host, TimeSpan now) =>
        _starts.TryGetValue(host, out (ulong, TimeSpan SettlesAt) start) && now >= start.SettlesAt;
}
