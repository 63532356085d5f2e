using Akka.Actor;
using MeshNet.Contracts;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Hosting.Service;
using MeshNet.Hosting.Underlay;
using MeshNet.Protocol.Paths;

namespace MeshNet.Diagnostics.Probes;

/// <summary>Asks the transport's <see cref="PathProber"/> for the tests of doctor and trace.</summary>
/// <param name="timeout">Of each test.</param>
public sealed class ProberClient(IActorRef transport, TimeSpan timeout)
{
    /// <summary>Allows for one WireGuard handshake retry.</summary>
    private static readonly TimeSpan TunnelTimeout = TimeSpan.FromSeconds(6);

    /// <param name="peers">As in <see cref="TestPorts"/>.</param>
    public Task<PortReports> PortsAsync(ImmutableSortedDictionary<NodeId, IPAddress?> peers, CancellationToken cancellation) =>
        transport.AskAsync<PortReports>("the path probe", new TestPorts(new CryptoRandom().NextUInt64(), peers), timeout, cancellation);

    /// <returns>As in <see cref="Pinged"/>.</returns>
    /// <exception cref="ControlException">No ping can be sent; the message says why.</exception>
    public async Task<int?> PingAsync(PingPath ping, CancellationToken cancellation)
    {
        try
        {
            return await AskAsync(ping, cancellation);
        }
        catch (ControlException refusal) when (refusal.Code == RefusalCode.StepFailed)
        {
            throw ControlException.Unavailable($"{ping.Target.To} cannot be pinged: {refusal.Message}", refusal);
        }
    }

    /// <summary>Pings every member that this host has a plain path to. The address of any other may be that of some other machine at this site.</summary>
    public Task<PingRow[]> PingAllAsync(MeshView view, MembershipView members, UnderlayLink underlay, CancellationToken cancellation)
    {
        MeshMtus mtus = new(view);
        return Task.WhenAll(
            from member in members.Members.Values
            where member.Id != members.Self && member.Status != MemberStatus.Left
            let address = PathAnswers.PlainAddress(view, members, member)
            where address is not null
            select RowAsync(member, address));

        async Task<PingRow> RowAsync(Member member, IPAddress address)
        {
            // Pings leave from the advertised address, as the containers' packets do, unless the pair has found a path between other addresses.
            IPAddress own = underlay.Address.Address;
            bool isAdvertised = address.Equals(member.Address.Address) && own.AddressFamily == address.AddressFamily && own.Equals(underlay.Own);
            int wanted = PathAnswers.HasRecords(view, member.Id) ? Math.Min(underlay.LinkMtu, mtus.To(member.Id).Underlay) : underlay.LinkMtu;
            Task<bool> inTunnel = AnswersInTunnelAsync(member.Id, member.Address.Address, TunnelTimeout, cancellation);
            int? passing = await PingAsync(PingPath.Underlay(member.Id, address, isAdvertised ? own : null, wanted), cancellation);
            return new(member.Id.ToString(), wanted, passing, await inTunnel);
        }
    }

    /// <returns>False also if this host has no tunnel, for which the daemon's status has the reason if it needs one.</returns>
    public async Task<bool> AnswersInTunnelAsync(NodeId peer, IPAddress address, TimeSpan wait, CancellationToken cancellation)
    {
        try
        {
            return await AskAsync(PingPath.InTunnel(peer, address, wait), cancellation) is not null;
        }
        catch (ControlException refusal) when (refusal.Code == RefusalCode.StepFailed)
        {
            return false;
        }
    }

    private async Task<int?> AskAsync(PingPath ping, CancellationToken cancellation) =>
        (await transport.AskAsync<Pinged>("the path probe", ping, timeout, cancellation)).Bytes;
}
