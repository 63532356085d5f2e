using System.Diagnostics;

namespace MeshNet.Daemon.Mesh;

/// <summary>Remembers when each host stopped being alive in this host's view. One thread feeds it; any may read.</summary>
public sealed class LastSeen
{
    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private MembershipView? _view;
    private volatile ImmutableDictionary<NodeId, long> _lostAt = [];

    /// <summary>Null for a host that is alive, or has not been since this daemon started.</summary>
    public TimeSpan? Since(NodeId host) => _lostAt.TryGetValue(host, out long at) ? Stopwatch.GetElapsedTime(at) : null;

    /// <summary>As <see cref="Since"/>, but a host that this daemon has never seen counts from its start.</summary>
    public TimeSpan AbsenceOf(NodeId host) => Since(host) ?? Stopwatch.GetElapsedTime(_startedAt);

    /// <param name="view">Null once membership has stopped.</param>
    public void See(MembershipView? view)
    {
        ImmutableDictionary<NodeId, long>.Builder lostAt = ImmutableDictionary.CreateBuilder<NodeId, long>();
        foreach (Member member in (view?.Members.Values ?? []).Where(member => member.Status != MemberStatus.Alive))
        {
            if (_view?.Members.GetValueOrDefault(member.Id) is { Status: MemberStatus.Alive })
            {
                lostAt[member.Id] = Stopwatch.GetTimestamp();
            }
            else if (_lostAt.TryGetValue(member.Id, out long at))
            {
                lostAt[member.Id] = at;
            }
        }

        (_view, _lostAt) = (view, lostAt.ToImmutable());
    }
}
