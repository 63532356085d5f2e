using MeshNet.Protocol.Bootstrap;

namespace MeshNet.Protocol.Tests.Bootstrap;

/// <summary>
/// Hosts that run the bootstrap state machines in virtual time, over a network that loses, delays and duplicates datagrams. Joining and founding are modelled: they take
/// time, in which the host is silent, and a crash undoes them. The checker reads only the disks.
/// </summary>
internal sealed class BootstrapSimulation
{
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(5);

    private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _events = new();
    private readonly BootstrapOptions _options;
    private long _order;

    public BootstrapSimulation(ulong seed, int hosts, int seedsMin, BootstrapSabotage sabotage = BootstrapSabotage.None)
    {
        Random = new SplitMix64(seed);
        _options = new(seedsMin, Margin) { Sabotage = sabotage };
        int[] numbers = [.. Enumerable.Range(1, hosts)];
        Random.Shuffle(numbers);
        Hosts = [.. numbers.Select(number => new Host(new(new IPAddress([192, 0, 2, (byte)number]), 7947)))];
    }

    public IRandomSource Random { get; }

    public Host[] Hosts { get; }

    public TimeSpan Now { get; private set; }

    public double Loss { get; set; }

    /// <summary>Directed.</summary>
    public HashSet<(Host From, Host To)> Cuts { get; } = [];

    /// <summary>The first time that two meshes existed at once.</summary>
    public string? Violation { get; private set; }

    public int Founded { get; private set; }

    public int Sent { get; private set; }

    public bool IsOneMesh => Hosts.All(host => host.Mesh is not null && host.Mesh == Hosts[0].Mesh);

    public void After(double seconds, Action action) => _events.Enqueue(action, (Now + TimeSpan.FromSeconds(seconds), _order++));

    public void Run(double seconds, Func<bool>? until = null)
    {
        TimeSpan end = Now + TimeSpan.FromSeconds(seconds);
        while (until?.Invoke() != true && _events.TryPeek(out _, out (TimeSpan At, long Order) next) && next.At <= end)
        {
            Now = next.At;
            _events.Dequeue()();
        }

        Now = until?.Invoke() == true ? Now : end;
    }

    public void Start(Host host)
    {
        if (!host.IsUp)
        {
            host.IsUp = true;
            Round(host);
        }
    }

    public static void Crash(Host host) => (host.IsUp, host.IsEntering, host.Waiting, host.Watch, host.Life) = (false, false, null, null, host.Life + 1);

    public static void Reimage(Host host)
    {
        Crash(host);
        (host.Mesh, host.Vote) = (null, null);
    }

    private void Later(Host host, double seconds, Action action)
    {
        int life = host.Life;
        After(seconds, () =>
        {
            if (host.Life == life)
            {
                action();
            }
        });
    }

    private void Round(Host host)
    {
        SeedList seeds = new([.. host.Seeds.Select(seed => seed.Address)]);
        if (host.Mesh is { } mesh)
        {
            IPEndPoint[] alive = [.. Hosts.Where(other => other.IsUp && other.Mesh == mesh && AreConnected(host, other)).Select(other => other.Address)];
            Apply(host, (host.Watch ??= new(mesh, Random)).Advance(seeds, host.Address, alive, isSecretCurrent: true));
            Later(host, 1, () => Round(host));
            return;
        }

        Apply(host, (host.Waiting ??= new(_options, Random, host.Vote)).BeginRound(seeds, host.Address, Now));
        Later(host, 1, () =>
        {
            ImmutableArray<BootstrapEffect> effects = host.Waiting.EndRound(Now);
            Apply(host, effects);
            host.Reason = (effects[^1] as BootstrapEffect.Wait)?.Reason;
            host.IsEntering = host.Reason is null;
            Later(host, Random.NextFraction() * (host.IsEntering ? 2 : 0.3), () => Enter(host, effects[^1]));
        });
    }

    private void Enter(Host host, BootstrapEffect decision)
    {
        if (decision is BootstrapEffect.Found)
        {
            Founded++;
            Violation ??= Hosts.FirstOrDefault(other => other.Mesh is not null) is { } member ? $"{host.Address} founded at {Now} while {member.Address} was a member" : null;
            host.Mesh = new(Random.NextUInt128());
        }
        else if (decision is BootstrapEffect.Join join && At(join.Contact) is { IsUp: true } contact && contact.Mesh == join.Mesh && AreConnected(host, contact))
        {
            host.Mesh = join.Mesh;
        }

        host.IsEntering = false;
        Round(host);
    }

    private void Apply(Host host, ImmutableArray<BootstrapEffect> effects)
    {
        foreach (BootstrapEffect effect in effects)
        {
            if (effect is BootstrapEffect.Save save)
            {
                host.Vote = save.Vote;
            }
            else if (effect is BootstrapEffect.Send send)
            {
                Sent++;
                Host to = At(send.To);
                if (!Cuts.Contains((host, to)) && Random.NextFraction() >= Loss)
                {
                    After(Random.NextFraction() * 0.1, () => Deliver(to, host, send.Message));
                    if (Random.NextFraction() < Loss)
                    {
                        After(Random.NextFraction() * 20, () => Deliver(to, host, send.Message));
                    }
                }
            }
        }
    }

    private void Deliver(Host host, Host from, SeedMessage message)
    {
        if (host is { IsUp: true, IsEntering: false })
        {
            Apply(host, (host.Mesh is null ? host.Waiting?.Receive(message, from.Address, Now) : host.Watch?.Receive(message, from.Address)) ?? []);
        }
    }

    private bool AreConnected(Host one, Host other) => !Cuts.Contains((one, other)) && !Cuts.Contains((other, one));

    private Host At(IPEndPoint address) => Hosts.Single(host => host.Address.Equals(address));

    internal sealed class Host(IPEndPoint address)
    {
        public IPEndPoint Address => address;

        /// <summary>What its seed list resolves to now.</summary>
        public Host[] Seeds { get; set; } = [];

        /// <summary>On its disk.</summary>
        public ClusterId? Mesh { get; set; }

        /// <summary>On its disk.</summary>
        public FounderVote? Vote { get; set; }

        public bool IsUp { get; set; }

        public bool IsEntering { get; set; }

        public int Life { get; set; }

        public Problem? Reason { get; set; }

        public BootstrapStateMachine? Waiting { get; set; }

        public SeedWatch? Watch { get; set; }
    }
}
