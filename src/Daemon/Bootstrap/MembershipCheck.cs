using MeshNet.Daemon.Mesh;
using MeshNet.Diagnostics.Probes;
using MeshNet.Protocol.Lifecycle;
using MeshNet.Protocol.Paths;

namespace MeshNet.Daemon.Bootstrap;

/// <summary>
/// Tests whether the other hosts still accept this one. A host that was shut out while it was away takes a quarter of a
/// minute to conclude that, and counts as a member until then.
/// </summary>
internal sealed class MembershipCheck(DaemonContext context, MeshPresence presence)
{
    /// <summary>A round takes 2 s, so these outlast that conclusion, whose problem has the remedy.</summary>
    private const int RoundsMax = 10;

    /// <summary>A script may repeat its join on every host of a large mesh.</summary>
    private const int AskedMax = 5;

    /// <summary>Each further connection to these would wait for its timeout.</summary>
    private readonly HashSet<NodeId> _off = [];

    /// <summary>Waits until this host is accepted, knows why it is not, or has tried for long enough.</summary>
    /// <param name="mayRecover">Also waits if this host is shut out, because calling another site can end that.</param>
    /// <returns>The hosts that are up but ignore this one; none if it is accepted, or if no host is up.</returns>
    public async Task<Member[]> FindIgnoringAsync(bool mayRecover, CancellationToken cancellation)
    {
        Member[] ignoring = [];
        for (int round = 0; round < RoundsMax; round++)
        {
            HostStanding standing = await presence.StandingAsync(cancellation);
            Member[] asked = await ChooseAsync(cancellation);
            bool isOpen = standing.Problem is null || (mayRecover && standing.Phase == HostPhase.ShutOut);
            if (!isOpen || asked.Length == 0)
            {
                return [];
            }

            Member[] answering = await AnsweringAsync(asked, cancellation);
            ignoring = await ListeningAsync(asked.Except(answering), cancellation);
            if (standing.Problem is null && ignoring.Length <= answering.Length)
            {
                return [];
            }
        }

        return ignoring;
    }

    /// <summary>A host that this one has locked or shut out ignores it too, and so proves nothing.</summary>
    private async Task<Member[]> ChooseAsync(CancellationToken cancellation)
    {
        MembershipView view = await presence.MembersAsync(cancellation);
        KeyReport keys = await presence.AskAsync<KeyReport>(GetKeyReport.Instance, cancellation);
        IEnumerable<Member> others =
            from host in keys.Hosts
            where host.Progress != KeyProgress.LeftOut
            join member in view.Members.Values on host.Node equals member.Id
            where member.Status != MemberStatus.Left
            where !member.Address.Equals(view.Members[view.Self].Address) && !view.Displaced.Contains(member.Id)
            orderby member.Status, member.IsOutboundOnly
            select member;
        return [.. others.Take(AskedMax)];
    }

    /// <summary>Only a host that accepts this one's key answers.</summary>
    private async Task<Member[]> AnsweringAsync(Member[] asked, CancellationToken cancellation)
    {
        ProberClient prober = new(presence.Mesh().Parts.Transport, context.Times.Answer);
        PortReports probed = await prober
            .PortsAsync(asked.ToImmutableSortedDictionary(member => member.Id, IPAddress? (_) => null), cancellation);
        IEnumerable<NodeId> heard = probed.Reports.Where(one => one.Stream || one.DatagramIn).Select(one => one.Peer);
        return [.. asked.IntersectBy(heard, member => member.Id)];
    }

    /// <summary>The address of a host behind NAT may be that of another machine at this site.</summary>
    private async Task<Member[]> ListeningAsync(IEnumerable<Member> silent, CancellationToken cancellation)
    {
        Member[] tried = [.. silent.Where(member => !member.IsOutboundOnly && !_off.Contains(member.Id))];
        IPEndPoint[] listening = await JoinContacts
            .ListeningAsync(context.Adapters, [.. tried.Select(member => member.Address)], cancellation);
        _off.UnionWith(tried.Where(member => !listening.Contains(member.Address)).Select(member => member.Id));
        return [.. tried.Where(member => !_off.Contains(member.Id))];
    }
}
