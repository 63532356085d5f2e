namespace MeshNet.Contracts;

/// <summary>Which network to give this host an address on.</summary>
/// <param name="Network">The network's name.</param>
/// <param name="Address">The address to take; empty for any.</param>
/// <param name="Allow">What containers may send to the host, written like the label meshnet.allow. If it is left out, the rules stay as they are.</param>
public sealed record ExposeRequest(string Network, string Address = "", string? Allow = null);

/// <summary>This host's address on an exposed network.</summary>
/// <param name="Name">Its name in the network's DNS and in allow rules.</param>
/// <param name="Address">Empty on an IPv6-only network.</param>
/// <param name="IPv6Address">Empty on an IPv4-only network.</param>
public sealed record ExposureRow(string Network, string Name, string Address, string IPv6Address, string Interface);

/// <summary>The result of <c>meshnet network expose</c>.</summary>
/// <param name="Domain">Containers resolve as CONTAINER.DOMAIN.</param>
/// <param name="DnsServer">The address and port at which the daemon answers for that domain.</param>
/// <param name="Resolved">The domain is registered with systemd-resolved.</param>
/// <param name="DnsmasqLine">The line that makes dnsmasq forward the domain.</param>
public sealed record ExposeResult(ExposureRow Exposure, string Domain, string DnsServer, bool Resolved, string DnsmasqLine);
