using MeshNet.Contracts;

namespace MeshNet.Cli.Clients;

/// <summary>Reads what users type for a client, and writes its configuration file.</summary>
public static class ClientText
{
    /// <summary>Keeps the client's NAT mapping open, so that containers can connect to it, and reconnects it after its host has rebooted.</summary>
    private const int KeepaliveSeconds = 25;

    /// <returns>Null unless it is 32 bytes in Base64, and not all zeros, which to WireGuard means no key.</returns>
    public static WireGuardKey? Key(string text)
    {
        Span<byte> bytes = stackalloc byte[WireGuardKey.Length];
        return Convert.TryFromBase64String(text, bytes, out int length) && length == bytes.Length && bytes.ContainsAnyExcept((byte)0) ? new(bytes) : null;
    }

    /// <returns><c>HOST:PORT</c>; null unless the text is a name or an address with an optional port.</returns>
    public static string? Endpoint(string text, int defaultPort)
    {
        text = text.Trim();
        int colon = text.LastIndexOf(':');
        bool hasPort = colon > 0 && (text[colon - 1] == ']' || text.IndexOf(':') == colon);
        string host = hasPort ? text[..colon] : text;
        ushort port = (ushort)defaultPort;
        return hasPort && (!ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out port) || port == 0) ? null
            : AddressText.Address(host.Trim('[', ']')) is { } address ? $"{new IPEndPoint(address, port)}"
            : host.All(char.IsAscii) && host.Any(char.IsAsciiLetter) && Uri.CheckHostName(host) == UriHostNameType.Dns ? $"{host}:{port}"
            : null;
    }

    /// <param name="privateKey">Null if it was made on the device.</param>
    public static string File(ClientConfiguration client, string? privateKey) => string.Create(CultureInfo.InvariantCulture, $"""
        [Interface]
        {(privateKey is null ? "# PrivateKey = the key that was made on the device" : $"PrivateKey = {privateKey}")}
        Address = {string.Join(", ", client.Addresses)}
        {DnsLine(client)}MTU = {client.Mtu}

        [Peer]
        PublicKey = {client.HostKey}
        Endpoint = {client.Endpoint}
        AllowedIPs = {string.Join(", ", client.AllowedIPs)}
        PersistentKeepalive = {KeepaliveSeconds}

        """);

    private static string DnsLine(ClientConfiguration client) =>
        client.Dns.IsEmpty ? "" : $"DNS = {string.Join(", ", client.Dns.AddRange(client.SearchDomains))}\n";
}
