using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Dns;

namespace MeshNet.Node.Dns;

/// <summary>
/// DNAT rules that balance a sandbox's new connections to a virtual IP (VIP) across its containers (ADR 44). Established connections keep their backend, even
/// while the daemon is down.
/// </summary>
internal sealed class VirtualIpRules(NetworkNamespace sandbox)
{
    /// <summary>The nftables table's name, the same in every sandbox.</summary>
    public const string Table = "meshnet-services";

    private const byte Udp = 17;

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
                DeleteStaleUdpFlows(addresses);
                Error = null;
                lock (_lock)
                {
                    _installed = wanted;
                }
            }
            catch (Exception failure) when (failure is IOException or ObjectDisposedException)
            {
                // Retried at the next heartbeat.
                Error = $"the rules for service virtual IPs cannot be installed: {failure.Message}";
                lock (_lock)
                {
                    _working = false;
                }

                return;
            }
        }
    }

    /// <summary>Deletes conntrack entries of removed backends: a continuous UDP sender is one flow, and would stick to a stopped container.</summary>
    private void DeleteStaleUdpFlows(ImmutableArray<VirtualIp> addresses)
    {
        Dictionary<IPAddress, HashSet<IPAddress>> containers = addresses.ToDictionary(
            address => Ipv4.ToAddress(address.Address), address => address.Containers.Select(Ipv4.ToAddress).ToHashSet());
        if (containers.Count == 0)
        {
            return;
        }

        using ConntrackOperations connections = ConntrackOperations.Open(sandbox);
        connections.Delete(connections.List((protocol, _) => protocol == Udp).Where(entry =>
            containers.TryGetValue(entry.Destination, out HashSet<IPAddress>? present) && !present.Contains(entry.Responder)));
    }

    internal static string Rules(ImmutableArray<VirtualIp> addresses) =>
        $$"""
        table ip {{Table}} {
            chain connections {
                type nat hook output priority -110; policy accept;
        {{string.Join('\n', addresses.Select(Rule))}}
            }
        }

        """;

    private static string Rule(VirtualIp address)
    {
        string containers = string.Join(", ", address.Containers.Select((container, index) => $"{index} : {Ipv4.ToText(container)}"));
        return $"        ip daddr {Ipv4.ToText(address.Address)} dnat to numgen random mod {address.Containers.Length} map {{ {containers} }}";
    }
}
