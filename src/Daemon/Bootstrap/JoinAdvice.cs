using MeshNet.Contracts;
using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Configuration;

namespace MeshNet.Daemon.Bootstrap;

/// <summary>What the operator is told around a join, which depends on the hosts that can be reached from outside.</summary>
internal static class JoinAdvice
{
    /// <summary>The command that joins with the mesh's token. Other sites reach a host behind NAT only at its relays, so they come first.</summary>
    public static string TokenLine(string token, MembershipView members, SeedName own, int gossipPort) =>
        Line(token, [.. Relays(members).Select(relay => SeedName.Of(relay.Address)), own], gossipPort);

    /// <summary>The command that joins with an invitation, and a shell comment if that works only at this site: no other host can redeem it.</summary>
    public static string InvitationLine(string invitation, MembershipView members, IPEndPoint own, int gossipPort)
    {
        string line = Line(invitation, [SeedName.Of(own)], gossipPort);
        string open = Relays(members).FirstOrDefault()?.Name ?? "a host with a public address";
        return !Self(members).IsOutboundOnly ? line
            : $"{line}\n# this host is behind {Barrier(Self(members))}, so this invitation works only inside its site: for other hosts, run 'meshnet token create' on {open}";
    }

    /// <summary>Lines that follow a successful join; none in a mesh of open hosts.</summary>
    /// <param name="seenAs">This host's public address, if it is known.</param>
    public static IEnumerable<string> Notes(MembershipView members, MeshView view, IPAddress? seenAs)
    {
        Member self = Self(members);
        Member[] open = [.. members.Members.Values.Where(member => member.Status != MemberStatus.Left && !member.IsOutboundOnly)];
        if (open.FirstOrDefault(member => member.Address.AddressFamily != self.Address.AddressFamily) is { } other)
        {
            yield return $"this host uses {JoinFailure.Family(self.Address)} and the mesh {JoinFailure.Family(other.Address)}: its traffic goes through WireGuard, "
                + "and through hosts that have both where it must";
        }
        else if (self.IsOutboundOnly)
        {
            yield return $"this host is behind {Barrier(self)}{(seenAs is null ? "" : $", seen as {seenAs}")}: its traffic to other sites goes through WireGuard";
        }

        if (HasOutboundOnly(members) && Error(self) is { } own)
        {
            yield return $"WireGuard is missing here, so this host's containers cannot reach those {(self.IsOutboundOnly ? "at other sites" : "of hosts behind NAT")}: {own}";
        }

        if (self.IsOutboundOnly && open.Length > 0 && open.All(member => Error(member) is not null))
        {
            yield return $"WireGuard is missing on every open host, so this host's containers cannot reach those at other sites. On {open[0].Name}: {Error(open[0])}";
        }

        string? Error(Member host) => view.Tunnels.GetValueOrDefault(host.Id) is { Error.Length: > 0 } tunnel ? tunnel.Error : null;
    }

    /// <summary>A line for a host with <c>advertise-external</c>; none for others.</summary>
    public static IEnumerable<string> External(RunningMesh mesh, MeshNetSettings settings) => mesh.ExternalGiven is not { } given ? [] :
    [
        $"this host advertises {new ExternalAddress(given, mesh.Underlay.Address.Address)}"
        + (mesh.Underlay.Own.Equals(mesh.Underlay.Address.Address) ? "" : $" in place of {mesh.Underlay.Own}")
        + ", also after a restart: UDP ports "
        + $"{mesh.Underlay.Address.Port}, {settings.VxlanPort} and {settings.Tunnel.Port} and TCP port {mesh.Underlay.Address.Port} must reach it from there",
    ];

    public static bool HasOutboundOnly(MembershipView members) => members.Members.Values.Any(member => member.Status != MemberStatus.Left && member.IsOutboundOnly);

    /// <summary>The addresses form one word, so that the command keeps the form that scripts take apart.</summary>
    private static string Line(string credential, SeedName[] contacts, int gossipPort) =>
        new JoinLine(credential, string.Join(',', contacts.Select(contact => contact.Port == gossipPort ? contact.Host : contact.Text))).Command;

    private static Member Self(MembershipView members) => members.Members[members.Self];

    private static IEnumerable<Member> Relays(MembershipView members) => Self(members).Reach.Relays.Select(members.Members.GetValueOrDefault).OfType<Member>();

    private static string Barrier(Member host) => host.Reach.Inbound == Inbound.Filtered ? "a firewall" : "NAT";
}
