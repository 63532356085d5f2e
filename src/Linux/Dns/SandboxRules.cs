using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Dns;
using Tmds.Linux;

namespace MeshNet.Linux.Dns;

/// <summary>
/// nftables rules that DNAT a sandbox's DNS queries to us, ahead of Docker's rules: queries to 127.0.0.11 and to the
/// other servers in the container's resolv.conf. They fail open, so that a dead daemon does not break the container's
/// DNS (docs/internals/design/dns.md): they match only while a set's single element ("ip", which matches every packet)
/// has not timed out. Each heartbeat is a datagram on which another rule refreshes the element and then drops it. The
/// sender gets an error for the drop, which proves that the rules are in place.
/// <para>
/// Our flows use a conntrack zone numbered after our port. NAT is decided once per flow, so without a zone a program that reuses one socket (HAProxy, nginx)
/// would stick to whichever server got its first query: Docker's resolver, or a dead daemon.
/// </para>
/// <para>
/// The fallback resolvers do not know other hosts' containers, so their NXDOMAIN must not reach the container. At first it is dropped, so that the client's
/// retry reaches the next daemon. Later it is rewritten to SERVFAIL, where the kernel allows that.
/// </para>
/// </summary>
public sealed class SandboxRules : IDisposable
{
    private static readonly string s_isServed = $"ct mark != {FirewallMark.ForwardedQuery} meta protocol @served";

    /// <summary>The nftables table's name, the same in every sandbox.</summary>
    public const string Table = "meshnet";

    /// <summary>The discard service's port, where Docker's resolver never listens.</summary>
    private const int BeatPort = 9;

    /// <summary>How long after the last heartbeat a daemon restart is expected. The C library retries after 5 s and gives up after 10 s.</summary>
    private const string RestartTimeout = "8s";

    /// <summary>After this long without a heartbeat the rules become inert: the container may have outlived its mesh.</summary>
    private const string AbandonTimeout = "1d";

    private static readonly IPAddress Resolver = IPAddress.Parse("127.0.0.11");

    private readonly NetworkNamespace _sandbox;
    private readonly WrittenTable _table;
    private readonly Func<ImmutableArray<DnsFallback>, string[]?, bool, string> _rules;
    private readonly Socket _datagrams;
    private readonly SocketAsyncEventArgs _beat = new();
    private ImmutableArray<DnsFallback> _fallbacks;
    private string[]? _engineNames;
    private bool _sending;

    /// <param name="datagrams">The UDP socket for queries; heartbeats are sent from it.</param>
    /// <param name="otherServers">Further servers whose queries are redirected to us.</param>
    /// <param name="fallbacks">The proxy addresses in the container's resolv.conf.</param>
    /// <param name="engineNames">The only names that Docker's resolver may be asked for; null for all.</param>
    public SandboxRules(
        NetworkNamespace sandbox, Socket datagrams, Socket listener, IEnumerable<IPAddress> otherServers, ImmutableArray<DnsFallback> fallbacks, TimeSpan failOpen,
        string[]? engineNames)
    {
        _engineNames = engineNames;
        _sandbox = sandbox;
        _table = new($"ip {Table}", sandbox);
        _datagrams = datagrams;
        IPEndPoint udp = (IPEndPoint)datagrams.LocalEndPoint!;
        IPEndPoint tcp = (IPEndPoint)listener.LocalEndPoint!;
        IPAddress[] others = [.. otherServers];
        _fallbacks = fallbacks;
        _rules = (current, names, rewrites) => Rules(udp, tcp, others, current, failOpen, rewrites, names);
        _beat.SetBuffer(new byte[1]);
        _beat.RemoteEndPoint = new IPEndPoint(Resolver, BeatPort);
        _beat.Completed += (_, _) => Volatile.Write(ref _sending, false);
    }

    /// <summary>Replaces the table's contents with the rules, in one transaction.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void Install() => Install(_fallbacks, _engineNames);

    /// <summary>Installs the rules again if these are other fallbacks or names than they have.</summary>
    public void Use(ImmutableArray<DnsFallback> fallbacks, string[]? engineNames)
    {
        if (!fallbacks.SequenceEqual(_fallbacks) || engineNames != _engineNames)
        {
            Install(fallbacks, engineNames);
            _engineNames = engineNames;
            _fallbacks = fallbacks;
        }
    }

    private void Install(ImmutableArray<DnsFallback> fallbacks, string[]? engineNames)
    {
        try
        {
            Write(rewritesReplies: true);
        }
        catch (NftablesException refusal) when (refusal.Errno == LibC.EPERM)
        {
            // Current kernels refuse payload writes under a user namespace, as with Docker's userns-remap.
            Write(rewritesReplies: false);
        }

        void Write(bool rewritesReplies) => _table.Replace(_rules(fallbacks, engineNames, rewritesReplies));
    }

    /// <summary>Finds the loss of a rule that no heartbeat or probe passes, such as that for TCP.</summary>
    public bool AreAltered() => _table.IsAltered();

    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public bool AreInstalled() => NftablesTable.Exists($"ip {Table}", _sandbox);

    public void Remove() => NftablesTable.Delete($"ip {Table}", _sandbox);

    /// <summary>Fails open to the other resolvers now, as if the last heartbeat had expired.</summary>
    public void FailOpen() => NftablesRunner.FlushSet($"ip {Table}", "alive", _sandbox);

