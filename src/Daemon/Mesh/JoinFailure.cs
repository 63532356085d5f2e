namespace MeshNet.Daemon.Mesh;

/// <summary>Explains a join that got no answer, by what a TCP connection to the same port does.</summary>
internal static class JoinFailure
{
    /// <param name="own">The address that this host would have advertised.</param>
    public static string Explain(IPEndPoint contact, IPEndPoint own, SocketError tcp) => tcp switch
    {
        _ when contact.AddressFamily != own.AddressFamily =>
            $"That is an {Family(contact)} address, but this host has no route to it and would use {Family(own)} ({own.Address}): join through the "
            + $"{Family(own)} address of a member that has both",
        SocketError.Success =>
            $"TCP port {contact.Port} answers there, but UDP does not: if the token is right and that host runs 0.7.0 "
            + $"or later, open UDP port {contact.Port} on that host and its provider's firewall, and "
            + "check that this host's network lets UDP out. MeshNet cannot work over TCP alone",
        SocketError.ConnectionRefused =>
            $"TCP port {contact.Port} is refused too: that host is in no mesh, its daemon is down, or a firewall rejects the port. Run 'meshnet status' there"
            + LanAdvice(contact, own),
        SocketError.AccessDenied => $"This host's own firewall forbids packets to port {contact.Port}: allow them",
        SocketError.NetworkUnreachable => "This host has no route to that address: see 'ip route'",
        _ => $"TCP port {contact.Port} gives no answer either: that host is off, or a firewall or NAT router before it drops the port. If it is behind NAT, either "
            + "forward the ports, or let it call this host: while this command runs with --wait, "
            + $"run 'meshnet join {own.Address}' there" + LanAdvice(contact, own),
    };

    public static string Family(IPEndPoint address) => address.AddressFamily == AddressFamily.InterNetworkV6 ? "IPv6" : "IPv4";

    /// <summary>Many routers do not forward their public ports for the hosts behind them.</summary>
    private static string LanAdvice(IPEndPoint contact, IPEndPoint own) =>
        LocalUnderlay.IsPrivate(own.Address) && !LocalUnderlay.IsPrivate(contact.Address) ? ". If that host is on this LAN, join by its LAN address" : "";
}
