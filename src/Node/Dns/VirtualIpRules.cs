using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Dns;

namespace MeshNet.Node.Dns;

/// <summary>
/// Has the kernel send each new connection from a sandbox to a virtual address to one of its containers (ADR 44). Connections that
/// there are stay where they are, also while the daemon is away.
/// </summary>
internal sealed class VirtualIpRules(NetworkNamespace sandbox)
{
    /// <summary>The same name in every sandbox; nobody else's.</summary>
    public const string Table = "meshnet-services";

    private const byte Udp = 17;

    private readonly Lock _lock = new();
    private ImmutableArray<VirtualIp> _addresses = [];
    private string _wanted = "";

    /// <summary>Null: unknown, since a former daemon may have left some.</summary>
    private string? _installed = "";
    private bool _working;
    private Task _work = Task.CompletedTask;

    /// <summary>Why the kernel has other rules than it should, in a sentence; null while all is well.</summary>
    public string? Error { get; private set; }

    public void Follow(ImmutableArray<VirtualIp> addresses)
    {
        lock (_lock)
        {
            _addresses = addresses;
            _wanted = addresses.IsEmpty ? "" : Rules(addresses);
            // A sandbox that never had any is not asked for them at each start.
            _installed = _wanted.Length > 0 && _installed?.Length == 0 ? null : _installed;
        }

        Tend();
    }

    /// <summary>Begins what is to be done, or what has failed before.</summary>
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

    /// <summary>Until what was begun has ended.</summary>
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
                ForgetDatagrams(addresses);
                Error = null;
                lock (_lock)
                {
                    _installed = wanted;
                }
            }
            catch (Exception failure) when (failure is IOException or ObjectDisposedException)
            {
                // Tried again at the next heartbeat.
                Error = $"the virtual addresses of services cannot be served: {failure.Message}";
                lock (_lock)
                {
                    _working = false;
                }

                return;
            }
        }
    }

    /// <summary>To the kernel, a sender of UDP that goes on is one connection, and would keep its container after that has ended.</summary>
    private void ForgetDatagrams(ImmutableArray<VirtualIp> addresses)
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