    public BeatOutcome Beat()
    {
        if (Volatile.Read(ref _sending))
        {
            return BeatOutcome.Unsent;
        }

        // This overload reports errors without throwing; hundreds of sandboxes would otherwise throw every second.
        Volatile.Write(ref _sending, true);
        if (_datagrams.SendToAsync(_beat))
        {
            return BeatOutcome.Unsent;
        }

        Volatile.Write(ref _sending, false);
        return _beat.SocketError switch
        {
            SocketError.AccessDenied => BeatOutcome.InPlace,
            SocketError.Success => BeatOutcome.Missing,
            _ => BeatOutcome.Unsent,
        };
    }

    public void Dispose() => _beat.Dispose();

    public static string Rules(
        IPEndPoint datagrams, IPEndPoint streams, IEnumerable<IPAddress> otherServers,
        ImmutableArray<DnsFallback> fallbacks, TimeSpan failOpen, bool rewritesReplies = false,
        string[]? engineNames = null)
    {
        string servers = $"{{ {string.Join(", ", otherServers.Concat(fallbacks.Select(fallback => fallback.Proxy)).Prepend(Resolver).Distinct())} }}";
        string life = string.Create(CultureInfo.InvariantCulture, $"{(long)failOpen.TotalMilliseconds}ms");
        (string Set, string Life)[] timers = [("alive", life), ("expected", RestartTimeout), ("served", AbandonTimeout)];
        string renewals = string.Join(' ', timers.Select(timer => $"update @{timer.Set} {{ meta protocol timeout {timer.Life} }}"));
        (IPAddress own, int zone) = (datagrams.Address, datagrams.Port);
        string OrDrop(string rewrite) => rewritesReplies ? rewrite : "drop";
        return $$"""
            table ip {{Table}} {
            {{string.Concat(timers.Select(timer => Timer(timer.Set, timer.Life)))}}
                chain dns {
                    ip saddr {{own}} udp sport {{datagrams.Port}} udp dport {{BeatPort}} {{renewals}} drop
                    # A closed port of ours is not reported: the client would give up, where it should ask again.
                    ip saddr {{own}} icmp type destination-unreachable drop
                    ip saddr {{own}} tcp sport {{streams.Port}} tcp flags & (rst | ack) == rst | ack tcp sequence 0 drop
                    meta mark {{FirewallMark.ForwardedQuery}} accept
                    ip saddr {{own}} udp sport {{datagrams.Port}} ct zone set {{zone}}
                    ip saddr {{own}} tcp sport {{streams.Port}} ct zone set {{zone}}
                    meta protocol @alive ip daddr {{servers}} udp dport 53 ct zone set {{zone}}
                    meta protocol @alive ip daddr {{servers}} tcp dport 53 ct zone set {{zone}}
                }
                # Every packet of the container comes here.
                chain beats {
                    type filter hook output priority {{HookPriority.DnsHeartbeat}}; policy accept;
                    ip saddr {{own}} goto dns
                    th dport 53 goto dns
                }
                chain queries {
                    type nat hook output priority {{HookPriority.DnsRedirect}}; policy accept;
                    ct zone {{zone}} udp dport 53 dnat to {{datagrams}}
                    ct zone {{zone}} tcp dport 53 dnat to {{streams}}
                    meta mark {{FirewallMark.ForwardedQuery}} ct mark set {{FirewallMark.ForwardedQuery}}
            {{string.Concat(fallbacks.Select(Fallback))}}
                }
                # The fourth byte of a DNS message ends with the response code. On the loopback no checksum is verified, and a TCP segment
                # begins with a message and its length.
                chain foreign {
                    udp sport 53 @th,88,8 & 0xf == 3 meta protocol @expected drop
                    udp sport 53 @th,88,8 & 0xf == 3 {{OrDrop("@th,88,8 set 0x82 udp checksum set 0")}}
                    iif lo tcp sport 53 tcp doff 5 @th,200,8 & 0xf == 3 {{OrDrop("@th,200,8 set 0x82")}}
                    iif lo tcp sport 53 tcp doff 8 @th,296,8 & 0xf == 3 {{OrDrop("@th,296,8 set 0x82")}}
                }
                chain replies {
                    type filter hook input priority {{HookPriority.DnsRedirect}}; policy accept;
                    th sport 53 ct original ip daddr {{servers}} ct zone != {{zone}} {{s_isServed}} goto foreign
                }
            {{Sources(fallbacks)}}
            {{(engineNames is null ? "" : EngineGuardRules.Chains(Resolver, engineNames, fallbacks.IsEmpty))}}
            }
            """;
    }

    private static string Fallback(DnsFallback fallback) => $"""
        ip daddr {fallback.Proxy} udp dport 53 dnat to {fallback.Server}
        ip daddr {fallback.Proxy} tcp dport 53 dnat to {fallback.Server}

        """;

    /// <summary>
    /// The source address was picked for the route to the proxy address, and the server may be behind another interface. The chain is part of the table's block,
    /// because libnftables 0.9.8 crashes on separate commands for a table that the same transaction defines.
    /// </summary>
    private static string Sources(ImmutableArray<DnsFallback> fallbacks) => fallbacks.IsEmpty ? "" : $$"""
        chain sources {
            type nat hook postrouting priority {{HookPriority.DnsSource}}; policy accept;
            ct original ip daddr { {{string.Join(", ", fallbacks.Select(fallback => fallback.Proxy))}} } oif != lo masquerade
        }
        """;

    private static string Timer(string set, string life) => $$"""
        set {{set}} {
            type ether_type
            size 16
            flags dynamic,timeout
            timeout {{life}}
            elements = { ip }
        }

        """;
}
