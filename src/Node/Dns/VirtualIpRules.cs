using System.Text.Json;
using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Dns;

namespace MeshNet.Node.Dns;

/// <summary>
/// DNAT rules that balance a sandbox's new connections to a virtual IP (VIP) across its containers (ADR 44), also those that it forwards. Established connections
/// keep their backend, even while the daemon is down.
/// </summary>
internal sealed class VirtualIpRules(NetworkNamespace sandbox)
{
    /// <summary>The nftables table's name, the same in every sandbox.</summary>
    public const string Table = "meshnet-services";

    private const byte Udp = 17;

    private const string Balance = "balance";
    private const string TcpTimeouts = "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_";

    /// <summary>The rules drop a datagram to this address, and the sender's error proves that they are in place.</summary>
    private static readonly IPEndPoint s_canary = new(IPAddress.Parse("127.0.0.13"), 9);

    private readonly Lock _lock = new();
    private ImmutableArray<VirtualIp> _addresses = [];
    private string _wanted = "";

    /// <summary>The installed rules; null if unknown, since a previous daemon may have left some.</summary>
    private string? _installed = "";
    private bool _working;
    private Task _work = Task.CompletedTask;

    /// <summary>Why the kernel's rules differ from the desired ones; null if they match.</summary>
    public string? Error { get; private set; }

    public void Follow(ImmutableArray<VirtualIp> addresses)
    {
        lock (_lock)
        {
            _addresses = addresses;
            _wanted = addresses.IsEmpty ? "" : Rules(addresses);
            // A sandbox that never had VIPs skips the nftables call at each start.
            _installed = _wanted.Length > 0 && _installed?.Length == 0 ? null : _installed;
        }

        Tend();
    }

    /// <summary>Starts applying pending changes, or retries after a failure.</summary>
    public void Tend()
    {
        lock (_lock)
        {
            if (!_working && _wanted != _installed)
            {
                _working = true;
                _work = OwnThread.RunAsync(Work);
            }
        }
    }

    /// <summary>Restores the rules if something in the container has removed them.</summary>
    public void Check()
    {
        lock (_lock)
        {
            if (_working || _wanted.Length == 0)
            {
                return;
            }
        }

        try
        {
            using Socket socket = sandbox.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
            socket.SendTo([0], s_canary);
            Reinstall();
        }
        catch (Exception failure) when (failure is SocketException or IOException)
        {
            // Dropped as it should be. If it could not be sent at all, the next check decides.
        }
    }

    public void Reinstall()
    {
        lock (_lock)
        {
            _installed = _wanted.Length > 0 ? null : _installed;
        }

        Tend();
    }

    /// <summary>The VIPs that the kernel has in a sandbox, whatever the daemon meant to install.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static ImmutableArray<VirtualIp> Read(NetworkNamespace sandbox)
    {
        try
        {
            using JsonDocument listing = JsonDocument.Parse(NftablesRunner.ListJson($"list table ip {Table}", sandbox));
            return
            [
                .. from item in listing.RootElement.GetProperty("nftables").EnumerateArray()
                   where item.TryGetProperty("rule", out JsonElement rule) && rule.GetProperty("chain").ValueEquals(Balance)
                   let addresses = AddressesIn(item).ToImmutableArray()
                   where addresses.Length > 1
                   select new VirtualIp(addresses[0], addresses[1..]),
            ];
        }
        catch (NftablesException refusal) when (refusal.Message.Contains("No such file or directory", StringComparison.Ordinal))
        {
            return [];
        }
    }

    private static IEnumerable<uint> AddressesIn(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => element.EnumerateObject().SelectMany(property => AddressesIn(property.Value)),
        JsonValueKind.Array => element.EnumerateArray().SelectMany(AddressesIn),
        JsonValueKind.String when Ipv4.TryParse(element.GetString()!, out uint address) => [address],
        _ => [],
    };

    /// <summary>Blocks until the update in progress has finished.</summary>
    public void Wait() => _work.Wait();

    private void Work()
    {
        while (true)
        {
            string wanted;
            ImmutableArray<VirtualIp> addresses;
            lock (_lock)
            {
                (wanted, addresses) = (_wanted, _addresses);
                if (wanted == _installed)
                {
                    _working = false;
                    return;
                }
            }

            try
            {
                NftablesRunner.Run($"add table ip {Table}\ndelete table ip {Table}\n{wanted}", sandbox);
                if (!addresses.IsEmpty)
                {
                    KeepHalfClosedConnections();
                    DeleteStaleUdpFlows(sandbox, addresses);
                }

                Error = null;
                lock (_lock)
                {
                    _installed = wanted;
                }
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ObjectDisposedException)
            {
                // Retried at the next heartbeat.
                Error = failure.Message;
                lock (_lock)
                {
                    _working = false;
                }

                return;
            }
        }
    }

    /// <summary>
    /// Conntrack forgets a half-closed connection after 60 idle seconds, and a later answer is then no longer translated. A timeout policy in our table would be
    /// detached from its connections whenever the table is replaced, so the namespace's own timeout is raised.
    /// </summary>
    private void KeepHalfClosedConnections() => sandbox.Run(() => File.WriteAllText($"{TcpTimeouts}close_wait", File.ReadAllText($"{TcpTimeouts}established")));

    /// <summary>Deletes conntrack entries of removed backends: a continuous UDP sender is one flow, and would stick to a stopped container.</summary>
    internal static void DeleteStaleUdpFlows(NetworkNamespace inside, ImmutableArray<VirtualIp> addresses)
    {
        Dictionary<IPAddress, HashSet<IPAddress>> containers = addresses.ToDictionary(
            address => Ipv4.ToAddress(address.Address), address => address.Containers.Select(Ipv4.ToAddress).ToHashSet());
        using ConntrackOperations connections = ConntrackOperations.Open(inside);
        connections.Delete(connections.List((protocol, _) => protocol == Udp).Where(entry =>
            containers.TryGetValue(entry.Destination, out HashSet<IPAddress>? present) && !present.Contains(entry.Responder)));
    }

    internal static string Rules(ImmutableArray<VirtualIp> addresses) =>
        $$"""
        table ip {{Table}} {
            chain {{Balance}} {
                ip daddr {{s_canary.Address}} udp dport {{s_canary.Port}} drop
        {{string.Join('\n', addresses.Select(Rule))}}
            }
            chain connections {
                type nat hook output priority -110; policy accept;
                jump {{Balance}}
            }
            chain forwarded {
                type nat hook prerouting priority -110; policy accept;
                jump {{Balance}}
            }
        }

        """;

    internal static string Rule(VirtualIp address)
    {
        string containers = string.Join(", ", address.Containers.Select((container, index) => $"{index} : {Ipv4.ToText(container)}"));
        return $"        ip daddr {Ipv4.ToText(address.Address)} dnat to numgen random mod {address.Containers.Length} map {{ {containers} }}";
    }
}
