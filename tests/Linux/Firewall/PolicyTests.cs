using System.Net.Sockets;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Tests.Overlay;
using MeshNet.Protocol.Policy;

namespace MeshNet.Linux.Tests.Firewall;

/// <summary>Real connections between containers on two hosts, of which one lets in only some.</summary>
public abstract class PolicyTests(bool hasFastPath) : IDisposable
{
    private const ushort Open = 80;
    private const ushort Shut = 81;

    private static readonly MacAddress Client = TwoHosts.Local(0).Mac;
    private static readonly IPAddress ServerAddress = TwoHosts.AddressOf(TwoHosts.Local(1));
    private static readonly IPAddress ServerIpv6Address = TwoHosts.AddressOf(TwoHosts.Local(1), isIPv6: true);

    private readonly List<InboundCount> _counts = [];
    private readonly Dictionary<(ushort Port, bool IsIpv6), Socket> _listeners = [];
    private readonly TwoHosts _lab = new(hasFastPath: hasFastPath);

    public void Dispose()
    {
        foreach (Socket listener in _listeners.Values)
        {
            listener.Dispose();
        }

        _lab.Dispose();
        GC.SuppressFinalize(this);
    }

    [PrivilegedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_container_lets_in_what_it_allows_over_either_family(bool isIpv6)
    {
        _lab.Attach();
        Admit(new AllowEntry(Client, "tcp", Open));
        Assert.True(CanConnect(Open, isIpv6));
        long repeated = Repeated();
        Assert.False(CanConnect(Shut, isIpv6));
        Assert.Equal<Refusal>([new(TwoHosts.Local(1).Name, Client, $"tcp/{Shut}", 1 + Repeated() - repeated)], Refusals());

        Admit(new AllowEntry(MacAddress.Zero, "tcp", Shut), new AllowEntry(MacAddress.Parse("02:42:0a:00:00:77"), "tcp", Open));
        Assert.Equal((false, true), (CanConnect(Open, isIpv6), CanConnect(Shut, isIpv6)));
    }

    [PrivilegedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void Overlapping_ranges_allow_exactly_their_ports(bool isForAnybody)
    {
        _lab.Attach();
        AllowEntry range = new(isForAnybody ? MacAddress.Zero : Client, "tcp", 10_001) { Further = 9_999 };
        ImmutableArray<AllowEntry> entries = [range, range with { Port = 19_000, Further = 500 }];
        Admit(entries);

        ushort[] ports = [10_000, 10_001, 10_020, 10_300, 13_000, 20_000, 20_001];
        Assert.Equal(ports[1..^1], ports.Where(port => CanConnect(port, isIpv6: false)).ToArray());
        Assert.True(_lab.Networks[1].Apply(Plan(entries)).IsUnchanged);
        Assert.InRange(PortBlocks.Of(range.Ports).Count(), 1, 104);
    }

    [PrivilegedFact]
    public void Whoever_may_use_everything_may_ping_and_others_may_not()
    {
        _lab.Attach();
        Admit(new AllowEntry(Client, "tcp", Open));
        Assert.False(_lab.CanPing(ServerAddress.ToString()));
        Assert.Contains(Refusals(), refusal => refusal is { What: "ping", Packets: 1 } && refusal.From == Client);
        Admit(new AllowEntry(Client, "", 0));
        Assert.True(_lab.CanPing(ServerAddress.ToString()));
    }

    [PrivilegedFact]
    public void Answers_come_in_to_who_asked()
    {
        _lab.Attach();
        Admit();
        using Socket asking = OpenUdp(1, Open);
        using Socket answering = OpenUdp(0, Open);
        Send(answering, ServerAddress, Open);
        Assert.True(Eventually.Holds(() => Refusals().Any(refusal => refusal.What.StartsWith("udp", StringComparison.Ordinal))));
        Send(asking, TwoHosts.AddressOf(TwoHosts.Local(0)), Open);
        Assert.Equal(1, answering.Receive(new byte[9]));
        Send(answering, ServerAddress, Open);
        Assert.Equal(1, asking.Receive(new byte[9]));
        Assert.Equal(0, asking.Available);
    }

    [PrivilegedFact]
    public void A_connection_outlives_the_rule_that_let_it_in()
    {
        _lab.Attach();
        Admit(new AllowEntry(Client, "tcp", Open));
        using Socket listener = Listen(Open, isIpv6: false);
        using Socket connection = Connect(Open, isIpv6: false)!;
        using Socket accepted = listener.Accept();
        Admit();
        connection.Send([1]);
        Assert.Equal(1, accepted.Receive(new byte[9]));
        Assert.Null(Connect(Open, isIpv6: false));
    }

    [PrivilegedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_rules_see_an_established_connection_only_without_the_fast_path(bool isIpv6)
    {
        _lab.Attach();
        Admit(new AllowEntry(Client, "tcp", Open));
        using Socket listener = Listen(Open, isIpv6);
        using Socket connection = Connect(Open, isIpv6)!;
        using Socket accepted = listener.Accept();
        _lab.ExecuteHidden(1, "nft", "table bridge meshnet_count { chain seen { type filter hook forward priority filter; tcp flags psh counter; }; }");
        connection.Send([1]);
        accepted.Send([2]);
        Assert.Equal((1, 1), (accepted.Receive(new byte[9]), connection.Receive(new byte[9])));
        Assert.Equal(hasFastPath, _lab.ExecuteHidden(1, "nft", "list table bridge meshnet_count").Contains("packets 0 ", StringComparison.Ordinal));
    }

    [PrivilegedFact]
    public async Task A_dry_run_counts_and_lets_in()
    {
        _lab.Attach();
        Assert.Empty(_lab.Networks[1].Apply(Plan([]) with { IsPolicyDryRun = true }).Faults);
        using Socket listener = Listen(Shut, isIpv6: false);
        using Socket connection = OpenTcp();
        await connection.ConnectAsync(ServerAddress, Shut).WaitAsync(TimeSpan.FromSeconds(10));
        Assert.Equal<Refusal>([new(TwoHosts.Local(1).Name, Client, $"tcp/{Shut}", 1)], Refusals());
    }

    [PrivilegedFact]
    public void Right_rules_are_left_alone_and_flushed_ones_are_written_again()
    {
        _lab.Attach();
        Admit(new AllowEntry(Client, "tcp", Open));
        Assert.False(CanConnect(Shut, isIpv6: false));
        Assert.True(_lab.Networks[1].Apply(Plan([new(Client, "tcp", Open)])).IsUnchanged);
        _lab.ExecuteHidden(1, "nft", "delete", "table", "bridge", "meshnet_policy");
        Assert.Equal<string>(["wrote table bridge meshnet_policy"], _lab.Networks[1].Apply(Plan([new(Client, "tcp", Open)])).Edits);
        _lab.Networks[1].DeleteLink(TwoHosts.Local(1).Name);
        Assert.DoesNotContain(TwoHosts.Local(1).Name, _lab.ExecuteHidden(1, "nft", "list", "table", "bridge", "meshnet_policy"), StringComparison.Ordinal);
    }

    [PrivilegedFact]
    public void A_daemon_that_may_not_know_all_yet_shuts_nobody_out_and_opens_nothing()
    {
        _lab.Attach();
        Admit(new AllowEntry(Client, "tcp", Open));
        OverlayPlan empty = _lab.Plan(1) with { Locals = [TwoHosts.Local(1)] };
        Assert.True(_lab.Networks[1].Apply(empty with { KeepsUnknown = true }).IsUnchanged);
        Assert.Equal((true, false), (CanConnect(Open, isIpv6: false), CanConnect(Shut, isIpv6: false)));
        Assert.Empty(_lab.Networks[1].Apply(empty).Faults);
        Assert.True(CanConnect(Shut, isIpv6: false));
    }

    [PrivilegedFact]
    public void A_daemon_that_may_not_know_all_yet_ends_what_it_has_seen_end()
    {
        _lab.Attach();
        Admit(new AllowEntry(Client, "tcp", Open));
        Apply(Plan([new(Client, "tcp", Open), new(Client, "tcp", Shut)]));
        Apply(Plan([]));
        Assert.Equal((false, false), (CanConnect(Open, isIpv6: false), CanConnect(Shut, isIpv6: false)));
        Apply(_lab.Plan(1) with { Locals = [TwoHosts.Local(1)] });
        Assert.True(CanConnect(Shut, isIpv6: false));

        void Apply(OverlayPlan plan) => Assert.Empty(_lab.Networks[1].Apply(plan with { KeepsUnknown = true }).Faults);
    }

    [PrivilegedFact]
    public void A_container_is_closed_before_it_has_its_interface()
    {
        OverlayLink server = TwoHosts.Local(1) with { AllowEntries = [] };
        _lab.Networks[0].Apply(_lab.Plan(0));
        _lab.Networks[0].CreateContainerLink(TwoHosts.Local(0), _lab.Containers[0].Namespace, "eth0");
        _lab.Networks[0].Apply(_lab.Plan(0));
        _lab.Networks[1].Apply(_lab.Plan(1));
        _lab.Networks[1].CreateContainerLink(server, _lab.Containers[1].Namespace, "eth0");
        Assert.False(CanConnect(Open, isIpv6: false));
        Assert.NotEmpty(Refusals());
    }

    private OverlayPlan Plan(ImmutableArray<AllowEntry> allowEntries) =>
        _lab.Plan(1) with { Locals = [TwoHosts.Local(1) with { AllowEntries = allowEntries }] };

    private void Admit(params ImmutableArray<AllowEntry> allowEntries) => Assert.Empty(_lab.Networks[1].Apply(Plan(allowEntries)).Faults);

    private ImmutableArray<Refusal> Refusals()
    {
        _counts.AddRange(_lab.Networks[1].TakeCounts());
        return
        [
            .. from count in _counts
               where count.Outcome == ConnectionOutcome.Refused
               group count.Packets by new Refusal(count.LinkName, count.From, count.What, 0) into same
               select same.Key with { Packets = same.Sum() },
        ];
    }

    private sealed record Refusal(string LinkName, MacAddress From, string What, long Packets);

    /// <summary>How often the client has sent a first packet again. On a slow machine it does so before the refusal is read.</summary>
    private long Repeated() => _lab.Containers[0].Counter("TcpExtTCPSynRetrans");

    private bool CanConnect(ushort port, bool isIpv6)
    {
        // A port is bound only once: a process that another test forks keeps a closed listener open until its exec.
        if (!_listeners.ContainsKey((port, isIpv6)))
        {
            _listeners.Add((port, isIpv6), Listen(port, isIpv6));
        }

        using Socket? connection = Connect(port, isIpv6);
        return connection is not null;
    }

    private Socket Listen(ushort port, bool isIpv6) => _lab.Containers[1].Namespace.Run(() =>
    {
        Socket listener = new(SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(isIpv6 ? ServerIpv6Address : ServerAddress.MapToIPv6(), port));
        listener.Listen();
        return listener;
    });

    /// <summary>Null when the server has refused the first packet. The next would come a second later.</summary>
    private Socket? Connect(ushort port, bool isIpv6)
    {
        long before = Refused(port);
        Socket connection = OpenTcp();
        Task connecting = connection.ConnectAsync(isIpv6 ? ServerIpv6Address : ServerAddress, port);
        Assert.True(Eventually.Holds(() => connecting.IsCompleted || Refused(port) > before));
        if (connecting.IsCompletedSuccessfully)
        {
            return connection;
        }

        connection.Dispose();
        return null;
    }

    private long Refused(ushort port) => Refusals().Where(refusal => refusal.What == $"tcp/{port}").Sum(refusal => refusal.Packets);

    private Socket OpenTcp() => _lab.Containers[0].Namespace.Run(() => new Socket(SocketType.Stream, ProtocolType.Tcp));

    private Socket OpenUdp(int side, ushort port) => _lab.Containers[side].Namespace.Run(() =>
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { ReceiveTimeout = 10_000 };
        socket.Bind(new IPEndPoint(IPAddress.Any, port));
        return socket;
    });

    private static void Send(Socket from, IPAddress to, ushort port) => from.SendTo([1], new IPEndPoint(to, port));
}

public sealed class BridgePolicyTests() : PolicyTests(hasFastPath: false);

public sealed class FastPathPolicyTests() : PolicyTests(hasFastPath: true);
