using Akka.Actor;
using Akka.Event;
using MeshNet.Actors;
using MeshNet.Actors.Health;
using MeshNet.Hosting.Underlay;

namespace MeshNet.Daemon.Mesh;

/// <summary>Reports names that several live hosts have.</summary>
internal sealed class HostNamesActor : CoalescingActor
{
    private const int ListedMax = 5;

    private readonly ProblemReporter _problems = new(Context.System);
    private readonly IActorRef _membership;

    public HostNamesActor(IActorRef membership)
    {
        _membership = membership;
        ReceiveNewest<MembershipView>(view => _problems.Report(Duplicates(view)));
    }

    /// <summary>A dead host of the same name does not count: it is usually the same machine before its reinstallation.</summary>
    public static IEnumerable<Problem> Duplicates(MembershipView view) =>
        from member in view.Members.Values
        where member.Status == MemberStatus.Alive && !view.Displaced.Contains(member.Id)
        group member by member.Name into hosts
        where hosts.Count() > 1
        let listed = hosts.Take(ListedMax).Select(member => $"{member.Id.ToShortString()} at {member.Address.Address}")
        select UnderlayProblems.SameHostName.Raise(hosts.Key, (count: hosts.Count().ToString(CultureInfo.InvariantCulture), host: hosts.Key, hosts: string.Join(", ", listed)));

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        _membership.Tell(new GetMembershipView());
    }

    protected override void PostStop() => _problems.Clear();
}
