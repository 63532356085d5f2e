namespace MeshNet.Protocol.Tests.AdminCluster;

/// <summary>What the membership of one host holds of the others.</summary>
internal sealed class SightOfHosts(NodeId self)
{
    private readonly SortedDictionary<NodeId, int> _announcements = [];

    public MembershipView View { get; private set; } = new(self, ImmutableSortedDictionary<NodeId, Member>.Empty);

    /// <summary>Null for who was never heard of or was removed.</summary>
    public MemberStatus? StatusOf(NodeId host) => View.Members.GetValueOrDefault(host)?.Status;

    /// <summary>A daemon that starts remembers who there was, and has heard of nobody yet.</summary>
    public void Forget() => View = View with
    {
        Members = View.Members.ToImmutableSortedDictionary(pair => pair.Key, pair => pair.Value with { Status = MemberStatus.Dead }),
    };

    public void Take(AdminSupervisorHost host, MemberStatus? status)
    {
        View = View with
        {
            Members = status is { } said
                ? View.Members.SetItem(host.Id, new Member(host.Id, host.ToString(), new IPEndPoint(0, 0), default, 0, said) { Admin = host.Place })
                : View.Members.Remove(host.Id),
        };
        _announcements[host.Id] = host.Announcements;
    }

    /// <returns>Whether that is news.</returns>
    public bool TakePlace(NodeId host, AdminPosition place, int number)
    {
        if (!View.Members.TryGetValue(host, out Member? member) || _announcements[host] >= number)
        {
            return false;
        }

        _announcements[host] = number;
        View = View with { Members = View.Members.SetItem(host, member with { Admin = place }) };
        return true;
    }
}
