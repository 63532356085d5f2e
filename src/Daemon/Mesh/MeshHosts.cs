using System.Runtime.CompilerServices;
using Akka.Actor;
using MeshNet.Contracts;
using MeshNet.Daemon.AdminCluster;
using MeshNet.Daemon.Control;

namespace MeshNet.Daemon.Mesh;

/// <summary>Sends requests to the mesh's members. A host that does not respond yields a result with the reason.</summary>
internal sealed class MeshHosts(MeshPresence presence) : IMeshHosts
{
    public async IAsyncEnumerable<HostResult> AskAllAsync(
        HostQuestion question, TimeSpan timeout, [EnumeratorCancellation] CancellationToken cancellation)
    {
        AdminSystem admin = presence.Admin();
        Member[] members = await MembersAsync(cancellation);
        Task<HostResult>[] asked = [.. members.Select(member => AskAsync(admin, member, question, timeout, cancellation))];
        await foreach (Task<HostResult> answered in Task.WhenEach(asked).WithCancellation(cancellation))
        {
            yield return await answered;
        }
    }

    public async Task<HostResult> AskAsync(string host, HostQuestion question, TimeSpan timeout, CancellationToken cancellation)
    {
        AdminSystem admin = presence.Admin();
        Member member = Find(await MembersAsync(cancellation), host);
        return await AskAsync(admin, member, question, timeout, cancellation);
    }

    public IDisposable WatchEvents(Action<JournalBatch> published) => presence.Admin().EventWatchers.Add(published);

    private async Task<Member[]> MembersAsync(CancellationToken cancellation)
    {
        MembershipView view = await presence.MembersAsync(cancellation);
        return [.. view.Members.Values.Where(member => member.Status != MemberStatus.Left)];
    }

    private static Member Find(Member[] members, string host)
    {
        Member[] found = HostNames.Find(members, host, member => (member.Id, member.Name));
        return found switch
        {
            [var one] => one,
            [] => throw ControlException.NotFound($"there is no host {host}: see 'meshnet node ls'"),
            _ => throw ControlException.Conflict(
                $"{host} matches {string.Join(", ", found.Select(member => member.Id.ToShortString()))}: give more digits of the id", RefusalCode.Ambiguous),
        };
    }

    private async Task<HostResult> AskAsync(
        AdminSystem admin, Member member, HostQuestion question, TimeSpan timeout, CancellationToken cancellation)
    {
        if (member.Status == MemberStatus.Dead)
        {
            return Absent(member);
        }

        try
        {
            return new(member, await admin.AskAsync(member.Id, question, timeout, cancellation), null);
        }
        catch (ActorNotFoundException) when (member.Admin == AdminPosition.None)
        {
            // A host that has just failed is suspect by now.
            Member[] now = await MembersAsync(cancellation);
            return now.All(other => other.Id != member.Id || other.Status != MemberStatus.Alive) ? Absent(member) : new(
                member,
                null,
                $"{member.Name} ({member.Address}) cannot be queried: its meshnet is older than this command, or meshnet.admin.enabled is off there");
        }
        catch (Exception late) when (late is ActorNotFoundException or AskTimeoutException)
        {
            return new(member, null, $"{member.Name} ({member.Address}) did not respond within {timeout.TotalSeconds:0.###} s: see 'meshnet status' there");
        }
    }

    private static HostResult Absent(Member member) =>
        new(member, null, $"{member.Name} ({member.Address}) is unreachable: see 'meshnet doctor'");
}
