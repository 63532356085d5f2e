using System.Text;

namespace MeshNet.Linux.WireGuard;

/// <summary>
/// The configuration protocol of user-space WireGuard: lines of <c>key=value</c>, keys in hexadecimal, an empty line at the end (wireguard.com/xplatform).
/// </summary>
internal static class UserApi
{
    public static string Write(WireGuardChange change)
    {
        StringBuilder text = new("set=1\n");
        if (change.Private is { } own)
        {
            Line("private_key", Hex(own.Bytes));
        }

        if (change.Port is { } port)
        {
            Line("listen_port", port);
        }

        foreach (WireGuardPeer peer in change.Set)
        {
            Line("public_key", Hex(peer.Key.Bytes));
            Line("preshared_key", Hex((peer.Shared ?? WireGuardSecret.None).Bytes));
            if (peer.Endpoint is { } endpoint)
            {
                Line("endpoint", endpoint);
            }

            Line("persistent_keepalive_interval", (int)peer.Keepalive.TotalSeconds);
            if (change.Replaced.Contains(peer.Key))
            {
                Line("replace_allowed_ips", "true");
            }

            foreach (IPNetwork network in peer.Allowed)
            {
                Line("allowed_ip", network);
            }
        }

        foreach (WireGuardKey key in change.Removed)
        {
            Line("public_key", Hex(key.Bytes));
            Line("remove", "true");
        }

        return text.Append('\n').ToString();

        void Line(string key, object value) => text.Append(CultureInfo.InvariantCulture, $"{key}={value}\n");
    }

    /// <exception cref="IOException">The reply is malformed.</exception>
    public static WireGuardDevice Read(string text)
    {
        WireGuardDevice device = new(null, 0, []);
        List<WireGuardPeer> peers = [];
        foreach (string line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            (string key, string value) = line.IndexOf('=') is > 0 and var sign ? (line[..sign], line[(sign + 1)..]) : throw Malformed(line);
            try
            {
                if (key == "public_key")
                {
                    peers.Add(new WireGuardPeer(new WireGuardKey(Convert.FromHexString(value))));
                }
                else if (peers.Count > 0)
                {
                    peers[^1] = Read(peers[^1], key, value);
                }
                else if (key == "private_key")
                {
                    device = device with { Private = Secret(value) };
                }
                else if (key == "listen_port")
                {
                    device = device with { Port = ushort.Parse(value, CultureInfo.InvariantCulture) };
                }
            }
            catch (Exception exception) when (exception is FormatException or OverflowException or ArgumentException)
            {
                throw Malformed(line);
            }
        }

        return device with { Peers = [.. peers] };
    }

    private static WireGuardPeer Read(WireGuardPeer peer, string key, string value) => key switch
    {
        "preshared_key" => peer with { Shared = Secret(value) },
        "endpoint" => peer with { Endpoint = IPEndPoint.Parse(value) },
        "persistent_keepalive_interval" => peer with { Keepalive = TimeSpan.FromSeconds(ushort.Parse(value, CultureInfo.InvariantCulture)) },
        "last_handshake_time_sec" => peer with { LastHandshake = WireGuardCodec.ToTime(long.Parse(value, CultureInfo.InvariantCulture)) },
        "rx_bytes" => peer with { Received = long.Parse(value, CultureInfo.InvariantCulture) },
        "tx_bytes" => peer with { Sent = long.Parse(value, CultureInfo.InvariantCulture) },
        "allowed_ip" => peer with { Allowed = peer.Allowed.Add(IPNetwork.Parse(value)) },
        _ => peer,
    };

    private static WireGuardSecret? Secret(string value) => new WireGuardSecret(Convert.FromHexString(value)) is { IsNone: false } secret ? secret : null;

    private static string Hex(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(bytes);

    /// <summary>Quotes only the line's key: the value may be a secret.</summary>
    private static IOException Malformed(string line) => new($"wireguard-go sent a malformed line: '{line.Split('=')[0]}'");
}
