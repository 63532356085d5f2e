using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>Says how this host can be reached, and what would turn its relayed paths into direct ones.</summary>
public static class NatCheck
{
    private const string BothFamilies = "for a direct path, give this host an address of the other family, and join again";
    private const string SharedFamily = "one end uses IPv4 and the other IPv6: for a direct path, give the other host an address of this host's family, and join it again";

    /// <returns>Nothing in a mesh whose hosts are all open.</returns>
    public static IEnumerable<Diagnosis> Evaluate(ImmutableArray<NodeRow> nodes, Ports ports)
    {
        nodes = [.. nodes.Where(node => node.IsMember())];
        if (nodes.FirstOrDefault(node => node.Self) is not { } self || !nodes.Any(node => node.IsOutboundOnly()))
        {
            return [];
        }

        bool hasOtherFamily = nodes.Any(node => node is { Inbound: "open", Status: not "left" } && IsIpv6(node) != IsIpv6(self));
        string seen = hasOtherFamily
            ? $"this host uses {(IsIpv6(self) ? "IPv6" : "IPv4")} and an open host advertises {(IsIpv6(self) ? "IPv4" : "IPv6")}, so hosts that have both families relay for it"
            : Describe(self);
        NodeRow[] relayed =
        [
            .. nodes.Where(node => node.Path == PathSummary.Relayed || (node is { Path: PathSummary.None, Status: "alive" } && node.IsOutboundOnly() && self.IsOutboundOnly()))
                .OrderBy(node => node.Name, StringComparer.Ordinal),
        ];
        string shared = self.Inbound == "translated" && nodes.Any(node => node.IsOutboundOnly() && node.Path == "lan")
            ? "; hosts behind one router each need their own meshnet.overlay.wireguard-port"
            : "";
        string advice = hasOtherFamily ? BothFamilies
            : relayed.All(node => IsIpv6(node) != IsIpv6(self)) ? SharedFamily
            : Repair(self, ports) + shared;
        Problem note = DoctorProblems.NeedsRelay.Raise("", (nat: seen, hosts: string.Join(", ", relayed.Select(node => node.Name)), advice));
        return [Diagnosis.Of("NAT", seen, relayed.Length == 0 ? [] : [note])];
    }

    private static bool IsIpv6(NodeRow node) => node.Address.StartsWith('[');

    private static string Describe(NodeRow self)
    {
        string seenAs = self.PublicAddress.Length > 0 ? $", seen as {self.PublicAddress}" : "";
        return self switch
        {
            _ when !self.IsOutboundOnly() => "this host is open: the others connect to its address",
            { Inbound: "filtered" } => "this host has no NAT, but is behind a firewall that lets only its own connections through",
            { Nat: "cone" } => $"this host is behind a cone NAT{seenAs}, which keeps its public port for all destinations, so hole punching can work",
            { Nat: "symmetric" } => $"this host is behind a symmetric NAT{seenAs}, which takes another public port for each destination, so hole punching fails",
            { Nat: "remapping" } => $"this host is behind a NAT that changes its port{seenAs}: probably a symmetric one, with which hole punching fails",
            _ => $"this host is behind NAT{seenAs}, whose kind shows once it has a tunnel to an open host",
        };
    }

    private static string Repair(NodeRow self, Ports ports)
    {
        IPAddress own = IPEndPoint.Parse(self.Address).Address;
        return self.Inbound == "translated"
            ? $"for a direct path, forward UDP port {ports.Tunnel} on this site's router to {new IPEndPoint(own, ports.Tunnel)}"
            : $"for a direct path, allow inbound UDP {ports.Tunnel} to {own} in every firewall before this host";
    }
}
