using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Alerts;

/// <summary>What is known of an alert that a poll has not found.</summary>
public enum AlertEnd
{
    /// <summary>Nobody who could tell has answered, so it stays open.</summary>
    Unseen,

    Repaired,

    /// <summary>Its host or its containers were removed.</summary>
    Gone,
}

/// <summary>Decides from one poll how an alert has ended. Its mere absence proves nothing.</summary>
/// <param name="answered">The names of the hosts that have told their problems.</param>
/// <param name="removed">The names of the hosts that were ever removed.</param>
public sealed class AlertEnds(
    MeshView view, MembershipView members, IReadOnlySet<string> answered, IReadOnlySet<string> removed)
{
    private readonly HashSet<string> _hosts = [.. view.Nodes.Values.Select(host => host.Name)];

    private ILookup<string, ServiceHealth> Services =>
        field ??= ServiceHealth.All(view).ToLookup(ServiceAlerts.TitleOf, StringComparer.OrdinalIgnoreCase);

    /// <param name="reporters">The hosts that have reported it; none if that is unknown.</param>
    public AlertEnd Judge(string title, IReadOnlyCollection<string> reporters)
    {
        string[] words = title.Split(' ', 2);
        (string code, string subject) = (words[0], words[^1]);
        if (code == ServiceProblems.Failed.Code)
        {
            return Services[title].Any(one => one.Works) ? AlertEnd.Repaired
                : Services[title].Any(one => !one.Containers.IsEmpty) ? AlertEnd.Unseen
                : AlertEnd.Gone;
        }

        bool isAboutSilence = code == MemberProblems.Unreachable.Code;
        if (!_hosts.Contains(subject) && (isAboutSilence || removed.Contains(subject)))
        {
            return AlertEnd.Gone;
        }

        if (isAboutSilence)
        {
            bool isBack = members.Members.Values.Any(one => one.Name == subject && one.Status == MemberStatus.Alive);
            return isBack ? AlertEnd.Repaired : AlertEnd.Unseen;
        }

        IEnumerable<string> witnesses = reporters.Count > 0 ? reporters.Where(_hosts.Contains) : _hosts;
        if (!witnesses.All(answered.Contains))
        {
            return AlertEnd.Unseen;
        }

        return reporters.All(_hosts.Contains) ? AlertEnd.Repaired : AlertEnd.Gone;
    }

    /// <summary>Whether this host is a member that has not answered, so that it may still have its problems.</summary>
    public bool IsSilent(string host) => _hosts.Contains(host) && !answered.Contains(host);
}
