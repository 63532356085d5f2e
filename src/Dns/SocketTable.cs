namespace MeshNet.Dns;

/// <summary>The kernel's lists of a namespace's sockets, /proc/net/udp and /proc/net/tcp (proc(5)).</summary>
internal static class SocketTable
{
    private const string NoPeer = "00000000:0000";
    private const string Listening = "0A";

    /// <summary>The port of a server socket on the address: bound and unconnected for UDP, listening for TCP.</summary>
    public static int? FindPort(string table, IPAddress address, ProtocolType protocol)
    {
        string prefix = HexOf(address) + ":";
        foreach (string line in table.Split('\n'))
        {
            // "  sl  local_address rem_address   st ..."
            string[] fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (fields.Length < 4
                || !fields[1].StartsWith(prefix, StringComparison.Ordinal)
                || fields[2] != NoPeer
                || (protocol == ProtocolType.Tcp && fields[3] != Listening))
            {
                continue;
            }

            ReadOnlySpan<char> digits = fields[1].AsSpan(prefix.Length);
            if (ushort.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ushort port))
            {
                return port;
            }
        }

        return null;
    }

    /// <summary>The kernel prints an address as a 32-bit number in host byte order.</summary>
    private static string HexOf(IPAddress address) =>
        BitConverter.ToUInt32(address.GetAddressBytes()).ToString("X8", CultureInfo.InvariantCulture);
}
