using MeshNet.Protocol.Ipam;

namespace MeshNet.Protocol.Networks;

/// <summary>
/// Keeps a mirror and Compose from creating one network at once. Docker before 25 would complete both creations, and
/// then call the name ambiguous. So the mirror is removed while Compose's creation waits for its pool
/// (docs/internals/design/networks.md).
/// </summary>
public sealed class MirrorRaces(MeshContext context, NetworkBindings bindings)
{
    /// <summary>The engine's answer about a mirror can overtake a pool request that was sent before it.</summary>
    private static readonly TimeSpan s_reordering = TimeSpan.FromMilliseconds(100);

    /// <summary>The recent mirrors, oldest first.</summary>
    private readonly List<Mirror> _mirrors = [];

    /// <summary>The deadlines of the creations that have yet to request their pool.</summary>
    private readonly Queue<TimeSpan> _begun = [];

    public bool HasBegunCreation => _begun.Count > 0;

    private TimeSpan Deadline => context.Now + context.Settings.RequestTimeout;

    public void Add(NetworkView network)
    {
        _mirrors.RemoveAll(mirror => mirror.Network == network.Id);
        if (NetworkDifferences.IsOfCompose(network.Record))
        {
            _mirrors.Add(new(network.Id, network.Record) { Expiry = Deadline });
        }
    }

    public void NoteBinding(NetworkId network, string engineNetworkId)
    {
        if (_mirrors.Find(mirror => mirror.Network == network) is { } bound)
        {
            bound.EngineId ??= engineNetworkId;
        }
    }

    public void Report(long request, ReportMirror report)
    {
        if (report.EngineNetworkId is null)
        {
            _mirrors.RemoveAll(mirror => mirror.Network == report.Network);
        }
        else if (_mirrors.Find(mirror => mirror.Network == report.Network) is { } created)
        {
            created.EngineId = report.EngineNetworkId;
            created.CreatedAt = context.Now;
            created.Expiry = Deadline;
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    public void Begin(long request, BeginCreation asked)
    {
        _begun.Enqueue(Deadline);
        Mirror[] racing = [.. _mirrors.Where(one => !one.IsCreated || context.Now < one.CreatedAt + s_reordering)];
        bool isAutomatic = Subnets.IsAutomatic(asked.Pool);
        context.Outbox.Reply(request, isAutomatic ? WithAnySubnet(racing) : WithSubnet(racing, asked.Pool));
    }

    /// <summary>A creation has gone on to its pool request, or has been refused.</summary>
    public void End() => _begun.TryDequeue(out _);

    public bool MustWait(WithdrawMirrors asked) => Of(asked).Any(mirror => IsIdle(mirror) && !IsSure(mirror, asked));

    public void Withdraw(long request, WithdrawMirrors asked)
    {
        if (!Subnets.IsAutomatic(asked.Pool) && Of(asked).FirstOrDefault(mirror => !mirror.IsCreated) is { } own)
        {
            // Of two creations with one subnet, the first was not the mirror's, or the engine would have answered.
            End();
            context.Outbox.Refuse(request, $"network {own.Record.Name} has just been created", RefusalCode.NameTaken);
            return;
        }

        List<Mirror> idle = [.. Of(asked).Where(mirror => IsIdle(mirror) && IsSure(mirror, asked))];
        idle.ForEach(mirror => mirror.IsWithdrawn = true);
        context.Outbox.Reply(request, new MirrorsWithdrawn([.. idle.Select(mirror => mirror.EngineId!)]));
    }

    /// <summary>Notes the removal of an engine's network.</summary>
    /// <returns>Whether it was a withdrawn mirror.</returns>
    public bool Remove(string engineNetworkId)
    {
        Mirror? removed = _mirrors.Find(mirror => mirror.IsCreated && mirror.EngineId == engineNetworkId);
        return removed is not null && _mirrors.Remove(removed) && removed.IsWithdrawn;
    }

    public void Advance()
    {
        _mirrors.RemoveAll(mirror => mirror.Expiry <= context.Now);
        while (_begun.TryPeek(out TimeSpan deadline) && deadline <= context.Now)
        {
            End();
        }
    }

    /// <summary>The first request for a mirror's subnet is served as the mirror's, whoever sent it.</summary>
    private static RacingMirrors WithSubnet(Mirror[] racing, string pool)
    {
        Mirror? same = racing.LastOrDefault(mirror => mirror.Record.Ipv4Texts.Contains(pool));
        return new(same is null || same.Requested.Add(pool) ? [] : [(same.Network, null)]);
    }

    private static RacingMirrors WithAnySubnet(Mirror[] racing) => new(
    [
        .. from mirror in racing
           where mirror.Record.FromPool || mirror.Record.Traits.HasFlag(NetworkTraits.AnySubnet)
           select (mirror.Network, mirror.EngineId),
    ]);

    /// <summary>
    /// Compose may have found one mirror and be creating its project's next network. So a mirror that the engine
    /// showed stays, unless the project lacks no other network.
    /// </summary>
    private IEnumerable<Mirror> Of(WithdrawMirrors asked)
    {
        Mirror[] racing = [.. _mirrors.Where(mirror => asked.Networks.Contains(mirror.Network))];
        Mirror[] hidden = [.. racing.Where(mirror => !asked.Shown.Contains(mirror.Network))];
        return hidden.Length > 0 ? hidden : racing.TakeLast(1).Where(CompletesProject);
    }

    private bool CompletesProject(Mirror mirror) =>
        !OwnUses.Of(context, mirror.Network).HasContainers
        && context.Table.Networks.WhereOpen()
            .Where(network => !network.NameLoses && NetworkDifferences.AreOfOneProject(network.Record, mirror.Record))
            .All(network => bindings.IsBound(network.Id));

    /// <summary>Once Compose has started a container anywhere, all of its project's networks are known.</summary>
    private bool IsSure(Mirror mirror, WithdrawMirrors asked) =>
        mirror.IsCreated
        && (!asked.Shown.Contains(mirror.Network)
            || context.Table.OpenByName(mirror.Record.Name) is { Endpoints.IsEmpty: false });

    private bool IsIdle(Mirror mirror) => mirror.EngineId is not { } id
        || (bindings.Find(id) is { } binding && context.Allocators.Find(binding.Network)?.Taken.Any() != true);

    private sealed class Mirror(NetworkId network, NetworkRecord record)
    {
        public NetworkId Network => network;

        public NetworkRecord Record => record;

        /// <summary>Its subnets for which the engine has requested a pool.</summary>
        public SortedSet<string> Requested { get; } = new(StringComparer.Ordinal);

        /// <summary>Before <see cref="IsCreated"/>, this may be a user's network with the same subnet.</summary>
        public string? EngineId { get; set; }

        /// <summary>When the engine answered the creation.</summary>
        public TimeSpan? CreatedAt { get; set; }

        public bool IsCreated => CreatedAt is not null;

        public required TimeSpan Expiry { get; set; }

        public bool IsWithdrawn { get; set; }
    }
}
